// swarmperf runs each benchmark briefly on all processors, to find out whether it works in parallel. The runtime's own threads would
// make serial code look parallel, so `go test -overlay` adds this file to the package "testing", which keeps them idle in that run.
package testing

import (
	"runtime"
	"syscall"
)

// The collector waits until the heap has doubled, so it seldom runs while this is live. Untouched pages take no memory.
const ownBallastBytes = 128 << 20

var ownBallast []byte // nil unless this run checks for threads

func init() {
	if _, isCheck := syscall.Getenv("SWARMPERF_THREAD_CHECK"); isCheck {
		ownBallast = make([]byte, ownBallastBytes)
	}
}

func ownIsThreadCheck() bool { return ownBallast != nil }

var ownHasRunParallel bool // The current benchmark has called RunParallel with more than one processor.

func ownNoteParallelRun() {
	ownHasRunParallel = ownHasRunParallel || runtime.GOMAXPROCS(0) > 1
}

// ownFinishCollection keeps a collection that a large setup has begun from running during the timed part.
func ownFinishCollection() {
	if ownIsThreadCheck() {
		runtime.GC()
	}
}

// ownStayOnThread stops the scheduler from spreading a single goroutine's time over several threads. Its result ends that.
func ownStayOnThread() func() {
	if !ownIsThreadCheck() {
		return func() {}
	}
	runtime.LockOSThread()
	return runtime.UnlockOSThread
}
