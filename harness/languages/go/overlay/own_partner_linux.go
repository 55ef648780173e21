// Keeps both versions of a pair in step. They share a core so that whatever slows one down slows the other, too, and that only works
// if they're timed at the same moment. Each version writes its progress into a named pipe, and waits until the other has come as far.
// `go test -overlay` adds this file to the package "testing".
package testing

import (
	"fmt"
	"path/filepath"
	"syscall"
	"time"
	"unsafe"
)

// The other version may have a slower setup, or may have been built without this file.
const ownPatience = 10 * time.Second

var ownPartner struct {
	isOpen, isGone bool
	out, in        int
	latest         ownMessage
}

// ownOpenPipe opens a version's pipe. A suite may run several packages one after the other, so each package has its own.
func ownOpenPipe(folder string, mode int) int {
	path := filepath.Join(folder, fmt.Sprintf("progress-%x", ownHash(ownPackage)))
	syscall.Mkfifo(path, 0600) // fails if the other version was first
	file, failure := syscall.Open(path, mode|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	ownPartner.isGone = ownPartner.isGone || failure != nil // not every file system has pipes
	return file
}

func ownBytesOf(message *ownMessage) []byte {
	return (*[unsafe.Sizeof(ownMessage{})]byte)(unsafe.Pointer(message))[:]
}

// ownReceive reads the next message, and returns false if the other version has ended or takes too long. Its system calls are raw, so
// that the garbage collector doesn't get its work done for free while one version waits.
func ownReceive(deadline time.Time) bool {
	const readable = 1 // POLLIN
	for time.Now().Before(deadline) {
		request := struct {
			file           int32
			wanted, events int16
		}{int32(ownPartner.in), readable, 0}
		limit := syscall.NsecToTimespec(int64(100 * time.Millisecond))
		syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&request)), 1, uintptr(unsafe.Pointer(&limit)), 0, 0, 0)
		if request.events != 0 {
			return ownTransfer(syscall.SYS_READ, uintptr(ownPartner.in), ownBytesOf(&ownPartner.latest)) > 0
		}
	}
	return false
}

// ownMeet waits until the other version has reached this position, and returns its message. Returns false if this version runs alone,
// or if the other one has skipped the position.
func ownMeet(mine ownMessage) (ownMessage, bool) {
	partner := &ownPartner
	if ownBesideFolder == "" || partner.isGone {
		return mine, false
	}
	ownUntimed(func() {
		if !partner.isOpen {
			partner.isOpen = true
			partner.in, partner.out = ownOpenPipe(ownBesideFolder, syscall.O_RDONLY), ownOpenPipe(ownFolder, syscall.O_RDWR)
		}
		ownTransfer(syscall.SYS_WRITE, uintptr(partner.out), ownBytesOf(&mine))
		for deadline := time.Now().Add(ownPatience); !partner.isGone && partner.latest.position < mine.position; {
			partner.isGone = !ownReceive(deadline)
		}
	})
	isThere := partner.latest.position == mine.position
	// If one version skips a benchmark or has another order, the cost of one benchmark must not set the iterations of another.
	if partner.isGone || (isThere && partner.latest.benchmark != mine.benchmark) {
		partner.isGone = true
		syscall.Close(partner.out) // lets the other version go on at once
		return mine, false
	}
	return partner.latest, isThere
}
