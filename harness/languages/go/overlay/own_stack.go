// A goroutine's stack and a program's constants have the same offsets in their pages in every run and every layout. If the offsets are
// equal, loads wait for unrelated stores (4K aliasing), so an edit that only moves a constant can make unchanged code 10 % slower.
// `go test -overlay` adds this file to the package "testing", which then moves a benchmark's stack to another offset in each pair.
package testing

// The paddings cover a page, and all places in a cache line.
const ownStackStep = 256 + 8

// Recursion would be shorter, but it would slow down benchmarks that walk their stack.
var ownPaddedCalls = [...]func(*B){
	func(b *B) { var padding [0 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [1 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [2 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [3 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [4 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [5 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [6 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [7 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [8 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [9 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [10 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [11 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [12 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [13 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [14 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
	func(b *B) { var padding [15 * ownStackStep]byte; b.ownTimedCall(padding[:]) },
}

var ownStackOffset int // own_heap.go draws it, and both versions of a pair get the same.

// ownCall replaces the timed call of the benchmark's function.
func (b *B) ownCall() { ownPaddedCalls[ownStackOffset](b) }
