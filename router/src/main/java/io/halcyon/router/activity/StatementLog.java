package io.halcyon.router.activity;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.monitor.TenantUsage.Stopwatch;
import io.halcyon.sql.session.Identity;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the statements running on this router, at most one per session, and records and logs the
/// slow ones. Thread-safe.
public final class StatementLog {
  private static final Logger log = LoggerFactory.getLogger(StatementLog.class);
  private static final int REPORTED_MAX = 50;

  private final PhysicalClock clock;
  private final long configuredNanos;
  private volatile long slowNanos;
  private final LongConsumer timed;
  private final Set<RunningStatement> running = ConcurrentHashMap.newKeySet();
  private final RecentEvents<StatementReport> slow;

  /// @param slowAfter the slow-statement threshold; zero disables it
  /// @param timed receives the duration of every statement, in nanoseconds
  public StatementLog(PhysicalClock clock, Duration slowAfter, LongConsumer timed) {
    this.clock = clock;
    this.configuredNanos = slowAfter.isZero() ? Long.MAX_VALUE : slowAfter.toNanos();
    this.slowNanos = configuredNanos;
    this.timed = timed;
    this.slow = new RecentEvents<>(clock);
  }

  /// Overrides the threshold: 0 logs all statements, -1 none, and null restores the configured one.
  public void slowMillis(@Nullable Long millis) {
    if (millis == null) {
      slowNanos = configuredNanos;
    } else {
      slowNanos = millis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
    }
  }

  /// Returns the threshold in effect; -1 if there is none.
  public long slowMillis() {
    long nanos = slowNanos;
    return nanos == Long.MAX_VALUE ? -1 : TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /// Registers a statement that the calling thread runs, until the result is closed.
  ///
  /// @param stopwatch measures the time of the session's tenant; null if it is not counted
  RunningStatement begin(
      Identity identity, String sql, QueryTags tags, @Nullable Stopwatch stopwatch) {
    RunningStatement statement = new RunningStatement(this, clock, identity, sql, tags, stopwatch);
    running.add(statement);
    return statement;
  }

  void forget(RunningStatement statement) {
    running.remove(statement);
  }

  void ended(RunningStatement statement, long nanos) {
    if (!running.remove(statement)) {
      return;
    }
    if (statement.executes()) {
      timed.accept(nanos);
    }
    if (nanos >= slowNanos) {
      StatementReport report = statement.report();
      slow.add(report);
      Map<String, Long> millis = new LinkedHashMap<>();
      report
          .nanos()
          .forEach(
              (phase, spent) -> millis.put(phase.label(), TimeUnit.NANOSECONDS.toMillis(spent)));
      log.atInfo()
          .addKeyValue("session", report.session())
          .addKeyValue("user", report.user())
          .addKeyValue("millis", millis)
          .addKeyValue("sql", report.text())
          .addKeyValue("database", report.database())
          .addKeyValue("application", report.application())
          .addKeyValue("tags", QueryTags.format(report.tags()))
          .log("slow statement");
    }
  }

  /// Returns the longest-running statements, the oldest first.
  public List<StatementReport> running() {
    return running.stream()
        .sorted(Comparator.comparingLong(RunningStatement::beganNanos))
        .limit(REPORTED_MAX)
        .map(RunningStatement::report)
        .toList();
  }

  public RecentEvents<StatementReport> slow() {
    return slow;
  }
}
