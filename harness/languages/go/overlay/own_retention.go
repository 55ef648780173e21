// `go test -overlay` adds this file to the package "testing", so that swarmperf can measure the memory that a benchmark retains
// (allocation_counter.h). What only the benchmark's local variables keep alive is gone when it returns, so the heap is also sampled
// while it runs.
package testing

import (
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var ownEndedSetups int32 // Samples from before the end of a setup don't count.

// ownHeapSample has the live bytes after a collection, and all bytes that were allocated before it.
type ownHeapSample struct{ live, allocated float64 }

// ownDropLog frees what b.Log has collected, which is the tool's memory, not the project's.
func (b *B) ownDropLog() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.failed {
		b.output = nil
	}
}

// ownCollect also waits for the finalizers, which may free C's memory or close files.
func ownCollect() {
	done := make(chan bool)
	runtime.SetFinalizer(new([32]byte), func(*[32]byte) { close(done) })
	runtime.GC()
	select {
	case <-done:
	case <-time.After(time.Second):
	}
}

func (b *B) ownLiveBytes() float64 {
	b.ownDropLog()
	ownCollect() // A sync.Pool keeps its objects for one more collection.
	ownCollect()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// ownTableBytes returns the size of the runtime's own tables. They grow with the heap's peak and never shrink, which isn't a leak.
func ownTableBytes() float64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.Sys - stats.HeapSys - stats.StackSys)
}

// ownReserveGoroutines lets many goroutines exist at once. The runtime reuses the records of goroutines and timers, but never frees
// them. Without a reserve, each new peak would look like a leak, and a busy machine makes higher peaks in longer runs.
func (b *B) ownReserveGoroutines() {
	const count = 4096
	var ended sync.WaitGroup
	start := make(chan bool)
	ended.Add(count)
	for i := 0; i < count; i++ {
		go func() {
			defer ended.Done()
			<-start
			time.Sleep(5 * time.Millisecond) // This reserves a timer, too.
		}()
	}
	close(start)
	ended.Wait()
	b.ownLiveBytes() // Their stacks are freed now, or that would hide growth of the resident memory.
}

// ownNoteLiveStacks raises each stack's entry to the bytes that it has allocated and that are still in use.
func ownNoteLiveStacks(most map[[32]uintptr]int64) {
	size, _ := runtime.MemProfile(nil, false)
	records := make([]runtime.MemProfileRecord, size+100)
	size, isComplete := runtime.MemProfile(records, false)
	live := map[[32]uintptr]int64{}
	for i := 0; isComplete && i < size; i++ {
		stack := records[i].Stack0
		if live[stack] += records[i].InUseBytes(); live[stack] > most[stack] {
			most[stack] = live[stack]
		}
	}
}

// ownSampleHeap samples until `stop` is closed. Before Go 1.21, it returns no samples.
func (b *B) ownSampleHeap(interval time.Duration, stop chan bool, stacks map[[32]uintptr]int64) []ownHeapSample {
	samples, heap := make([]ownHeapSample, 0, 100), []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/frees:bytes"}}
	var setups int32
	for pause := interval; ; {
		select {
		case <-stop:
			return samples
		case <-time.After(pause):
		}
		if ended := atomic.LoadInt32(&ownEndedSetups); ended != setups {
			samples, setups = samples[:0], ended
		}
		start := time.Now()
		b.ownDropLog()
		runtime.GC()
		if metrics.Read(heap); heap[0].Value.Kind() == metrics.KindUint64 {
			live := float64(heap[0].Value.Uint64())
			samples = append(samples, ownHeapSample{live, live + float64(heap[1].Value.Uint64())})
		}
		if stacks != nil {
			ownNoteLiveStacks(stacks)
		}
		if pause = time.Since(start); pause < interval { // A large heap takes long to collect.
			pause = interval
		}
	}
}

// ownRetainedShare returns the share of the allocated bytes that stayed alive, which doesn't depend on when the samples were taken. It
// compares the highest of the first samples with the lowest of the last, because each includes a running call's temporary objects.
// The very last one may have been taken after the benchmark.
func ownRetainedShare(samples []ownHeapSample) float64 {
	last := len(samples) - 2
	if last < 1 {
		return 0
	}
	few, early, late := last/5, 0.0, math.Inf(1)
	for i := 0; i <= few; i++ {
		early, late = math.Max(early, samples[i].live), math.Min(late, samples[last-i].live)
	}
	return (late - early) / math.Max(1, samples[last-few].allocated-samples[few].allocated)
}

func ownStacksJSON(stacks map[[32]uintptr]int64) string {
	var all []string
	for stack, bytes := range stacks {
		record := runtime.MemProfileRecord{Stack0: stack}
		frames := runtime.CallersFrames(record.Stack())
		var lines []string
		for more := true; more; {
			var frame runtime.Frame
			frame, more = frames.Next()
			lines = append(lines, fmt.Sprintf("[%q, %d]", frame.File, frame.Line))
		}
		all = append(all, fmt.Sprintf(`{"bytes": %d, "lines": [%s]}`, bytes, strings.Join(lines, ", ")))
	}
	return strings.Join(all, ", ")
}

func ownFigureJSON(metric string, growth float64, operations, errorBytes int, stacks string) string {
	return fmt.Sprintf(`%q: {"bytes": %g, "operations": %d, "error_bytes": %d, "stacks": [%s]}`, metric, growth, operations, errorBytes, stacks)
}

// ownUnclosedFiles runs the benchmark without collections, because a finalizer closes a file that the code has forgotten.
func (b *B) ownUnclosedFiles(n int, length time.Duration) (before, after map[string]float64) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before = ownCountHandles()
	b.ownRun(n, false)
	ownAwaitGoroutines(int(before["running goroutines"]), length)
	return before, ownCountHandles()
}

// ownRetention returns the JSON members with the growth of the live heap and of the handles over n operations, which take about `length`.
func (b *B) ownRetention(n int, length time.Duration, findsStacks bool) string {
	if runtime.GOMAXPROCS(0) == 1 {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	}
	b.ownReserveGoroutines()
	var stacks map[[32]uintptr]int64
	if findsStacks {
		runtime.MemProfileRate, stacks = 1, map[[32]uintptr]int64{}
	}
	probe := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(probe) // This first call also allocates tables, which mustn't count.
	var growth, cBefore, residentBefore, tablesBefore float64
	var handlesBefore, handles map[string]float64
	var blindSpot string
	cgoCalls := runtime.NumCgoCall()
	var samples []ownHeapSample
	const errorBytes, minSamples, maxTries = 16384, 4, 6
	// A busy machine may starve the sampler, which only matters if a leak could hide in the benchmark's variables.
	isBlind := func() bool {
		return probe[0].Value.Kind() == metrics.KindUint64 && len(samples) < minSamples && b.netBytes > errorBytes && growth < errorBytes && !b.failed
	}
	for tries := 0; tries == 0 || isBlind(); tries++ {
		if tries == maxTries {
			blindSpot = "it ended before its heap could be sampled"
			break
		}
		residentBefore, tablesBefore = ownResidentBytes(), ownTableBytes()
		before, stop, sampled := b.ownLiveBytes(), make(chan bool), make(chan []ownHeapSample)
		cBefore, _ = ownLiveCBytes()
		handlesBefore = ownCountHandles()
		go func() { sampled <- b.ownSampleHeap(length/30, stop, stacks) }()
		b.ownRun(n, false)
		close(stop)
		samples = <-sampled
		ownAwaitGoroutines(int(handlesBefore["running goroutines"]), 2*length)
		growth = b.ownLiveBytes() - before
		handles = ownCountHandles()
	}
	if local := ownRetainedShare(samples) * float64(b.netBytes); local > 2*growth { // Otherwise, the figure from after the run is more precise.
		growth = local
	}
	resident, newTables := ownResidentBytes(), ownTableBytes()-tablesBefore
	cAfter, isCWatched := ownLiveCBytes()
	if !isCWatched && runtime.NumCgoCall()-cgoCalls >= int64(n) {
		blindSpot = "it calls C, whose memory can only be watched in a dynamically linked program, and without LD_PRELOAD"
	}
	var goroutines string
	if findsStacks {
		ownNoteLiveStacks(stacks)
		goroutines = ownGoroutineStacksJSON()
	}
	figures := []string{
		ownFigureJSON("retained bytes", growth, n, errorBytes, ownStacksJSON(stacks)),
		ownFigureJSON("retained C bytes", cAfter-cBefore, n, errorBytes/4, ""),
		ownFigureJSON("running goroutines", handles["running goroutines"]-handlesBefore["running goroutines"], n, 0, goroutines),
		ownFigureJSON("running threads", handles["running threads"]-handlesBefore["running threads"], n, 0, "")}
	if resident > 0 {
		const residentErrorBytes = 2 << 20 // A table's pages only become resident when they're used.
		figures = append(figures, ownFigureJSON("resident growth", resident-residentBefore-newTables, n, residentErrorBytes, ""))
	}
	// A few calls show whether there are any such files, which saves most benchmarks a second run.
	const maxGarbageBytes, fewCalls = 1e9, 20
	affordable := math.Ceil(float64(n) * math.Min(1, maxGarbageBytes/float64(b.netBytes+1)))
	before, after := b.ownUnclosedFiles(int(math.Min(affordable, fewCalls)), length/10)
	if after["open files"] > before["open files"] || after["open sockets"] > before["open sockets"] {
		n = int(affordable)
		b.ownLiveBytes()
		handlesBefore, handles = b.ownUnclosedFiles(n, length)
	}
	b.ownLiveBytes() // The next benchmark needs free descriptors.
	if b.failed {
		return `"error": "it failed while its memory was measured"`
	}
	for _, metric := range []string{"open files", "open sockets"} {
		figures = append(figures, ownFigureJSON(metric, handles[metric]-handlesBefore[metric], n, 0, ""))
	}
	return fmt.Sprintf(`"heap": {%s}, "blind_spot": %q, "out_of_files": %t`, strings.Join(figures, ", "), blindSpot, handles == nil)
}
