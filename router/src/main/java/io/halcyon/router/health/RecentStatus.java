package io.halcyon.router.health;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a status from system views on demand for gauges, which must answer while SQL is
/// unavailable. Thread-safe.
public final class RecentStatus<T> {
  private static final Logger log = LoggerFactory.getLogger(RecentStatus.class);
  private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long WAIT_MILLIS = 500;

  private final BooleanSupplier inUse;
  private final T none;
  private final Supplier<T> read;
  private final Function<T, Duration> lifetime;
  private final PhysicalClock clock;
  private volatile @Nullable T latest;
  private @Nullable CompletableFuture<Boolean> run; // guarded by this
  private long startedNanos; // guarded by this

  /// @param inUse whether there is anything to read; must not block
  /// @param none the status while there is nothing to read
  public RecentStatus(BooleanSupplier inUse, T none, Supplier<T> read, PhysicalClock clock) {
    this(inUse, none, read, _ -> Duration.ZERO, clock);
  }

  /// @param lifetime keeps a status that is costly to read for longer than the usual two seconds
  public RecentStatus(
      BooleanSupplier inUse,
      T none,
      Supplier<T> read,
      Function<T, Duration> lifetime,
      PhysicalClock clock) {
    this.inUse = inUse;
    this.lifetime = lifetime;
    this.none = none;
    this.read = read;
    this.clock = clock;
  }

  /// Returns a figure of the status; NaN before the first reading and after a failed one. Blocks
  /// for half a second at most.
  public double measure(ToDoubleFunction<T> figure) {
    T status = get();
    return status == null ? Double.NaN : figure.applyAsDouble(status);
  }

  /// Like {@link #measure}, but returns the status itself, or null.
  public synchronized @Nullable T get() {
    if (!inUse.getAsBoolean()) {
      latest = none;
    } else if (run == null || (run.isDone() && isOutdated(latest))) {
      startedNanos = clock.monotonicNanos();
      run = CompletableFuture.supplyAsync(this::refresh, Thread::startVirtualThread);
      var _ = run.copy().completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    }
    return latest;
  }

  private boolean isOutdated(@Nullable T status) {
    long ownNanos = status == null ? 0 : lifetime.apply(status).toNanos();
    return clock.monotonicNanos() - startedNanos > Math.max(LIFETIME_NANOS, ownNanos);
  }

  private boolean refresh() {
    try {
      latest = read.get();
    } catch (HalcyonException e) {
      latest = null;
      log.atDebug().setCause(e).log("the status for gauges is unavailable");
    }
    return true;
  }
}
