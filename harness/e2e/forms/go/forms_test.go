// The forms of benchmark in the documentation of the package testing, and of `go help testflag`. loop_test.go has those
// that need Go 1.24.
//
// Left out: testing.Benchmark, which `go test` doesn't report; benchmarks that ignore b.N, whose time means nothing;
// and the flags for profiles, coverage, races and fuzzing.
package forms

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

var factor int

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

func work(size int)    { spin(10000 * size * factor) }
func untimed(size int) { spin(40000 * size) }

func sized(size int) func(*testing.B) {
	return func(b *testing.B) {
		for i := 0; i < b.N; i++ {
			work(size)
		}
	}
}

var loop = sized(1)

func BenchmarkCounted(b *testing.B) { loop(b) }

func BenchmarkResetTimer(b *testing.B) {
	untimed(b.N)
	b.ResetTimer()
	loop(b)
}

func BenchmarkStopTimer(b *testing.B) {
	for i := 0; i < b.N; i++ {
		b.StopTimer()
		untimed(10)
		b.StartTimer()
		work(10)
	}
}

func BenchmarkCleanup(b *testing.B) {
	b.Setenv("FORMS", b.TempDir())
	b.Cleanup(func() { untimed(b.N) })
	b.ResetTimer()
	loop(b)
}

func BenchmarkRun(b *testing.B) {
	untimed(100)
	b.Run("same", sized(1))
	b.Run("same", sized(4))
	b.Run("odd name (a+b)|[c]", loop)
	b.Run("size-2", loop)
	b.Run("a/b", loop)
	b.Run("outer", func(b *testing.B) { b.Run("inner", loop) })
	b.Run("skipped", func(b *testing.B) { b.SkipNow() })
}

func BenchmarkParallel(b *testing.B) {
	b.SetParallelism(2)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			work(1)
		}
	})
}

func BenchmarkSleeps(b *testing.B) {
	for i := 0; i < b.N; i++ {
		time.Sleep(time.Duration(factor) * 3 * time.Millisecond)
	}
}

func BenchmarkMetrics(b *testing.B) {
	b.SetBytes(100)
	b.ReportAllocs()
	loop(b)
	b.ReportMetric(3, "compares/op")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rows/s")
}

func reportsOnly(value int, unit string) func(*testing.B) {
	return func(b *testing.B) {
		sized(1)(b)
		b.ReportMetric(0, "ns/op")
		if unit != "" {
			b.ReportMetric(float64(value), unit)
		}
	}
}

func BenchmarkInsteadOfTime(b *testing.B) {
	b.Run("manual", reportsOnly(5000*factor, "ns/op"))
	b.Run("cost", reportsOnly(30*factor, "compares/op"))
	b.Run("rate", reportsOnly(600/factor, "rows/s"))
	b.Run("score", reportsOnly(90/factor, "accuracy"))
	b.Run("nothing", reportsOnly(0, ""))
}

func BenchmarkPrints(b *testing.B) {
	b.Log("a log line")
	fmt.Print("a line\nand a part of one")
	loop(b)
}

func BenchmarkSkipped(b *testing.B) { b.Skip("needs a GPU") }

func BenchmarkShort(b *testing.B) {
	if testing.Short() {
		b.Skip("takes long")
	}
	loop(b)
}
