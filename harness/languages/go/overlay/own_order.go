// Go runs benchmarks in the order of their source, so each would always get the state that the same other one leaves behind.
// `go test -overlay` adds this file to the package "testing", which then runs them in the order in which -test.bench names them.
package testing

import (
	"sort"
	"strings"
)

func ownOrder(benchmarks []InternalBenchmark) []InternalBenchmark {
	places := make(map[string]int, len(benchmarks))
	for _, benchmark := range benchmarks {
		places[benchmark.Name] = strings.Index(*matchBenchmarks, "^"+benchmark.Name+"$")
	}
	ordered := append([]InternalBenchmark(nil), benchmarks...)
	sort.SliceStable(ordered, func(i, j int) bool { return places[ordered[i].Name] < places[ordered[j].Name] })
	return ordered
}
