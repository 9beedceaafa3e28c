package io.halcyon.bench.load;

import io.halcyon.core.failure.HalcyonException;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/// Records latencies by kind of operation, and failures. Recording is thread-safe, and wait-free
/// except for retried attempts. One thread takes the intervals.
final class Measurements {
  private static final long NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
  private static final int DIGITS = 3;
  private static final int MESSAGE_KINDS_MAX = 32;

  /// The measurements of one interval.
  record Interval(long operations, long failures, Histogram latencies) {}

  private final Map<OperationKind, Recorder> recorders = new EnumMap<>(OperationKind.class);
  private final Map<OperationKind, Histogram> totals = new EnumMap<>(OperationKind.class);
  private final Map<OperationKind, @Nullable Histogram> reused = new EnumMap<>(OperationKind.class);
  private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();
  private final LongAdder succeeded = new LongAdder();
  private final LongAdder absent = new LongAdder();
  // Guarded by this, so that retries are counted in the same interval as their operations.
  private final Map<String, Long> lostInInterval = new TreeMap<>();
  private final Map<String, Long> lost = new TreeMap<>();
  private long failuresSeen;

  Measurements(Workload workload) {
    for (OperationKind kind : workload.shares().keySet()) {
      recorders.put(kind, new Recorder(NANOS_MAX, DIGITS));
      totals.put(kind, new Histogram(NANOS_MAX, DIGITS));
    }
  }

  void succeeded(OperationKind kind, long nanos) {
    succeeded.increment();
    Recorder recorder = recorders.get(kind);
    if (recorder != null) {
      recorder.recordValue(Math.clamp(nanos, 0, NANOS_MAX));
    }
  }

  long succeeded() {
    return succeeded.sum();
  }

  void absent() {
    absent.increment();
  }

  void failed(Throwable failure) {
    String message =
        failure instanceof HalcyonException
            ? String.valueOf(failure.getMessage())
            : failure.getClass().getSimpleName() + ": " + failure.getMessage();
    String kind = message.length() > 160 ? message.substring(0, 160) : message;
    if (!failures.containsKey(kind) && failures.size() >= MESSAGE_KINDS_MAX) {
      kind = "others";
    }
    failures.computeIfAbsent(kind, _ -> new LongAdder()).increment();
  }

  /// Records that an attempt conflicted with another transaction and is retried.
  ///
  /// @param cause from a small set
  synchronized void lost(String cause) {
    lostInInterval.merge(cause, 1L, Long::sum);
  }

  /// Returns what happened since the last call, and adds it to the totals if it is to be measured.
  synchronized Interval takeInterval(boolean measured) {
    Histogram all = new Histogram(NANOS_MAX, DIGITS);
    for (Map.Entry<OperationKind, Recorder> recorder : recorders.entrySet()) {
      Histogram interval = recorder.getValue().getIntervalHistogram(reused.get(recorder.getKey()));
      reused.put(recorder.getKey(), interval);
      all.add(interval);
      Histogram total = totals.get(recorder.getKey());
      if (measured && total != null) {
        total.add(interval);
      }
    }
    if (measured) {
      lostInInterval.forEach((cause, count) -> lost.merge(cause, count, Long::sum));
    }
    lostInInterval.clear();
    long failuresNow = failures.values().stream().mapToLong(LongAdder::sum).sum();
    long failed = failuresNow - failuresSeen;
    failuresSeen = failuresNow;
    return new Interval(all.getTotalCount(), failed, all);
  }

  /// Returns the measured latencies, in nanoseconds.
  Map<OperationKind, Histogram> totals() {
    return totals;
  }

  Map<String, Long> failures() {
    return sums(failures);
  }

  /// Returns the number of retried attempts in the measured intervals, by cause.
  synchronized Map<String, Long> lostAttempts() {
    return new TreeMap<>(lost);
  }

  private static Map<String, Long> sums(Map<String, LongAdder> adders) {
    Map<String, Long> counts = new TreeMap<>();
    adders.forEach((message, count) -> counts.put(message, count.sum()));
    return counts;
  }

  long absentReads() {
    return absent.sum();
  }
}
