// Reads what swarmperf wants of this process (adapters/jmh_hook.cpp), and exchanges files with it and the other version.
package swarmperf;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

final class Request {
  final String name;
  final File neededWarmUp;  // The first process of the benchmark writes this file, and later ones read it.
  final boolean isTrial = System.getenv("SWARMPERF_FUNCTIONS") != null;  // A trial's time isn't used.
  final long warmUpDeadlineMs;
  final double minTimedS;  // A benchmark that declares less time is timed for this long anyway.
  private final List<String> usersOptions;
  private final String folder, otherFolder = System.getenv("SWARMPERF_BESIDE");

  Request(String folder) {
    this.folder = folder;
    String[] lines = read(file("request")).split("\n", -1);
    name = lines[0];
    neededWarmUp = new File(lines[1]);
    usersOptions = Arrays.asList(lines[2].split(" "));
    minTimedS = Double.parseDouble(lines[3]);
    String limit = System.getenv("SWARMPERF_LIMIT_S");
    double limitS = limit == null ? 60 : Double.parseDouble(limit);
    // The timed part and @TearDown need some of the limit. On a busy machine, the JVMs end as slowly as they started.
    long startMs = file("request").lastModified();
    double reserveMs = Math.max(1000 * limitS / 4, 2 * (System.currentTimeMillis() - startMs));
    warmUpDeadlineMs = startMs + (long) (1000 * limitS - reserveMs);
  }

  boolean userGave(String option) {
    return usersOptions.contains(option);
  }

  File file(String fileName) {
    return new File(folder, fileName);
  }

  // Tells the other version that this one has got this far, and returns whether that one has, too.
  boolean bothReached(String stage) {
    if (otherFolder == null) return true;
    if (!file(stage).exists()) write(file(stage), "");
    return new File(otherFolder, stage).exists();
  }

  static String read(File file) {
    try {
      return new String(Files.readAllBytes(file.toPath()), UTF_8);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  // Another process may read the file at any moment, so it appears at once.
  void write(File file, String text) {
    try {
      Files.move(Files.write(file("unfinished").toPath(), text.getBytes(UTF_8)), file.toPath(),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
