// Go's programs can't load swarmperf-heap.so, so `go test -overlay` adds this file to the package "testing". Go keeps objects of
// each size in pages of their own, and those with pointers apart from the others. To move the objects of a benchmark, this file
// allocates a random number of each kind, and never frees them. heap_offset.h gives the reason.
package testing

import (
	"strconv"
	"syscall"
	"unsafe"
)

// The small size classes of Go's runtime. Larger objects are aligned to cache lines, and would fill the heap so much that the
// collector ran more often.
var ownSizes = [...]int{8, 16, 24, 32, 48, 64, 80, 96, 112, 128, 144, 160, 176, 192, 208, 224, 240, 256, 288, 320, 352, 384, 416, 448, 480, 512}

const ownMostObjects = 32 // of each kind

var ownKept [2 * len(ownSizes) * ownMostObjects]unsafe.Pointer

func init() {
	text, _ := syscall.Getenv("SWARMPERF_HEAP_OFFSET")
	if text == "" {
		return
	}
	state, _ := strconv.ParseUint(text, 10, 64)
	kept := ownKept[:0]
	for _, size := range ownSizes {
		for _, hasPointers := range [...]bool{false, true} {
			state = state*6364136223846793005 + 1442695040888963407 // Knuth's generator for MMIX
			for count := int(state>>33) % ownMostObjects % (4096 / size); count > 0; count-- {
				if hasPointers {
					kept = append(kept, unsafe.Pointer(&make([]*byte, size/8)[0]))
				} else {
					kept = append(kept, unsafe.Pointer(&make([]byte, size)[0]))
				}
			}
		}
	}
	ownStackOffset = int(state>>48) % len(ownPaddedCalls)
}
