//go:build go1.24

package forms

import "testing"

func BenchmarkLoop(b *testing.B) {
	untimed(1000)
	for b.Loop() {
		work(1)
	}
	untimed(1000)
	b.ReportMetric(float64(b.Elapsed())/float64(b.N), "ns/row")
}

func BenchmarkLoopStopTimer(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		untimed(10)
		b.StartTimer()
		work(10)
	}
}

func BenchmarkLoopInRun(b *testing.B) {
	b.Run("context", func(b *testing.B) {
		b.Chdir(b.TempDir())
		for b.Loop() && b.Context().Err() == nil {
			work(1)
		}
	})
}
