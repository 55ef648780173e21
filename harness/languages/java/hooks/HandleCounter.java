// A JMH profiler that counts the files, sockets and threads that a benchmark leaves behind. It adds up the growth within
// each iteration of the warm-up but the first, because the collection between two of them closes forgotten streams.
package swarmperf;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Collections;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.runner.IterationType;

public final class HandleCounter implements InternalProfiler {
  private final String path;
  private int iterations, files, sockets, threads;

  public HandleCounter(String path) {
    this.path = path;
  }

  @Override
  public void beforeIteration(BenchmarkParams params, IterationParams iteration) {
    if (iteration.getType() == IterationType.WARMUP) addCounts(-1);
  }

  @Override
  public Collection<? extends Result<?>> afterIteration(BenchmarkParams params, IterationParams iteration, IterationResult result) {
    if (iteration.getType() != IterationType.WARMUP) return Collections.emptyList();
    addCounts(1);
    // The first iteration runs the same code, so that its classes don't count as the benchmark's memory.
    if (++iterations == 1) files = sockets = threads = 0;
    try (PrintWriter out = new PrintWriter(path)) {
      out.println(files + " " + sockets + " " + threads);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return Collections.emptyList();
  }

  private void addCounts(int sign) {
    File[] descriptors = new File("/proc/self/fd").listFiles();
    if (descriptors == null) throw new IllegalStateException("it has too many open files");
    for (File descriptor : descriptors) {
      try {
        if (Files.readSymbolicLink(descriptor.toPath()).toString().startsWith("socket:")) sockets += sign;
        else files += sign;
      } catch (IOException closedMeanwhile) {
        continue;
      }
    }
    threads += sign * Thread.activeCount();
  }

  @Override
  public String getDescription() {
    return "swarmperf";
  }
}
