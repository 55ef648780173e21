// A JMH profiler that counts the files, sockets and threads that a benchmark leaves behind. It adds up the growth within
// each iteration of the warm-up but the first, because the collection between two of them closes forgotten streams.
// It also reads the resident memory outside of the heap, after those collections, which free forgotten buffers.
package swarmperf;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Paths;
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
  private long firstResidentBytes;

  public HandleCounter(String path) {
    this.path = path;
  }

  @Override
  public void beforeIteration(BenchmarkParams params, IterationParams iteration) {
    long resident = residentBytes();
    if (iterations <= 1) firstResidentBytes = resident;
    if (iteration.getType() == IterationType.WARMUP) addCounts(-1);
    else write(resident < 0 ? "" : Long.toString(Math.max(0, resident - firstResidentBytes)));
  }

  @Override
  public Collection<? extends Result<?>> afterIteration(BenchmarkParams params, IterationParams iteration, IterationResult result) {
    if (iteration.getType() != IterationType.WARMUP) return Collections.emptyList();
    addCounts(1);
    // The first iteration runs the same code, so that its classes don't count as the benchmark's memory.
    if (++iterations == 1) files = sockets = threads = 0;
    write("");
    return Collections.emptyList();
  }

  private void write(String residentGrowth) {
    try (PrintWriter out = new PrintWriter(path)) {
      out.println(files + " " + sockets + " " + threads + " " + residentGrowth);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  // The heap's pages grow with its garbage, so they're left out. With compressed pointers, only the heap and the classes
  // have low addresses. Returns -1 if the heap is elsewhere.
  private static long residentBytes() {
    final int lowAddressDigits = 9;
    long[] bytes = {0, 0};
    int isHigh = 0;
    try {
      for (String line : Files.readAllLines(Paths.get("/proc/self/smaps"), java.nio.charset.StandardCharsets.ISO_8859_1)) {
        if (!Character.isUpperCase(line.charAt(0))) isHigh = line.indexOf('-') > lowAddressDigits ? 1 : 0;
        else if (line.startsWith("Anonymous:")) bytes[isHigh] += 1024 * Long.parseLong(line.substring(10, line.length() - 2).trim());
      }
    } catch (IOException unreadable) {
      return -1;
    }
    Runtime runtime = Runtime.getRuntime();
    return bytes[0] > 0 && runtime.maxMemory() < 30L << 30 ? bytes[1] : -1;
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
