// `go test -overlay` adds this file to the package "testing", so that swarmperf can count what a benchmark leaves behind outside of
// Go's heap: goroutines, threads, files, sockets, and the memory of C.
package testing

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

// ownCountHandles returns the counts by the name of their metric, or nil if the process can't open another file.
func ownCountHandles() map[string]float64 {
	files, failure := os.ReadDir("/proc/self/fd")
	if failure != nil {
		return nil
	}
	threads, _ := os.ReadDir("/proc/self/task")
	sockets := 0
	for _, file := range files {
		if target, _ := os.Readlink("/proc/self/fd/" + file.Name()); strings.HasPrefix(target, "socket:") {
			sockets++
		}
	}
	// The runtime keeps its own idle threads, and its goroutines show those that are stuck.
	runtimeThreads, _ := runtime.ThreadCreateProfile(nil)
	return map[string]float64{"open files": float64(len(files) - sockets), "open sockets": float64(sockets),
		"running threads": float64(len(threads) - runtimeThreads), "running goroutines": float64(runtime.NumGoroutine())}
}

// ownAwaitGoroutines lets goroutines end that only outlive their call for a moment.
func ownAwaitGoroutines(wanted int, limit time.Duration) {
	for start := time.Now(); runtime.NumGoroutine() > wanted && time.Since(start) < limit && time.Since(start) < time.Second; {
		time.Sleep(2 * time.Millisecond)
	}
}

// ownResidentBytes returns the kernel's count of the memory that no file backs, or 0. Go's heap first gives back its free pages.
func ownResidentBytes() (total float64) {
	debug.FreeOSMemory()
	status, _ := os.ReadFile("/proc/self/status")
	for _, line := range strings.Split(string(status), "\n") {
		if fields := strings.Fields(line); len(fields) > 1 && (fields[0] == "RssAnon:" || fields[0] == "RssShmem:") {
			kibibytes, _ := strconv.ParseFloat(fields[1], 64)
			total += 1024 * kibibytes
		}
	}
	return total
}

// ownLiveCBytes reads the counter of swarmperf-allocations.so, if this process has loaded it.
func ownLiveCBytes() (live float64, isKnown bool) {
	maps, _ := os.ReadFile("/proc/self/maps")
	address, _ := strconv.ParseInt(os.Getenv("SWARMPERF_LIVE_BYTES_ADDRESS"), 16, 64)
	memory, _ := os.Open("/proc/self/mem")
	defer memory.Close()
	var digits [8]byte
	if _, failure := memory.ReadAt(digits[:], address); failure != nil || !bytes.Contains(maps, []byte("swarmperf-allocations.so")) {
		return 0, false
	}
	var number int64
	for i, digit := range digits {
		number |= int64(digit) << (8 * uint(i))
	}
	return float64(number), true
}

// ownGoroutineStacksJSON lists where the goroutines were started. With tracebackancestors, the starter's own callers follow that line.
func ownGoroutineStacksJSON() string {
	dump := make([]byte, 16<<20)
	counts := map[string]int{}
	for _, goroutine := range strings.Split(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		var lines []string
		isOrigin := false
		for _, line := range strings.Split(goroutine, "\n") {
			isOrigin = isOrigin || strings.HasPrefix(line, "created by ")
			if colon := strings.LastIndex(line, ":"); isOrigin && colon > 0 && line[0] == '\t' {
				number, _ := strconv.Atoi(strings.SplitN(line[colon+1:], " ", 2)[0])
				lines = append(lines, fmt.Sprintf("[%q, %d]", line[1:colon], number))
			}
		}
		counts[strings.Join(lines, ", ")]++
	}
	var all []string
	for lines, count := range counts {
		all = append(all, fmt.Sprintf(`{"bytes": %d, "lines": [%s]}`, count, lines))
	}
	return strings.Join(all, ", ")
}
