package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.monitor.TenantUsage.Stopwatch;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.statement.StackDepth;
import io.halcyon.sql.storage.WaitTimer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks one statement's time by phase. A statement runs entirely on its session's thread, so code
/// that blocks finds the statement in a thread-local, and the SQL engine need not pass it down.
///
/// Created and closed by the session's thread; any thread may request a report.
public final class RunningStatement implements AutoCloseable {
  private static final ThreadLocal<@Nullable RunningStatement> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  private final StatementLog log;
  private final PhysicalClock clock;
  private final Identity identity;
  private final String sql;
  private final QueryTags tags;
  private final @Nullable Stopwatch stopwatch;
  private final long beganNanos;

  @GuardedBy("this")
  private final Map<Phase, Long> nanos = new EnumMap<>(Phase.class);

  @GuardedBy("this")
  private Phase phase = Phase.ROUTER;

  @GuardedBy("this")
  private long sinceNanos;

  /// The lock waits of the current phase.
  @GuardedBy("this")
  private @Nullable LockWaitMeter shardLockWaits;

  /// While any timer runs, all time is lock time.
  @GuardedBy("this")
  private int timers;

  @GuardedBy("this")
  private @Nullable Wait timed;

  @GuardedBy("this")
  private long timedSinceNanos;

  private boolean executes = true;

  /// A lock wait in progress.
  ///
  /// @param sinceMillis its start, in milliseconds since 1970; 0 if only the transaction knows it
  record Wait(LockKind kind, long sinceMillis, ClusterLocks.@Nullable AdvisoryWait advisory) {}

  RunningStatement(
      StatementLog log,
      PhysicalClock clock,
      Identity identity,
      String sql,
      QueryTags tags,
      @Nullable Stopwatch stopwatch) {
    this.log = log;
    this.clock = clock;
    this.identity = identity;
    this.sql = sql;
    this.tags = tags;
    this.stopwatch = stopwatch;
    this.beganNanos = clock.monotonicNanos();
    this.sinceNanos = beganNanos;
    if (stopwatch != null) {
      stopwatch.start(beganNanos);
    }
    OF_THREAD.set(this);
  }

  /// Attributes the time of `work` to a phase of the calling thread's statement, if it has one.
  public static <T> T during(Phase phase, Supplier<T> work) {
    return during(phase, null, work);
  }

  /// Like {@link #during(Phase, Supplier)}, but the time that `waits` measures counts as lock time.
  public static <T> T during(Phase phase, @Nullable LockWaitMeter waits, Supplier<T> work) {
    RunningStatement statement = phase == Phase.ROUTER ? null : OF_THREAD.get();
    if (statement == null) {
      return work.get();
    }
    statement.enter(phase, waits);
    try {
      return work.get();
    } finally {
      statement.enter(Phase.ROUTER, null);
    }
  }

  /// Takes the calling thread's statement out of the log, the latency metric and its tenant's time,
  /// because it lasts for as long as its client wants.
  public static void markStream() {
    RunningStatement statement = OF_THREAD.get();
    if (statement != null) {
      statement.log.forget(statement);
      statement.stopCharging(statement.clock.monotonicNanos());
    }
  }

  /// Returns a timer for a lock wait of the calling thread's statement, if it has one.
  public static WaitTimer waitTimer(LockKind kind) {
    RunningStatement statement = OF_THREAD.get();
    return statement == null ? WaitTimer.NONE : statement.new Timer(kind);
  }

  private final class Timer implements WaitTimer {
    private final LockKind kind;
    private boolean started;

    Timer(LockKind kind) {
      this.kind = kind;
    }

    @Override
    public void waiting() {
      if (!started) {
        started = true;
        startTimer(kind);
      }
    }

    @Override
    public void waiting(ClusterLocks.AdvisoryWait wait) {
      waiting();
      show(wait);
    }

    @Override
    public void close() {
      if (started) {
        started = false;
        stopTimer();
      }
    }
  }

  private synchronized void startTimer(LockKind kind) {
    if (timers++ == 0) {
      enter(phase, null);
      timed = new Wait(kind, clock.millis(), null);
      timedSinceNanos = sinceNanos;
    }
  }

  private synchronized void show(ClusterLocks.AdvisoryWait wait) {
    timed = new Wait(LockKind.ADVISORY, Objects.requireNonNull(timed).sinceMillis(), wait);
  }

  private synchronized void stopTimer() {
    if (--timers == 0) {
      enter(phase, null);
      lockWaitEnded(
          Objects.requireNonNull(timed).kind(), timedSinceNanos, sinceNanos - timedSinceNanos);
      timed = null;
    }
  }

  private synchronized void enter(Phase next, @Nullable LockWaitMeter waits) {
    long now = clock.monotonicNanos();
    long waited = accumulate(nanos, now);
    if (waited > 0 && timed == null && shardLockWaits != null) {
      lockWaitEnded(shardLockWaits.kind(), sinceNanos, waited);
    }
    sinceNanos = now;
    phase = next;
    shardLockWaits = waits;
  }

  /// Adds the time of the current phase to `totals`, and returns how much of it was lock time.
  @GuardedBy("this")
  private long accumulate(Map<Phase, Long> totals, long now) {
    long elapsed = now - sinceNanos;
    long reported = shardLockWaits == null ? 0 : Math.min(elapsed, shardLockWaits.nanos(now));
    long waited = timed == null ? reported : elapsed;
    totals.merge(phase, elapsed - waited, Long::sum);
    if (waited > 0) {
      totals.merge(Phase.LOCK, waited, Long::sum);
    }
    return waited;
  }

  /// Called at the end of every lock wait, on the session's thread.
  private void lockWaitEnded(LockKind kind, long startNanos, long waitedNanos) {
    TraceSpan span = CurrentSpan.get();
    if (span.sampled()) {
      var _ =
          span.past(
              "lock wait " + kind.name().toLowerCase(Locale.ROOT),
              clock.monotonicNanos() - startNanos,
              waitedNanos);
    }
  }

  /// Returns the lock wait in progress; null if there is none.
  synchronized @Nullable Wait lockWait() {
    return timed == null && shardLockWaits != null && shardLockWaits.isWaiting()
        ? new Wait(shardLockWaits.kind(), 0, null)
        : timed;
  }

  synchronized Phase phase() {
    return lockWait() == null ? phase : Phase.LOCK;
  }

  /// Marks the statement as only being prepared, so that it is not counted as executed.
  void markPrepareOnly() {
    executes = false;
  }

  boolean executes() {
    return executes;
  }

  long beganNanos() {
    return beganNanos;
  }

  StatementReport report() {
    String text = Redaction.of(sql);
    SortedMap<String, String> read = tags.read();
    String application =
        QueryTags.printable(identity.connection().application(), OpenSession.NAME_CHARS_MAX);
    synchronized (this) {
      Map<Phase, Long> totals = new EnumMap<>(nanos);
      var _ = accumulate(totals, clock.monotonicNanos());
      return new StatementReport(
          identity.processId(),
          identity.user(),
          identity.database(),
          application,
          text,
          read,
          phase(),
          totals);
    }
  }

  private void stopCharging(long nowNanos) {
    if (stopwatch != null) {
      stopwatch.stop(nowNanos);
    }
  }

  @Override
  public void close() {
    OF_THREAD.remove();
    CpuYield.afterStatement();
    long now = clock.monotonicNanos();
    stopCharging(now);
    log.ended(this, now - beganNanos);
  }
}
