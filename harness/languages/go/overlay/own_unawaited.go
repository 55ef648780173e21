// Finds goroutines that a benchmark's calls start and nobody waits for. The clock stops before they end, so moving work there looks
// like a gain. swarmperf asks for this in a separate process, by naming a file in SWARMPERF_UNAWAITED (unawaited_work.h).
package testing

import (
	"os"
	"runtime"
	"time"
)

const (
	ownMaxWaitForGoroutines = 300 * time.Millisecond
	// A goroutine that has handed over its result needs a moment to end, so a few are always late.
	ownMinLateGoroutines = 32
)

var (
	ownUnawaitedFile    = os.Getenv("SWARMPERF_UNAWAITED")
	ownLateInFirstRound int
)

// ownCountLateGoroutines returns how many goroutines end soon. The idle workers of a pool don't.
func ownCountLateGoroutines() int {
	const step, quietSteps = 10 * time.Millisecond, 3
	running := runtime.NumGoroutine()
	left := running
	for waited, quiet := time.Duration(0), 0; waited < ownMaxWaitForGoroutines; waited += step {
		time.Sleep(step)
		if now := runtime.NumGoroutine(); now < left {
			left, quiet = now, 0
		} else if quiet++; quiet >= quietSteps && (left < running || left < ownMinLateGoroutines) {
			break
		}
	}
	return running - left
}

// ownReportUnawaited ends a round. The first has a single call, so it shows what the benchmark's teardown leaves.
func ownReportUnawaited(round int) {
	if ownUnawaitedFile == "" {
		return
	}
	late := ownCountLateGoroutines()
	if round == 1 {
		ownLateInFirstRound = late
	} else if late > 2*ownLateInFirstRound+ownMinLateGoroutines+runtime.GOMAXPROCS(0) {
		os.WriteFile(ownUnawaitedFile, []byte(`{"callbacks": 1}`), 0600)
	}
}
