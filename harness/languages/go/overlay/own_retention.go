// `go test -overlay` adds this file to the package "testing", so that swarmperf can measure the memory that a benchmark retains
// (allocation_counter.h). What only the benchmark's local variables keep alive is gone when it returns, so the heap is also sampled
// while it runs.
package testing

import (
	"fmt"
	"math"
	"runtime"
	"runtime/metrics"
	"strings"
	"sync/atomic"
	"time"
)

var ownEndedSetups int32 // Samples from before the end of a setup don't count.

// ownHeapSample has the live bytes after a collection, and all bytes that were allocated before it.
type ownHeapSample struct{ live, allocated float64 }

func ownLiveBytes() float64 {
	runtime.GC() // A sync.Pool keeps its objects for one more collection.
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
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
func ownSampleHeap(interval time.Duration, stop chan bool, stacks map[[32]uintptr]int64) []ownHeapSample {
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

// ownRetention returns the JSON members with the growth of the live heap over n operations, which take about `length`.
func (b *B) ownRetention(n int, length time.Duration, findsStacks bool) string {
	if runtime.GOMAXPROCS(0) == 1 {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	}
	var stacks map[[32]uintptr]int64
	if findsStacks {
		runtime.MemProfileRate, stacks = 1, map[[32]uintptr]int64{}
	}
	probe := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(probe) // This first call also allocates tables, which mustn't count.
	var growth float64
	var samples []ownHeapSample
	const errorBytes, minSamples, maxTries = 16384, 4, 6
	// A busy machine may starve the sampler, which only matters if a leak could hide in the benchmark's variables.
	isBlind := func() bool {
		return probe[0].Value.Kind() == metrics.KindUint64 && len(samples) < minSamples && b.netBytes > errorBytes && growth < errorBytes && !b.failed
	}
	for tries := 0; tries == 0 || isBlind(); tries++ {
		if tries == maxTries {
			return `"error": "it ended before its heap could be sampled"`
		}
		before, stop, sampled := ownLiveBytes(), make(chan bool), make(chan []ownHeapSample)
		go func() { sampled <- ownSampleHeap(length/30, stop, stacks) }()
		b.ownRun(n, false)
		close(stop)
		samples = <-sampled
		growth = ownLiveBytes() - before
	}
	if local := ownRetainedShare(samples) * float64(b.netBytes); local > 2*growth { // Otherwise, the figure from after the run is more precise.
		growth = local
	}
	if b.failed {
		return `"error": "it failed while its memory was measured"`
	}
	if findsStacks {
		ownNoteLiveStacks(stacks)
	}
	return fmt.Sprintf(`"retention": {"bytes": %g, "operations": %d, "error_bytes": %d, "stacks": [%s]}`, growth, n, errorBytes,
		ownStacksJSON(stacks))
}
