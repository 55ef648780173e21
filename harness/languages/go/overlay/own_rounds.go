// Chooses the number of iterations, instead of Go's own search. `go test -overlay` adds this file to the package "testing".
//
// A benchmark runs in rounds, and each round's cost sets the iterations of the next, until one is long enough to be the result. The
// cost is all the time that grows with the iterations, whether the timer runs or not. The versions of a pair begin each round together,
// and take the higher of their costs, so they always run the same number of iterations.
//
// With b.N, a round is a call of the benchmark's function. With b.Loop, the function is called once, and a round is a part of its loop.
package testing

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

const (
	ownMaxIterations = 1e9
	ownMaxGrowth     = 100 // from one round to the next
	ownOvershoot     = 1.2 // as in Go's search, so that a round seldom just misses the time
	// The last round is predicted from a trial of this fraction of the time. The trial is also the warm-up, and a short run is a
	// fifth quieter if that lasts long enough for the heap to reach its size.
	ownTrialFraction = 0.1
	ownWarmUp        = 8 * time.Millisecond
	// A first call may initialise something, so it's only the result if it's so slow that another would be expensive.
	ownSlowCall = 60 * time.Millisecond
	// Runs that are shorter than this needn't fill their time, because they aren't meant to find rare costs.
	ownLongRun = 100 * time.Millisecond
	// The versions meet at the start of a round, after this many setups within it, and at its end.
	ownMaxSetups = 4
	// A version that takes its turn second runs as many iterations as the first, unless that would take this many times too long.
	ownMaxOverrun = 8
	// In a plain run, it does so if its own choice is within this factor.
	ownMaxRatio = 1.5
)

var (
	ownFolder        = filepath.Dir(os.Getenv("SWARMPERF_ANSWER")) // "." if swarmperf didn't start this program
	ownBesideFolder  = os.Getenv("SWARMPERF_BESIDE")               // that of the version that runs at the same time
	ownEarlierFolder = os.Getenv("SWARMPERF_AFTER")                // that of the version that had its turn before this one
	ownPackage       string
	ownChosen        = map[string]int{} // the iterations of each benchmark's result, which its repetitions use again
	ownRounds        int64              // in all benchmarks so far
	ownRound         ownRoundState

	ownLengthLimit, _ = time.ParseDuration(os.Getenv("SWARMPERF_OWN_LENGTH_LIMIT")) // 0 unless the benchmark runs as long as in a plain run
)

// ownMessage is what the versions of a pair tell each other. Only the message at the end of a round has a cost.
type ownMessage struct {
	position, benchmark int64
	cost, timed         time.Duration
}

type ownRoundState struct {
	b                 *B
	isRunning         bool
	number            int // counts the benchmark's rounds, from 1
	n, total          int // the iterations of this round, and of all the benchmark's rounds
	setups, restarts  int
	timedBefore       time.Duration // b.Loop's timer goes on from round to round
	began             time.Time     // by the kernel's clock
	call              time.Duration // the whole call of the benchmark's function
	firstRestarts     int           // the restarts of the timer in the first round; further ones come with the iterations
	pausesBegan       time.Time     // when the first of those further pauses began
	timedBeforePauses time.Duration
	leastSetup        time.Duration // in the earlier rounds
	known             int           // the iterations that a repetition or the other version has had
	previousN         int
	previousCost      time.Duration
}

func ownHash(text string) (hash int64) {
	for _, letter := range text {
		hash = 1000003*hash + int64(letter)
	}
	return hash
}

func ownAppend(path, line string) {
	if file, failure := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0600); failure == nil {
		file.WriteString(line)
		file.Close()
	}
}

// ownIsActive is false if somebody runs the program by hand, and for testing.Benchmark, which gives no name.
func (b *B) ownIsActive() bool { return ownFolder != "." && b.name != "" }

func (r *ownRoundState) meet(step int, cost, timed time.Duration) (ownMessage, bool) {
	return ownMeet(ownMessage{ownRounds*(ownMaxSetups+2) + int64(step), ownHash(r.b.name), cost, timed})
}

func (r *ownRoundState) begin(n int) {
	ownRounds++
	r.number++
	r.n, r.total = n, r.total+n
	r.setups, r.restarts, r.pausesBegan = 0, 0, time.Time{}
	r.meet(0, 0, 0)
	r.began = time.Now()
}

// endSetup lets the versions begin their timed parts together, even if one has a slower setup.
func (r *ownRoundState) endSetup() {
	if r.setups < ownMaxSetups {
		r.setups++
		atomic.AddInt32(&ownEndedSetups, 1)
		ownFinishCollection()
		r.meet(r.setups, 0, 0)
		r.began = time.Now()
	}
}

// ownTimedCall calls the benchmark's function. Its argument keeps the compiler from removing the caller's padding.
//
//go:noinline
func (b *B) ownTimedCall(_ []byte) {
	r := &ownRound
	b.ResetTimer()
	if !b.ownIsActive() {
		b.StartTimer()
		b.benchFunc(b)
		b.StopTimer()
		return
	}
	if b.importPath != "" {
		ownPackage = b.importPath
	}
	isFirstCall := r.b != b
	if isFirstCall {
		*r = ownRoundState{b: b}
	}
	defer ownStayOnThread()()
	r.begin(b.N)
	start := ownNow()
	b.StartTimer()
	r.isRunning = true
	b.benchFunc(b)
	b.StopTimer()
	r.isRunning, r.call = false, ownNow().Sub(start)
	if isFirstCall {
		ownFirstCallEnd = time.Now()
	}
}

func (b *B) ownBeforeResetTimer() {
	if r := &ownRound; r.b == b && r.isRunning {
		r.restarts, r.pausesBegan, r.timedBefore = 0, time.Time{}, 0
		r.endSetup()
	}
}

func (b *B) ownBeforeStartTimer() {
	r := &ownRound
	if r.b != b || !r.isRunning || b.timerOn {
		return
	}
	if r.restarts++; r.restarts == r.firstRestarts+1 {
		r.pausesBegan, _ = ownLastStop()
		r.timedBeforePauses = b.duration - r.timedBefore
	}
	if r.restarts == 1 && b.duration < 100*time.Microsecond {
		r.endSetup()
	}
}

// cost returns the time of the round that grows with its iterations.
func (r *ownRoundState) cost(timed time.Duration) time.Duration {
	cost := timed
	if !r.pausesBegan.IsZero() {
		stopped, _ := ownLastStop()
		cost = r.timedBeforePauses + stopped.Sub(r.pausesBegan)
	}
	if r.call == 0 { // b.Loop has no setup between its rounds
		return cost
	}
	if r.number == 1 {
		r.firstRestarts, r.leastSetup = r.restarts, r.call-timed
		return cost
	}
	// A setup may prepare data for each iteration. But the time of any setup varies, so only a much longer one counts.
	setup := r.call - cost
	if setup < r.leastSetup {
		r.leastSetup = setup
	} else if setup > 4*r.leastSetup {
		cost += setup - 4*r.leastSetup
	}
	return cost
}

// iterationsFor predicts how many iterations cost `goal`. If a benchmark's data grows with them, the cost grows faster than they do.
func (r *ownRoundState) iterationsFor(goal float64, cost time.Duration) float64 {
	growth := goal / float64(cost+1)
	if r.number > 2 && r.n >= 4*r.previousN && growth > 1 {
		power := math.Log(float64(cost)/float64(r.previousCost+1)) / math.Log(float64(r.n)/float64(r.previousN))
		if power > 1.3 {
			growth = math.Pow(growth, 1/math.Min(power, 3))
		}
	}
	return growth * float64(r.n)
}

func (r *ownRoundState) key() string {
	return fmt.Sprintf("%s.%s-%d", ownPackage, r.b.name, runtime.GOMAXPROCS(0))
}

// ownEarlierIterations returns what the version before this one chose, or 0.
func ownEarlierIterations(key string) (n int) {
	if ownEarlierFolder != "" {
		text, _ := os.ReadFile(filepath.Join(ownEarlierFolder, "iterations"))
		if at := strings.Index(string(text), "\n"+key+" "); at >= 0 {
			fmt.Sscan(string(text[at+len(key)+1:]), &n)
		}
	}
	return n
}

// next ends a round. It returns the iterations of the next one, or 0 if this one is the result.
func (r *ownRoundState) next() int {
	timed := r.b.duration - r.timedBefore
	cost := r.cost(timed)
	ownReportUnawaited(r.number)
	if theirs, isThere := r.meet(ownMaxSetups+1, cost, timed); isThere {
		cost, timed = time.Duration(math.Max(float64(cost), float64(theirs.cost))), time.Duration(math.Min(float64(timed), float64(theirs.timed)))
	}
	if isLoop := r.call == 0; ownLengthLimit > 0 && !isLoop {
		return r.nextOfPlainRun(cost, timed)
	}
	wanted, enough := r.b.benchTime.d, r.b.benchTime.d
	if wanted < ownLongRun {
		enough = enough * 2 / 3
	}
	if r.number == 1 {
		if timed >= ownSlowCall && timed >= enough {
			return 0
		}
		if n := ownChosen[r.key()]; n > 0 {
			r.known = n
			// RunParallel divides its work by the previous round's speed. After a single iteration, its threads would contend for each one.
			r.b.previousN, r.b.previousDuration = n, wanted
			return n
		}
		r.known = ownEarlierIterations(r.key())
	} else if r.n == r.known {
		return 0
	}
	goal := ownOvershoot * float64(wanted)
	trial := math.Max(ownTrialFraction*float64(wanted), math.Min(float64(ownWarmUp), float64(wanted)/3))
	isTrialOver := float64(cost) >= trial/2
	if !isTrialOver {
		goal = trial
	}
	n := r.iterationsFor(goal, cost)
	if known := float64(r.known); known > 0 && (known <= math.Min(n, ownMaxGrowth*float64(r.n)) || (isTrialOver && known <= ownMaxOverrun*n)) {
		return r.known
	}
	least := r.n + 1
	if r.number == 1 && r.restarts == 0 { // with two iterations, it shows whether each of them stops the timer
		least = 1
	}
	if r.number > 1 && (cost >= enough || r.n >= ownMaxIterations) {
		return 0
	}
	r.previousN, r.previousCost = r.n, cost
	return int(math.Min(math.Max(math.Min(n, ownMaxGrowth*float64(r.n)), float64(least)), ownMaxIterations))
}

// nextOfPlainRun takes the same steps as Go's own search, because a cost may only come after that many calls. It ends sooner if
// the benchmark spends so long with its timer stopped that a round would exceed the limit.
func (r *ownRoundState) nextOfPlainRun(cost, timed time.Duration) int {
	if r.number == 1 {
		r.known = ownEarlierIterations(r.key())
	}
	growth := math.Min(ownOvershoot*float64(r.b.benchTime.d)/float64(timed+1), float64(ownLengthLimit)/float64(cost+1))
	if growth <= ownOvershoot || r.n >= ownMaxIterations || (r.number > 1 && r.n == r.known && growth <= ownMaxRatio) {
		return 0
	}
	n := math.Min(math.Max(math.Min(growth, ownMaxGrowth)*float64(r.n), float64(r.n+1)), ownMaxIterations)
	// The time of an operation may depend on their number, so versions of about the same speed end with the same one.
	if known := float64(r.known); growth <= ownMaxGrowth && r.known > r.n && known <= ownMaxRatio*n && n <= ownMaxRatio*known {
		return r.known
	}
	return int(n)
}

func (r *ownRoundState) remember() {
	ownChosen[r.key()] = r.n
	ownAppend(filepath.Join(ownFolder, "iterations"), fmt.Sprintf("\n%s %d", r.key(), r.n))
}

// ownSearch runs the rounds after the first. It returns the time that Go's own search still has to fill.
func (b *B) ownSearch() time.Duration {
	if !b.ownIsActive() {
		return b.benchTime.d
	}
	for !b.failed {
		n := ownRound.next()
		if n == 0 {
			ownRound.remember()
			break
		}
		b.runN(n)
	}
	return 0
}

// ownExtendLoop returns how many more iterations b.Loop runs.
func (b *B) ownExtendLoop() int {
	r := &ownRound
	b.StopTimer()
	r.isRunning = false
	n := r.next()
	if n == 0 {
		r.remember()
		// Go divides by all iterations, and promises that b.N is their number, but only the last round is the result.
		b.duration = time.Duration(float64(b.duration-r.timedBefore) * float64(r.total) / float64(r.n))
		return 0
	}
	r.timedBefore = b.duration
	r.begin(n)
	b.StartTimer()
	r.isRunning = true
	return n
}

// ownBenchmarkEnded tells swarmperf when the benchmark was timed (process/clocks/timed_parts.h), and whether it used threads.
func (b *B) ownBenchmarkEnded() {
	if b.ownIsActive() && ownBesideFolder != "" {
		_, ended := ownLastStop()
		ownAppend(filepath.Join(ownFolder, "timed"), fmt.Sprintf("%d %d %s\n", ownRound.began.UnixNano(), ended.UnixNano(), b.name))
	} else if b.ownIsActive() {
		ownReportOwnTime()
	}
	ownWriteThreadSummary()
}
