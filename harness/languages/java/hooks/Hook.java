// A JMH profiler that profiles nothing. It ends the warm-up once the time has settled, lets both versions begin their
// timed parts together, and gives single-shot benchmarks their own mode back. JMH has no interface for any of that, but
// it reads its parameters again for each iteration, so the hook changes them.
package swarmperf;

import java.io.File;
import java.io.UnsupportedEncodingException;
import java.lang.reflect.Field;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.ExternalProfiler;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Defaults;
import org.openjdk.jmh.runner.IterationType;
import org.openjdk.jmh.runner.WorkloadParams;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

public final class Hook implements ExternalProfiler, InternalProfiler {
  private static final String ENCODED = "swarmperf-encoded:";
  private static final String ASKED_S = "swarmperf.warmUp.askedS", IS_DECLARED = "swarmperf.warmUp.isDeclared";

  private final Request request;
  private WarmUp warmUp;
  private int warmUpIterations, timedIterations;
  private boolean isWarm;
  private long warmUpStartNs, iterationStartMs, timedStartMs;

  // The hook is only an agent because that adds it to the class path of `java -jar`. Every JVM that a benchmark starts
  // loads this class, so it must not need JMH.
  public static final class Agent {
    public static void premain(String ignored) {}
  }

  public Hook(String folder) {
    request = new Request(folder);
  }

  // JMH's first process calls the next methods, before and after it starts the one that measures.

  @Override
  public Collection<String> addJVMOptions(BenchmarkParams params) {
    decodeParameters(params);
    List<BenchmarkListEntry> modes = new ArrayList<>(BenchmarkList.defaultList().find(
        OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT),
        Collections.singletonList("^" + Pattern.quote(params.getBenchmark()) + "$"), Collections.emptyList()));
    BenchmarkListEntry declared = modes.get(0);
    if (modes.size() == 1 && declared.getMode() == Mode.SingleShotTime && !request.userGave("-bm")) {
      set(params, "mode", Mode.SingleShotTime);
      set(params, "generatedTarget", declared.generatedTarget());
      set(params, "synchIterations", false);
    }
    boolean isSingleShot = params.getMode() == Mode.SingleShotTime;
    int count = request.userGave("-wi") ? params.getWarmup().getCount()
        : declared.getWarmupIterations().orElse(isSingleShot ? 0 : Defaults.WARMUP_ITERATIONS);
    if (isSingleShot) {
      set(params.getWarmup(), "count", count);
      if (!request.userGave("-i")) set(params.getMeasurement(), "count", declared.getMeasurementIterations().orElse(1));
      return Collections.emptyList();
    }
    if (!request.userGave("-r")) shortenToDeclaredTime(params.getMeasurement(), declared);
    TimeValue time =
        request.userGave("-w") ? params.getWarmup().getTime() : declared.getWarmupTime().orElse(Defaults.WARMUP_TIME);
    boolean isDeclared = declared.getWarmupIterations().hasValue() || declared.getWarmupTime().hasValue()
        || request.userGave("-wi") || request.userGave("-w");
    return Arrays.asList("-D" + ASKED_S + "=" + count * seconds(time), "-D" + IS_DECLARED + "=" + isDeclared);
  }

  // For a plain pair, swarmperf asks for the longest time that a benchmark may have. Shorter runs stay as they are.
  private void shortenToDeclaredTime(IterationParams timed, BenchmarkListEntry declared) {
    double askedS = seconds(timed.getTime());
    if (askedS <= 2 * request.minTimedS) return;
    int count = request.userGave("-i") ? timed.getCount()
        : declared.getMeasurementIterations().orElse(Defaults.MEASUREMENT_ITERATIONS);
    double declaredS = count * seconds(declared.getMeasurementTime().orElse(Defaults.MEASUREMENT_TIME));
    double totalS = Math.max(request.minTimedS, Math.min(askedS, declaredS));
    set(timed, "timeValue", TimeValue.milliseconds(Math.round(1000 * totalS / timed.getCount())));
  }

  // The other version mustn't wait for one that has failed.
  @Override
  public Collection<? extends Result<?>> afterTrial(BenchmarkResult result, long process, File output, File errors) {
    request.bothReached("warm");
    request.bothReached("waiting");
    return Collections.emptyList();
  }

  // The process that measures calls the next methods.

  @Override
  public void beforeIteration(BenchmarkParams params, IterationParams iteration) {
    if (iteration.getType() == IterationType.MEASUREMENT && timedIterations == 0) {
      request.bothReached("warm");
      while (!request.bothReached("waiting") && System.currentTimeMillis() < request.warmUpDeadlineMs)
        LockSupport.parkNanos(2_000_000);
      timedStartMs = System.currentTimeMillis();
    }
    iterationStartMs = System.currentTimeMillis();
  }

  @Override
  public Collection<? extends Result<?>> afterIteration(
      BenchmarkParams params, IterationParams iteration, IterationResult result) {
    // The option -wmb also warms other benchmarks up.
    if (!(request.name + "/").startsWith(params.getBenchmark() + "/")) return Collections.emptyList();
    long nowMs = System.currentTimeMillis();
    boolean hasTime = nowMs + (nowMs - iterationStartMs) < request.warmUpDeadlineMs;
    if (iteration.getType() == IterationType.WARMUP) {
      ++warmUpIterations;
      // An iteration that failed has no result.
      if (params.getMode() != Mode.SingleShotTime && result != null && !result.getRawPrimaryResults().isEmpty())
        continueWarmUp(params, iteration, result, hasTime);
      if (!hasTime) set(iteration, "count", warmUpIterations);
    } else if (++timedIterations < iteration.getCount()) {
      // JMH only tears the trial down in an iteration that it knew to be the last.
      if (!hasTime && params.getMode() == Mode.SingleShotTime) set(iteration, "count", timedIterations + 1);
    } else if (params.getMode() != Mode.SingleShotTime && !request.file("timed").exists()) {
      // Only the first fork begins together with the other version, and single shots may be too short to overlap.
      request.write(request.file("timed"), timedStartMs + "000000 " + nowMs + "000000 " + request.name + "\n");
    }
    return Collections.emptyList();
  }

  private void continueWarmUp(BenchmarkParams params, IterationParams iteration, IterationResult result, boolean hasTime) {
    if (request.isTrial) return;
    boolean isFixed = request.userGave("-wi") && request.userGave("-w");
    if (warmUp == null) {
      // The first iteration also runs @Setup. On a shared core, this clock leaves out the other version's time.
      warmUpStartNs = System.nanoTime() - iteration.getTime().convertTo(TimeUnit.NANOSECONDS);
      double askedS = isFixed ? 0 : Double.parseDouble(System.getProperty(ASKED_S));
      double knownS = isFixed ? askedS
          : request.neededWarmUp.exists() ? Double.parseDouble(Request.read(request.neededWarmUp)) : WarmUp.UNKNOWN;
      warmUp = new WarmUp(askedS, Boolean.getBoolean(IS_DECLARED), knownS);
    }
    if (!isWarm) {
      double score = result.getPrimaryResult().getScore();
      warmUp.add(params.getMode() == Mode.Throughput ? 1 / score : score,
          result.getMetadata().getAllOps() / params.getOpsPerInvocation(), 1e-9 * (System.nanoTime() - warmUpStartNs));
      isWarm = !hasTime || (isFixed ? warmUpIterations == iteration.getCount() : warmUp.isOver());
      if (isWarm && warmUp.isUnsteady()) request.write(request.file("unsteady"), "");
      if (isWarm && !warmUp.isCutShort() && !request.neededWarmUp.exists())
        request.write(request.neededWarmUp, Double.toString(warmUp.neededS()));
    }
    // A version that's warm keeps running until the other is, so that both stay equally warm.
    if (!isFixed) set(iteration, "count", warmUpIterations + (isWarm && request.bothReached("warm") ? 0 : 1));
  }

  // JMH splits the values of -p at commas, and Java garbles arguments that the locale can't represent.
  private static void decodeParameters(BenchmarkParams params) {
    WorkloadParams decoded = new WorkloadParams();
    try {
      for (String key : params.getParamsKeys()) {
        String value = params.getParam(key);
        decoded.put(key, value.startsWith(ENCODED) ? URLDecoder.decode(value.substring(ENCODED.length()), "UTF-8") : value, 0);
      }
    } catch (UnsupportedEncodingException error) {
      throw new IllegalStateException(error);
    }
    set(params, "params", decoded);
  }

  private static double seconds(TimeValue time) {
    return 1e-9 * time.convertTo(TimeUnit.NANOSECONDS);
  }

  private static void set(Object target, String name, Object value) {
    for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass()) {
      try {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        field.set(target, value);
        return;
      } catch (NoSuchFieldException inSuperclass) {
        continue;
      } catch (IllegalAccessException error) {
        break;
      }
    }
    throw new IllegalStateException("swarmperf can't set JMH's parameter " + name + "; use JMH 1.21 to 1.37");
  }

  @Override
  public String getDescription() {
    return "swarmperf";
  }

  @Override
  public Collection<String> addJVMInvokeOptions(BenchmarkParams params) {
    return Collections.emptyList();
  }

  @Override
  public void beforeTrial(BenchmarkParams params) {}

  @Override
  public boolean allowPrintOut() {
    return true;
  }

  @Override
  public boolean allowPrintErr() {
    return true;
  }
}
