// Decides when a benchmark is warm. It gets the time of an operation in each iteration, and reads no clock.
//
// The time falls in steps, because the JVM compiles a method after thousands of calls. So the first process of a
// benchmark goes on for a while even if its time is flat, and later processes warm up for as long as that one needed.
package swarmperf;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

final class WarmUp {
  static final double UNKNOWN = -1;
  private static final int MIN_ITERATIONS = 5, MIN_WINDOW = 2;
  private static final double FIRST_LOOK_S = 12, QUICK_FIRST_LOOK_S = 2;
  // After this many calls, no method is still waiting for enough calls to be compiled.
  private static final long MANY_CALLS = 100_000;
  private static final double FALLEN = 0.93, NEAR_FINAL_TIME = 1.25, MARGIN = 1.1;

  private final double askedS, knownS;
  private final boolean isDeclared;
  private final List<Double> times = new ArrayList<>(), endsS = new ArrayList<>();
  private long calls;

  // The suite asks for `askedS` seconds, itself if `isDeclared`, or else by JMH's default. `knownS` is what neededS()
  // returned in the first process, or UNKNOWN.
  WarmUp(double askedS, boolean isDeclared, double knownS) {
    this.askedS = askedS;
    this.isDeclared = isDeclared;
    this.knownS = knownS;
  }

  void add(double time, long iterationCalls, double endS) {
    times.add(time);
    endsS.add(endS);
    calls += iterationCalls;
  }

  boolean isOver() {
    return hasSettled() || (times.size() >= MIN_ITERATIONS && elapsedS() >= askedS);
  }

  // Returns whether the time may still fall, if the warm-up ends now.
  boolean isUnsteady() {
    return !hasSettled() && (isCutShort() || hasFallenInLast(1.0 / 3));
  }

  // Returns whether it's too early to tell how long later processes have to warm up.
  boolean isCutShort() {
    return !hasSettled() && elapsedS() < askedS;
  }

  // Returns how long later processes have to warm up.
  double neededS() {
    if (isUnsteady()) return askedS;
    List<Double> last = new ArrayList<>(times.subList(Math.max(0, times.size() - MIN_ITERATIONS), times.size()));
    Collections.sort(last);
    int first = 0;
    while (times.get(first) > NEAR_FINAL_TIME * last.get(last.size() / 2)) ++first;
    return Math.min(askedS, MARGIN * endsS.get(first));
  }

  private boolean hasSettled() {
    if (times.size() < MIN_ITERATIONS) return false;
    if (knownS != UNKNOWN) return knownS < askedS && elapsedS() >= knownS && !hasFallenInLast(0.1);
    double firstLookS = calls >= MANY_CALLS && !isDeclared ? QUICK_FIRST_LOOK_S : FIRST_LOOK_S;
    return elapsedS() >= firstLookS && !hasFallenInLast(1.0 / 3);
  }

  // Noise only makes iterations slower, so this compares the quickest ones.
  private boolean hasFallenInLast(double fraction) {
    int split = times.size() - Math.max(MIN_WINDOW, (int) (fraction * times.size()));
    if (split < MIN_WINDOW) return false;
    return Collections.min(times.subList(split, times.size())) < FALLEN * Collections.min(times.subList(0, split));
  }

  private double elapsedS() {
    return endsS.get(endsS.size() - 1);
  }
}
