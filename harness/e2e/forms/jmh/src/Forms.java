// The forms of JMH's annotations and samples. bench.toml has those of its options.
//
// These are left out:
// - Skipping, which JMH doesn't have. A @Setup that throws is a failure.
// - @Timeout and -to, for threads that block until they're interrupted: their time is that of the timeout.
// - A state that grows during an iteration of a timed mode. Its time depends on the iteration's length, in JMH, too.
// - The Java API (Runner, OptionsBuilder): a main() that ignores its arguments can't be told what to run.
// - -wm BULK, which warms up with all selected benchmarks. swarmperf selects one, so name the others with -wmb.
// - -prof, -gc, -si, -t, -tg, -bs, -jvm and @Fork(jvm), which are passed on as they are, and -l, -lp and -h.
// - Samples that only show a mistake in a benchmark, such as dead code, constant folding or false sharing.
package forms;

import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.LinkedList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.*;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.Blackhole;
import org.openjdk.jmh.infra.Control;
import org.openjdk.jmh.infra.ThreadParams;

public class Forms {
  static final int WORK = readWork();
  static final int UNIT = 20_000;

  static int readWork() {
    try {
      return Integer.parseInt(Files.readAllLines(Paths.get("work.txt")).get(0));
    } catch (java.io.IOException error) {
      throw new IllegalStateException(error);
    }
  }

  static void work(long units) {
    Blackhole.consumeCPU(units * UNIT * WORK);
  }

  static void untimed(long units) {
    Blackhole.consumeCPU(units * UNIT);
  }

  // All other classes inherit these annotations.
  @Fork(1)
  @Warmup(iterations = 2, time = 200, timeUnit = TimeUnit.MILLISECONDS)
  @Measurement(iterations = 2, time = 200, timeUnit = TimeUnit.MILLISECONDS)
  @State(Scope.Thread)
  public abstract static class Quick {}

  public static class Modes extends Quick {
    final List<Integer> list = new LinkedList<>();
    boolean isFilled;

    @Setup(Level.Iteration)
    public void clear() {
      list.clear();
    }

    @Benchmark
    public void throughput() {
      work(1);
    }

    @Benchmark
    @BenchmarkMode(Mode.All)
    @OutputTimeUnit(TimeUnit.MINUTES)
    @CompilerControl(CompilerControl.Mode.DONT_INLINE)
    public int all(Blackhole hole) {
      work(1);
      hole.consume(list);
      return list.size();
    }

    @Benchmark
    @BenchmarkMode(Mode.AverageTime)
    @OperationsPerInvocation(50)
    @Measurement(iterations = 2, time = 200, timeUnit = TimeUnit.MILLISECONDS, batchSize = 5)
    public void operationsAndBatches() {
      work(1);
    }

    // Only the first call of a process does anything.
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @Warmup(iterations = 0)
    @Measurement(iterations = 1)
    public void coldSingleShot() {
      if (!isFilled) work(2000);
      isFilled = true;
    }

    // Each call takes longer than the one before.
    @Benchmark
    @BenchmarkMode(Mode.SingleShotTime)
    @Warmup(iterations = 2, batchSize = 40)
    @Measurement(iterations = 3, batchSize = 40)
    public void singleShotBatch() {
      list.add(1);
      work(list.size());
    }
  }

  public static class Fixtures extends Quick {
    @State(Scope.Benchmark)
    public static class Shared {
      boolean isOpen;

      @Setup(Level.Trial)
      public void open(BenchmarkParams params) {
        untimed(2000);
        isOpen = params.getThreads() == 1;
      }

      @TearDown(Level.Trial)
      public void close() throws java.io.IOException {
        Files.write(Paths.get("torn_down.txt"), new byte[0]);
      }
    }

    @State(Scope.Thread)
    public static class EachIteration {
      @Setup(Level.Iteration)
      public void fill(Shared shared) {
        if (!shared.isOpen) throw new IllegalStateException("the trial wasn't set up");
        untimed(500);
      }
    }

    @State(Scope.Thread)
    public static class EachCall {
      @Setup(Level.Invocation)
      @TearDown(Level.Invocation)
      public void around() {
        untimed(3);
      }
    }

    @Benchmark
    public void trialAndIteration(EachIteration state) {
      work(1);
    }

    @Benchmark
    @BenchmarkMode(Mode.AverageTime)
    public void invocation(EachCall state) {
      work(1);
    }

    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Counters {
      public long calls;
    }

    @Benchmark
    public void counters(Counters counters) {
      ++counters.calls;
      work(1);
    }

    @Benchmark
    @Fork(value = 2, warmups = 1, jvmArgsPrepend = "-Dfirst=3", jvmArgsAppend = "-Dsecond=3")
    public void forkArguments() {
      work(Integer.getInteger("first", 1) * Integer.getInteger("second", 1));
    }
  }

  public static class Parameters extends Quick {
    public enum Shape { ROUND }

    @Param({"a, b", "größe"})
    public String text;

    @Param("")
    public String empty;

    @Param
    public Shape shape;

    @Benchmark
    public void values() {
      work(text.equals("a, b") ? 3 : text.equals("größe") ? 9 : 1);
    }
  }

  @BenchmarkMode(Mode.AverageTime)
  public static class Concurrent extends Quick {
    ExecutorService pool;

    @Setup
    public void start() {
      pool = Executors.newSingleThreadExecutor();
    }

    @TearDown
    public void stop() {
      pool.shutdown();
    }

    @Benchmark
    @Threads(2)
    public void twoThreads(ThreadParams thread) {
      work(thread.getThreadCount());
    }

    @Benchmark
    @Group("asymmetric")
    @GroupThreads(1)
    public void writer(Control control) {
      if (!control.stopMeasurement) work(3);
    }

    @Benchmark
    @Group("asymmetric")
    public void reader() {
      work(1);
    }

    @Benchmark
    public Object inAnotherThread() throws Exception {
      return pool.submit(() -> work(50)).get();
    }

    @Benchmark
    public void sleeps() throws InterruptedException {
      Thread.sleep(5 * WORK);
    }
  }

  public static class Options extends Quick {
    @Param("1")
    public int size;

    @Benchmark
    public void sized() {
      work(size * Integer.getInteger("factor", 1));
    }
  }
}
