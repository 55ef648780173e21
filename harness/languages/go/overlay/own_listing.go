// A listing runs every benchmark briefly, so a large suite would seem slow to start, and get longer runs in shared processes. This file
// reports the time that a process with only one benchmark wouldn't spend. `go test -overlay` adds it to the package "testing".
package testing

import (
	"fmt"
	"os"
	"time"
)

var (
	ownPreviousEnd  = time.Now() // of the previous benchmark
	ownFirstCallEnd time.Time
	ownLongestSetup time.Duration
)

// ownReportOwnTime appends a benchmark's seconds. The longest setup counts as part of the start, because benchmarks may share it. A
// setup lasts until the end of the first call, which may load something for all of them.
func ownReportOwnTime() {
	spent := time.Since(ownPreviousEnd)
	if setup := ownFirstCallEnd.Sub(ownPreviousEnd); setup > ownLongestSetup {
		spent -= setup - ownLongestSetup
		ownLongestSetup = setup
	}
	ownPreviousEnd = time.Now()
	ownAppend(os.Getenv("SWARMPERF_ANSWER")+".benchmarks_s", fmt.Sprintln(spent.Seconds()))
}
