//go:build linux

// Go programs read the clock without the C library, so preloading doesn't work. Instead, `go test -overlay` adds this file to the
// package "testing" at build time. It times benchmarks without the time for which their program waited for a processor.
//
// Goroutines move between threads, so waiting is counted for the whole program: it's the sum over all threads (the second field
// of their schedstat), capped at the time in which none of them ran. That is exact while the program is busy. If it also sleeps,
// it's only exact with GOMAXPROCS=1: threads that wait at the same time are each counted, and the surplus is taken from the sleep.
// Reading the clock doesn't allocate, because benchmarks count allocations.
package testing

import (
	"fmt"
	"syscall"
	"time"
	"unsafe"
)

const longestLook = int64(time.Millisecond)  // a longer update was interrupted
const shortestWait = int64(50 * time.Microsecond)
const mostLooks = 10
const summaryStep = int64(time.Millisecond)  // the summary lags by at most this much

// threadTime holds a thread's running and waiting time in nanoseconds, in total or between two updates.
type threadTime struct{ id, ran, waited int64 }

type ownTime struct {
	isLoaded, isKnown bool
	behind            int64  // the lag behind the kernel's clock
	looked, ran       int64  // the time of the last update, and the CPU time of all threads until then
	toldAt            int64
	sleeps            [2]int64  // the thread of the last update, and how often it had slept
	childrenRan       int64  // CPU time of child processes that have ended
	idle, beside      int64  // time in which all threads slept; CPU time of all threads but the busiest
	threads           [256]threadTime
	count             int
	summary           [4096]byte
	entries           [8192]byte  // buffer for directory entries
	path              [64]byte
	text              [96]byte
}

var own ownTime

func init() {
	name, isSet := syscall.Getenv("SWARMPERF_CLOCK_SUMMARY")
	own.isLoaded = isSet && copy(own.summary[:len(own.summary)-1], name) == len(name)
	if own.isLoaded {
		own.tell()
	}
}

func open(path *byte, flags uintptr) uintptr {
	here := -100 // AT_FDCWD
	file, _, failed := syscall.Syscall6(syscall.SYS_OPENAT, uintptr(here), uintptr(unsafe.Pointer(path)), flags|syscall.O_CLOEXEC, 0, 0, 0)
	if failed != 0 {
		return ^uintptr(0)
	}
	return file
}

func transfer(call, file uintptr, buffer []byte) int {
	size, _, failed := syscall.Syscall(call, file, uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)))
	if failed != 0 {
		return 0
	}
	return int(size)
}

// since returns the times of the named thread since the last update.
func (o *ownTime) since(name []byte) threadTime {
	path := append(append(append(o.path[:0], "/proc/self/task/"...), name...), "/schedstat\x00"...)
	file := open(&path[0], syscall.O_RDONLY)
	if file == ^uintptr(0) {
		return threadTime{}
	}
	size := transfer(syscall.SYS_READ, file, o.text[:])
	syscall.Syscall(syscall.SYS_CLOSE, file, 0, 0)
	var now threadTime
	for _, c := range name {
		now.id = 10*now.id + int64(c-'0')
	}
	for field, at := 0, 0; field < 2 && at < size; at++ {
		if o.text[at] == ' ' {
			field++
		} else if digit := int64(o.text[at] - '0'); field == 0 {
			now.ran = 10*now.ran + digit
		} else {
			now.waited = 10*now.waited + digit
		}
	}
	for i := range o.threads[:o.count] {
		if before := o.threads[i]; before.id == now.id {
			o.threads[i] = now
			return threadTime{now.id, now.ran - before.ran, now.waited - before.waited}
		}
	}
	if o.count < len(o.threads) {
		o.threads[o.count] = now
		o.count++
	}
	return now
}

// sinceAll returns how long all threads waited since the last update, and how long all but the busiest one ran.
func (o *ownTime) sinceAll() (waited, beside int64) {
	folder := append(o.path[:0], "/proc/self/task\x00"...)
	file := open(&folder[0], syscall.O_RDONLY|syscall.O_DIRECTORY)
	if file == ^uintptr(0) {
		return
	}
	busiest, number := int64(0), 0
	for {
		size := transfer(syscall.SYS_GETDENTS64, file, o.entries[:])
		if size <= 0 {
			break
		}
		for at := 0; at < size; { // struct linux_dirent64: its length at 16, its name at 19
			entry := o.entries[at:]
			at += int(entry[16]) + int(entry[17])<<8
			end := 19
			for entry[end] != 0 {
				end++
			}
			if entry[19] == '.' {
				continue
			}
			thread := o.since(entry[19:end])
			// The runtime's monitor is the second thread. It never runs a goroutine, but wakes up every few milliseconds
			// and then waits at the same time as the thread that does.
			if number++; number != 2 {
				waited += thread.waited
			}
			beside += thread.ran
			if thread.ran > busiest {
				busiest = thread.ran
			}
		}
	}
	syscall.Syscall(syscall.SYS_CLOSE, file, 0, 0)
	return waited, beside - busiest
}

func processorTime(whose int) int64 {
	var used syscall.Rusage
	syscall.Getrusage(whose, &used)
	return used.Utime.Nano() + used.Stime.Nano()
}

// sleepsOfThread returns the calling thread, and how often it has given up its processor by itself.
func sleepsOfThread() [2]int64 {
	var used syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_THREAD, &used)
	return [2]int64{int64(syscall.Gettid()), int64(used.Nvcsw)}
}

// look updates the counters, and returns the time that they belong to. If the thread is preempted between reading the clock and
// the counters, that wait would be missing from the next interval, and be mistaken for sleep. In that case it reads both again.
func (o *ownTime) look() time.Time {
	var at time.Time
	var waited, beside, ran int64
	for tries := 0; tries < mostLooks; tries++ {
		before := ran
		at, ran = time.Now(), processorTime(syscall.RUSAGE_SELF)
		if tries > 0 {
			o.behind += ran - before  // the previous attempt isn't part of the benchmark
		}
		moreWaited, moreBeside := o.sinceAll()
		waited, beside = waited+moreWaited, beside+moreBeside
		if used := processorTime(syscall.RUSAGE_SELF) - ran; int64(time.Since(at))-used < shortestWait {
			break
		}
	}
	now, childrenRan := int64(at.Sub(began)), processorTime(syscall.RUSAGE_CHILDREN)
	sleeps := sleepsOfThread()
	if o.isKnown {
		// A child process's work never counts as waiting, even if a thread waited for the processor meanwhile.
		off, byChildren := now-o.looked-(ran-o.ran), childrenRan-o.childrenRan
		// If the thread never slept, the host of a virtual machine has taken the rest of that time.
		if waited > off-byChildren || (sleeps == o.sleeps && waited > 0) {
			waited = off - byChildren
		}
		if waited < 0 {
			waited = 0
		}
		if off > waited {
			o.idle += off - waited
		}
		o.behind += waited
		o.beside += beside
	}
	o.isKnown, o.sleeps = true, sleeps
	o.looked, o.ran, o.childrenRan = now, ran, childrenRan
	return at
}

// tell appends a line in the format of fair_clock/summary.h. Go has no exit hook, so it's called often; the last line counts.
func (o *ownTime) tell() {
	file := open(&o.summary[0], syscall.O_WRONLY|syscall.O_APPEND)
	if file == ^uintptr(0) {
		return
	}
	line := o.text[:0]
	for _, number := range [...]int64{o.ran - o.beside, o.idle, o.beside} {
		var digits [20]byte
		at := len(digits)
		for at == len(digits) || number > 0 {
			at--
			digits[at] = byte('0' + number%10)
			number /= 10
		}
		line = append(append(line, digits[at:]...), ' ')
	}
	line[len(line)-1] = '\n'
	transfer(syscall.SYS_WRITE, file, line)
	syscall.Syscall(syscall.SYS_CLOSE, file, 0, 0)
	o.toldAt = o.ran + o.idle
}

// ownBefore holds the summary's values at the end of the previous benchmark.
var ownBefore struct{ ran, idle, beside int64 }

// ownBenchmarkEnded appends a line for one benchmark. The summary of the whole process could hide a single one that uses threads.
func ownBenchmarkEnded() {
	if !own.isLoaded {
		return
	}
	summary, _ := syscall.Getenv("SWARMPERF_CLOCK_SUMMARY")
	file, failed := syscall.Open(summary+".measured", syscall.O_WRONLY|syscall.O_APPEND|syscall.O_CREAT|syscall.O_CLOEXEC, 0600)
	if failed != nil {
		return
	}
	beside := own.beside - ownBefore.beside
	syscall.Write(file, []byte(fmt.Sprintln(own.ran-ownBefore.ran-beside, own.idle-ownBefore.idle, beside)))
	syscall.Close(file)
	ownBefore.ran, ownBefore.idle, ownBefore.beside = own.ran, own.idle, own.beside
}

var began = time.Now()

// ownNow replaces time.Now in the code that times benchmarks, and ownSince replaces time.Since.
func ownNow() time.Time {
	if !own.isLoaded {
		return time.Now()
	}
	now := own.look()
	if own.ran+own.idle >= own.toldAt+summaryStep {
		own.tell()
	}
	behind := own.behind
	// The update itself must not be measured.
	if looked := int64(time.Since(now)); looked < longestLook {
		own.behind += looked
	}
	return now.Add(-time.Duration(behind))
}

func ownSince(start time.Time) time.Duration { return ownNow().Sub(start) }
