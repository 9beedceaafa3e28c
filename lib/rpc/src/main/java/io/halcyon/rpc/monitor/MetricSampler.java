package io.halcyon.rpc.monitor;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.MetricSample;
import io.halcyon.rpc.Threads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Samples this process every five seconds and keeps the last hour in memory. It sends nothing, so
/// the history causes no traffic until a console asks for it. Thread-safe.
public final class MetricSampler implements AutoCloseable {
  public static final long INTERVAL_MILLIS = 5_000;
  public static final int SAMPLES_MAX = 720;

  /// Keeps a timer that fires early from sampling twice in one interval.
  private static final long SLACK_MILLIS = 20;

  private record Reading(long millis, long nanos, long cpuNanos) {}

  private final ProcessResources resources;
  private final PhysicalClock clock;
  private final Consumer<MetricSample.Builder> load;
  private final long startedNanos;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Deque<MetricSample> samples = new ArrayDeque<>(); // guarded by itself
  private Reading previous; // owned by the sampling thread

  /// @param load adds what the process has served since the previous sample
  public MetricSampler(
      ProcessResources resources, PhysicalClock clock, Consumer<MetricSample.Builder> load) {
    this.resources = resources;
    this.clock = clock;
    this.load = load;
    this.previous = read(clock);
    this.startedNanos = previous.nanos();
  }

  private static Reading read(PhysicalClock clock) {
    return new Reading(clock.millis(), clock.monotonicNanos(), ProcessResources.cpuNanos());
  }

  public void start() {
    Threads.start("halcyon-metric-sampler", this::run);
  }

  private void run() {
    try {
      while (!closed.await(millisToNextSample(), TimeUnit.MILLISECONDS)) {
        sample();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// All processes sample at the same moments, so that their figures add up.
  private long millisToNextSample() {
    long remaining = INTERVAL_MILLIS - Math.floorMod(clock.millis(), INTERVAL_MILLIS);
    // The clock stands still while a node looks for its cluster.
    return Math.max(INTERVAL_MILLIS / 2, remaining + SLACK_MILLIS);
  }

  void sample() {
    Reading now = read(clock);
    long elapsedNanos = now.nanos() - previous.nanos();
    MetricSample.Builder sample =
        MetricSample.newBuilder()
            .setStartMillis(now.millis() - TimeUnit.NANOSECONDS.toMillis(elapsedNanos))
            .setEndMillis(now.millis())
            .setElapsedNanos(elapsedNanos)
            .setCpuNanos(now.cpuNanos() - previous.cpuNanos())
            .setHeapBytes(ProcessResources.heapBytes())
            .setResidentBytes(ProcessResources.residentBytes())
            .setDiskFreeBytes(resources.diskFreeBytes());
    load.accept(sample);
    previous = now;
    synchronized (samples) {
      if (samples.size() == SAMPLES_MAX) {
        samples.removeFirst();
      }
      samples.addLast(sample.build());
    }
  }

  public MetricHistory history() {
    MetricHistory.Builder history =
        MetricHistory.newBuilder()
            .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedNanos))
            .setCores(Runtime.getRuntime().availableProcessors())
            .setHeapBytesMax(Runtime.getRuntime().maxMemory())
            .setDiskCapacityBytes(resources.diskCapacityBytes());
    synchronized (samples) {
      return history.addAllSamples(samples).build();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
