// Every form of benchmark in the documentation of the package testing.
package forms

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

var factor, sink int

func TestMain(m *testing.M) {
	text, _ := os.ReadFile("work.txt")
	factor, _ = strconv.Atoi(strings.TrimSpace(string(text)))
	os.Exit(m.Run())
}

//go:noinline
func spin(steps int) (x int) {
	for i := 0; i < steps; i++ {
		x = (x^x>>7)*31 + i
	}
	return x
}

func work() { sink = spin(10000 * factor) }

func BenchmarkCounted(b *testing.B) {
	for i := 0; i < b.N; i++ {
		work()
	}
}

func BenchmarkSkipped(b *testing.B) { b.Skip("needs a GPU") }
