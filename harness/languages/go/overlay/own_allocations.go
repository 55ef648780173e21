// `go test -overlay` adds this file to the package "testing", so that swarmperf can count the allocations of a benchmark
// (allocation_counter.h). -benchmem rounds down, and includes a share of what the benchmark allocates before its loop.
// Here, the benchmark runs n and 2n times, and the difference counts.
package testing

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// ownCounts holds the totals of one run.
type ownCounts struct {
	calls, bytes uint64
	functions    map[string]int64
}

// ownProfile returns how many objects each function has allocated so far. Those of Go's own packages count for their callers.
func ownProfile() map[string]int64 {
	runtime.GC() // the profile lags behind by up to two collections
	runtime.GC()
	size, _ := runtime.MemProfile(nil, true)
	records := make([]runtime.MemProfileRecord, 2*size+100)
	size, isComplete := runtime.MemProfile(records, true)
	objects := map[string]int64{}
	if !isComplete {
		return objects
	}
	_, ownFile, _, _ := runtime.Caller(0)
	root := ownFile[:strings.LastIndex(ownFile, "testing/")]
	for i := range records[:size] {
		frames := runtime.CallersFrames(records[i].Stack())
		for more := true; more; {
			var frame runtime.Frame
			frame, more = frames.Next()
			isStandard := strings.HasPrefix(frame.File, root)
			if root == "" { // built with -trimpath, so the path begins with the name of the module, which usually has a dot
				isStandard = !strings.Contains(strings.SplitN(frame.File, "/", 2)[0], ".")
			}
			if !isStandard {
				objects[frame.Function[strings.LastIndex(frame.Function, "/")+1:]] += records[i].AllocObjects
				break
			}
		}
	}
	return objects
}

// ownRun runs the benchmark n times, in a goroutine of its own because b.Fatal ends that.
func (b *B) ownRun(n int, findsFunctions bool) ownCounts {
	done := make(chan bool)
	b.benchTime.n = n // for b.Loop
	go func() {
		defer close(done)
		b.runN(n)
	}()
	<-done
	counts := ownCounts{calls: b.netAllocs, bytes: b.netBytes}
	if findsFunctions {
		counts.functions = ownProfile()
	}
	return counts
}

// ownCount returns the JSON members with the counts of one operation.
func (b *B) ownCount(n int) string {
	findsFunctions := os.Getenv("SWARMPERF_ALLOCATING_FUNCTIONS") != ""
	if length, failure := time.ParseDuration(os.Getenv("SWARMPERF_RETENTION_S") + "s"); failure == nil {
		return b.ownRetention(n, length, findsFunctions)
	}
	var before map[string]int64
	if findsFunctions {
		runtime.MemProfileRate = 1
		before = b.ownRun(n, true).functions
	}
	once := b.ownRun(n, findsFunctions)
	live := b.ownLiveBytes()
	twice := b.ownRun(2*n, findsFunctions)
	const errorBytes, maxRepeats = 1024, 3
	growth := b.ownLiveBytes() - live
	// The runtime keeps the records of its threads and goroutines, and needs more of them at random moments. Only a leak grows every time.
	for repeats := 0; growth > errorBytes && repeats < maxRepeats && !b.failed; repeats++ {
		live = b.ownLiveBytes()
		b.ownRun(2*n, false)
		growth = math.Min(growth, b.ownLiveBytes()-live)
	}
	retention := ownFigureJSON("retained bytes", growth, 2*n, errorBytes, "")
	if b.failed {
		return `"error": "it failed while it was counted"`
	}
	each := func(few, many uint64) float64 {
		if many < few {
			return 0
		}
		return float64(many-few) / float64(n)
	}
	var functions []string
	for name, total := range twice.functions {
		calls := each(uint64(once.functions[name]-before[name]), uint64(total-once.functions[name]))
		functions = append(functions, fmt.Sprintf("%q: %g", name, calls))
	}
	return fmt.Sprintf(`"calls": %g, "bytes": %g, "functions": {%s}, "heap": {%s}`, each(once.calls, twice.calls),
		each(once.bytes, twice.bytes), strings.Join(functions, ", "), retention)
}

// ownCountAllocations is called when a benchmark has ended, and does nothing unless swarmperf asks for its allocations.
func (b *B) ownCountAllocations() {
	path := os.Getenv("SWARMPERF_ALLOCATIONS")
	if path == "" {
		return
	}
	job, _ := os.ReadFile(path)
	for _, line := range strings.Split(string(job), "\n") {
		fields := strings.SplitN(line, " ", 2)
		if len(fields) < 2 || fields[1] != b.name {
			continue
		}
		n, _ := strconv.Atoi(fields[0])
		// The file is opened first, because a leak may take all descriptors.
		if file, failed := os.OpenFile(path+".counts", os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0600); failed == nil {
			fmt.Fprintf(file, "{\"name\": %q, %s}\n", b.name, b.ownCount(n))
			file.Close()
		}
	}
}
