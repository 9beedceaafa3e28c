package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.session.Identity;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The time of one statement, by phase. A session does all of a statement on its own thread, so
/// whoever makes that thread wait finds the statement by it, and SQL need not hand it down.
///
/// Begun and closed by the session's thread; any thread may ask for a report.
public final class RunningStatement implements AutoCloseable {
  private static final ThreadLocal<@Nullable RunningStatement> OF_THREAD = new ThreadLocal<>();

  private final StatementLog log;
  private final PhysicalClock clock;
  private final Identity who;
  private final String sql;
  private final long beganNanos;

  @GuardedBy("this")
  private final Map<Phase, Long> nanos = new EnumMap<>(Phase.class);

  @GuardedBy("this")
  private Phase phase = Phase.ROUTER;

  @GuardedBy("this")
  private long sinceNanos;

  RunningStatement(StatementLog log, PhysicalClock clock, Identity who, String sql) {
    this.log = log;
    this.clock = clock;
    this.who = who;
    this.sql = sql;
    this.beganNanos = clock.monotonicNanos();
    this.sinceNanos = beganNanos;
    OF_THREAD.set(this);
  }

  /// Counts the time of `work` for a phase of the calling thread's statement, if it runs one.
  public static <T> T during(Phase phase, Supplier<T> work) {
    RunningStatement statement = phase == Phase.ROUTER ? null : OF_THREAD.get();
    if (statement == null) {
      return work.get();
    }
    statement.enter(phase);
    try {
      return work.get();
    } finally {
      statement.enter(Phase.ROUTER);
    }
  }

  private synchronized void enter(Phase next) {
    long now = clock.monotonicNanos();
    nanos.merge(phase, now - sinceNanos, Long::sum);
    sinceNanos = now;
    phase = next;
  }

  synchronized Phase phase() {
    return phase;
  }

  long beganNanos() {
    return beganNanos;
  }

  StatementReport report() {
    String text = Redaction.of(sql);
    synchronized (this) {
      enter(phase);
      return new StatementReport(who.processId(), who.user(), text, phase, nanos);
    }
  }

  @Override
  public void close() {
    OF_THREAD.remove();
    log.ended(this, clock.monotonicNanos() - beganNanos);
  }
}
