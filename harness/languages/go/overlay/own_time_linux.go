// Go programs read the clock without the C library, so preloading doesn't work. Instead, `go test -overlay` adds this file to the
// package "testing" at build time. It times benchmarks without the time for which their program waited for a processor.
//
// From one reading to the next, the clock advances by the time in which the program ran or slept, and never by more than the kernel's
// clock. Nothing is ever subtracted from it, so it can't go backwards. Reading it doesn't allocate, because benchmarks count allocations.
//
// Goroutines move between threads, so sleep is found for the whole program: it's the time in which no thread ran, minus the waits of all
// threads (the second field of their schedstat). That's only exact with GOMAXPROCS=1, because threads that wait at once are each counted.
package testing

import (
	"fmt"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

const (
	// The kernel reports CPU time in microseconds, so a smaller gap to the wall clock may be a rounding error.
	ownShortestWait = int64(4 * time.Microsecond)
	// If reading the counters takes this much more than its CPU time, it was interrupted.
	ownLongestInterruption = int64(50 * time.Microsecond)
	ownMaxAttempts         = 10
	// A stop for the survey's tracer would look like sleep, so the clock marks its own calls (fair_clock/tracing.h).
	ownUntracedOpenMark = 0x5ca1c10c
)

// ownThreadTime holds how long a thread ran and waited, in nanoseconds.
type ownThreadTime struct{ id, ran, waited int64 }

// ownActivity holds the numbers of fair_clock/summary.h for the timed parts, except that `ran` includes `byOthers`.
type ownActivity struct{ ran, slept, byOthers int64 }

type ownClock struct {
	sync.Mutex                  // several goroutines may call b.Elapsed()
	summaryPath        string   // empty if the program has the machine to itself
	hasCounters        bool     // the kernel counts how long threads wait
	now, readAt        int64    // the last reading, by this clock and by the kernel's
	stopped, stoppedAt int64    // the same for the last reading that ended a timed part
	ran, switches      int64    // the program's CPU time and context switches at the last update
	updatedAt          int64    // the kernel's time of that update
	childrenRan        int64    // CPU time of child processes that have ended
	sleeps             [2]int64 // the thread of the last update, and how often it had slept
	activity           ownActivity
	threads            [256]ownThreadTime
	threadCount        int
	entries            [8192]byte // buffer for directory entries
	path               [64]byte
	text               [96]byte
}

var own ownClock
var ownStart = time.Now()

func init() {
	if own.summaryPath, _ = syscall.Getenv("SWARMPERF_CLOCK_SUMMARY"); own.summaryPath != "" {
		own.update()
		own.hasCounters = own.threadCount > 0
		ownAppend(own.summaryPath, fmt.Sprintln(own.ran, 0, 0)) // tells swarmperf that this program has the clock
		own.activity = ownActivity{}
	}
}

// The clock uses raw system calls, because others would let the runtime wake up a thread.
func ownOpen(path *byte) (file uintptr, isOpen bool) {
	here := -100 // AT_FDCWD
	file, _, failure := syscall.RawSyscall6(syscall.SYS_OPENAT, uintptr(here), uintptr(unsafe.Pointer(path)), syscall.O_CLOEXEC, 0, ownUntracedOpenMark, 0)
	return file, failure == 0
}

func ownTransfer(call, file uintptr, buffer []byte) int {
	size, _, failure := syscall.RawSyscall(call, file, uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)))
	if failure != 0 {
		return 0
	}
	return int(size)
}

func ownUsage(whose int) (ran, switches int64) {
	var used syscall.Rusage
	syscall.Getrusage(whose, &used)
	return used.Utime.Nano() + used.Stime.Nano(), int64(used.Nvcsw) + int64(used.Nivcsw)
}

// ownSleepsOfThread returns the calling thread, and how often it has given up its processor by itself.
func ownSleepsOfThread() [2]int64 {
	var used syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_THREAD, &used)
	return [2]int64{int64(syscall.Gettid()), int64(used.Nvcsw)}
}

// readThread returns the times of the named thread since it was last read.
func (c *ownClock) readThread(name []byte) ownThreadTime {
	path := append(append(append(c.path[:0], "/proc/self/task/"...), name...), "/schedstat\x00"...)
	file, isOpen := ownOpen(&path[0])
	if !isOpen {
		return ownThreadTime{}
	}
	size := ownTransfer(syscall.SYS_READ, file, c.text[:])
	syscall.RawSyscall(syscall.SYS_CLOSE, file, 0, 0)
	var now ownThreadTime
	for _, digit := range name {
		now.id = 10*now.id + int64(digit-'0')
	}
	for field, at := 0, 0; field < 2 && at < size; at++ {
		if c.text[at] == ' ' {
			field++
		} else if digit := int64(c.text[at] - '0'); field == 0 {
			now.ran = 10*now.ran + digit
		} else {
			now.waited = 10*now.waited + digit
		}
	}
	for i := range c.threads[:c.threadCount] {
		if before := c.threads[i]; before.id == now.id {
			c.threads[i] = now
			return ownThreadTime{now.id, now.ran - before.ran, now.waited - before.waited}
		}
	}
	if c.threadCount < len(c.threads) {
		c.threads[c.threadCount] = now
		c.threadCount++
	}
	return now
}

// readThreads returns how long all threads waited since they were last read, and how long all but the measuring one ran. That's the
// busiest one, except in the check for threads. There, the benchmark's goroutine has a thread to itself, so all work of other goroutines
// counts, even if a busy machine lets them share one thread.
func (c *ownClock) readThreads() (waited, byOthers int64) {
	folder, isOpen := ownOpen(&append(c.path[:0], "/proc/self/task\x00"...)[0])
	if !isOpen {
		return
	}
	measuring, number, caller := int64(0), 0, int64(syscall.Gettid())
	for {
		size := ownTransfer(syscall.SYS_GETDENTS64, folder, c.entries[:])
		if size <= 0 {
			break
		}
		for at := 0; at < size; { // struct linux_dirent64 has its length at 16, and its name at 19
			entry := c.entries[at:]
			at += int(*(*uint16)(unsafe.Pointer(&entry[16])))
			end := 19
			for entry[end] != 0 {
				end++
			}
			if entry[19] == '.' {
				continue
			}
			thread := c.readThread(entry[19:end])
			// The runtime's monitor is the second thread. It never runs a goroutine, but wakes up every few milliseconds
			// and then waits at the same time as the thread that does.
			if number++; number != 2 {
				waited += thread.waited
			}
			byOthers += thread.ran
			isMeasuring := thread.ran > measuring
			if ownIsThreadCheck() {
				isMeasuring = thread.id == caller
			}
			if isMeasuring {
				measuring = thread.ran
			}
		}
	}
	syscall.RawSyscall(syscall.SYS_CLOSE, folder, 0, 0)
	return waited, byOthers - measuring
}

// update returns how long the program has run or slept since the last update.
func (c *ownClock) update() int64 {
	at := int64(time.Since(ownStart))
	ran, switches := ownUsage(syscall.RUSAGE_SELF)
	slept := int64(0)
	// Without a context switch, no thread has waited or slept. A benchmark that stops its timer in each call mostly ends here.
	if switches != c.switches || c.updatedAt == 0 {
		var waited int64
		// If the thread is preempted between the clock and the counters, they disagree, and a wait would be mistaken for sleep.
		for attempt := 0; attempt < ownMaxAttempts; attempt++ {
			began, ranBefore := at, ran
			moreWaited, byOthers := c.readThreads()
			waited += moreWaited
			c.activity.byOthers += byOthers
			ran, switches = ownUsage(syscall.RUSAGE_SELF)
			at = int64(time.Since(ownStart))
			c.ran += ran - ranBefore // reading the counters isn't part of the benchmark
			c.updatedAt += ran - ranBefore
			if at-began-(ran-ranBefore) < ownLongestInterruption {
				break
			}
		}
		sleeps := ownSleepsOfThread()
		childrenRan, _ := ownUsage(syscall.RUSAGE_CHILDREN)
		// If the thread never slept, the host of a virtual machine has taken the rest of the time.
		if sleeps != c.sleeps {
			slept = at - c.updatedAt - (ran - c.ran) - waited
		}
		// A child process's work never counts as waiting, even if a thread waited for the processor meanwhile.
		if slept < childrenRan-c.childrenRan {
			slept = childrenRan - c.childrenRan
		}
		c.sleeps, c.childrenRan = sleeps, childrenRan
	}
	busy := ran - c.ran + slept
	c.activity.ran += ran - c.ran
	c.activity.slept += slept
	c.ran, c.switches, c.updatedAt = ran, switches, at
	return busy
}

// advance moves the clock on to the kernel's time `at`. The program was busy for `busy` since the last reading.
func (c *ownClock) advance(at, busy int64) time.Time {
	step := at - c.readAt
	if c.hasCounters && step-busy > ownShortestWait {
		step = busy
	}
	if step < 1 { // Go prints no result for a benchmark that took no time
		step = 1
	}
	c.now, c.readAt = c.now+step, at
	return ownStart.Add(time.Duration(c.now))
}

// ownNow replaces time.Now where a timed part begins. It reads the counters first, so that they aren't timed.
func ownNow() time.Time {
	own.Lock()
	defer own.Unlock()
	busy := int64(0)
	if own.hasCounters {
		timed := own.activity
		busy = own.update()
		own.activity = timed // Neither a setup nor the collection before each round makes a benchmark parallel.
	}
	return own.advance(int64(time.Since(ownStart)), busy)
}

// ownSince replaces time.Since where a timed part ends, and so reads the counters last.
func ownSince(start time.Time) time.Duration {
	at := int64(time.Since(ownStart))
	own.Lock()
	defer own.Unlock()
	busy := int64(0)
	if own.hasCounters {
		busy = own.update()
	}
	now := own.advance(at, busy)
	own.stopped, own.stoppedAt = own.now, at
	return now.Sub(start)
}

// ownLastStop returns when the last timed part ended, by this clock and by the kernel's.
func ownLastStop() (byOwnClock, byKernel time.Time) {
	return ownStart.Add(time.Duration(own.stopped)), ownStart.Add(time.Duration(own.stoppedAt))
}

// ownUntimed stops the clock while `wait` runs.
func ownUntimed(wait func()) {
	ownNow()
	timed := own.activity
	wait()
	own.Lock()
	defer own.Unlock()
	if own.hasCounters {
		own.update()
	}
	own.activity, own.readAt = timed, int64(time.Since(ownStart))
}

// ownWriteThreadSummary appends a line for one benchmark. A summary of the whole process could hide a single one that uses threads.
func ownWriteThreadSummary() {
	if a := own.activity; own.summaryPath != "" {
		if ownHasRunParallel {
			a.byOthers = a.ran
		}
		ownAppend(own.summaryPath+".measured", fmt.Sprintln(a.ran-a.byOthers, a.slept, a.byOthers))
		own.activity, ownHasRunParallel = ownActivity{}, false
	}
}
