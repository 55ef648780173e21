//go:build linux

// Go's programs read the clock without the C library, so nothing can be loaded into them. Instead, `go test -overlay` adds this
// file to the package "testing" while it builds: benchmarks are timed without the time in which their program waited for a processor.
//
// A goroutine wanders between threads, so the program counts as one: it waited as long as its threads did (the second number of
// their schedstat), but no longer than none of them ran. That is exact as long as it has something to do. If it also sleeps, it's
// only exact with GOMAXPROCS=1: threads that wait at the same time are each counted, and the surplus is taken from the sleep.
// Nothing here allocates, for benchmarks count allocations.
package testing

import (
	"fmt"
	"syscall"
	"time"
	"unsafe"
)

const longestLook = int64(time.Millisecond) // longer ones were interrupted
const shortestWait = int64(50 * time.Microsecond)
const mostLooks = 10
const summaryStep = int64(time.Millisecond) // the summary is never further behind

// What a thread did so far, or between two looks, in nanoseconds.
type threadTime struct{ id, ran, waited int64 }

type ownTime struct {
	isLoaded, isKnown bool
	behind            int64 // how far it is behind the kernel's clock
	looked, ran       int64 // when the last look was, and the processor time of all threads up to it
	toldAt            int64
	childrenRan       int64 // processor time of the processes that this one started, and that have ended
	idle, beside      int64 // how long no thread had anything to do; processor time of others than the busiest one
	threads           [256]threadTime
	count             int
	summary           [4096]byte
	entries           [8192]byte // what the kernel writes of the folder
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

// since returns what the thread of this name did since the last look.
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

// sinceAll returns how long all threads waited since the last look, and what others than the busiest one ran.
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

// look returns the time that its numbers belong to. If the thread has to wait between reading the clock and the counts, that wait
// would be missing from the next interval, and pass for a sleep. So it reads both again.
func (o *ownTime) look() time.Time {
	var at time.Time
	var waited, beside, ran int64
	for tries := 0; tries < mostLooks; tries++ {
		before := ran
		at, ran = time.Now(), processorTime(syscall.RUSAGE_SELF)
		if tries > 0 {
			o.behind += ran - before // the try before this one is no part of the benchmark
		}
		moreWaited, moreBeside := o.sinceAll()
		waited, beside = waited+moreWaited, beside+moreBeside
		if used := processorTime(syscall.RUSAGE_SELF) - ran; int64(time.Since(at))-used < shortestWait {
			break
		}
	}
	now, childrenRan := int64(at.Sub(began)), processorTime(syscall.RUSAGE_CHILDREN)
	if o.isKnown {
		// The work of a child process is never waiting, even if a thread waited for the processor meanwhile.
		off, byChildren := now-o.looked-(ran-o.ran), childrenRan-o.childrenRan
		if waited > off-byChildren {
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
	o.isKnown = true
	o.looked, o.ran, o.childrenRan = now, ran, childrenRan
	return at
}

// tell adds a line as fair_clock/summary.h has it. The last one counts, and nothing is called when the program ends, so there are many.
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

// The summary's numbers when the last benchmark ended.
var ownBefore struct{ ran, idle, beside int64 }

// ownBenchmarkEnded adds a line for one benchmark. In the summary of a process with many, one that uses threads would go unnoticed.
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

// ownNow takes the place of time.Now in what times benchmarks, and ownSince that of time.Since.
func ownNow() time.Time {
	if !own.isLoaded {
		return time.Now()
	}
	now := own.look()
	if own.ran+own.idle >= own.toldAt+summaryStep {
		own.tell()
	}
	behind := own.behind
	// Nobody is to measure the look itself.
	if looked := int64(time.Since(now)); looked < longestLook {
		own.behind += looked
	}
	return now.Add(-time.Duration(behind))
}

func ownSince(start time.Time) time.Duration { return ownNow().Sub(start) }
