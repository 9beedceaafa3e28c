package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Tracks the serialization failures of a statement or a replayed transaction, and escalates its
/// retries to metadata locks (docs/internals/two-phase-commit.md#contention).
///
/// Row locks do not help an attempt that has scanned a table, or has read rows that it does not
/// write: writers can abort it for as long as there are any. The retry therefore takes the table's
/// writers' lock. That delays all other writers, so it happens only after the failed attempts have
/// cost more.
///
/// Owned by the session's thread.
public final class RetryEscalation {
  /// Escalate after this many conflicts on scanned tables, if the failed attempts took at least the
  /// time below.
  private static final int SCAN_CONFLICTS_MIN = 2;

  private static final Duration WASTED_TIME_MIN = Duration.ofSeconds(1);

  /// Escalate after this many conflicts of any kind, however short the attempts were.
  private static final int CONFLICTS_MAX = 7;

  /// The locks are released if an attempt takes this much longer than expected.
  private static final Duration RUN_MAX = Duration.ofSeconds(5);

  /// After an escalation has timed out, the next one waits this many times as long.
  private static final int PAUSE_FACTOR = 4;

  private final PhysicalClock clock;
  private final Set<Integer> tables = new LinkedHashSet<>();
  private boolean lostToContention;

  private int conflicts;
  private int scanConflicts;
  private Duration wastedTime = Duration.ZERO;
  // The longest attempt, not the last one: a later attempt may fail early.
  private Duration longestAttempt = Duration.ZERO;
  // The time that retries must spend before the next escalation, from `pausedNanos`.
  private Duration pause = Duration.ZERO;
  private long pausedNanos;
  private long begunNanos;

  public RetryEscalation(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Records that an attempt has ended, and another follows.
  public void onRestart() {
    lostToContention = false;
  }

  /// Records the start of a transaction, and resets the state unless it is a retry.
  public void onBegin(boolean isRetry) {
    if (!isRetry) {
      tables.clear();
      conflicts = 0;
      scanConflicts = 0;
      wastedTime = Duration.ZERO;
      longestAttempt = Duration.ZERO;
      pause = Duration.ZERO;
    }
    lostToContention = false;

    begunNanos = clock.monotonicNanos();
  }

  /// See {@link io.halcyon.sql.statement.RetryControl#hasLostToContention}.
  public boolean hasLostToContention() {
    return lostToContention;
  }

  /// Records a failure of the current transaction, and returns its error, with a hint if a scan
  /// caused it.
  ///
  /// @param timed false if the attempt has waited for its client, so that its duration says nothing
  ///   about the next one's
  public SqlError recordFailure(
      SqlError error, HalcyonException exception, EngineTransaction transaction, boolean timed) {
    TxnConflict conflict =
        switch (exception.failure()) {
          case Failure.MustRestart(TxnConflict met) -> met;
          case Failure.Conflicted(TxnConflict met) -> met;
          default -> null;
        };
    if (conflict == null || !isContention(conflict.cause())) {
      return error;
    }
    lostToContention = true;
    TableDescriptor table = transaction.schemaBound().usedTableOf(conflict.key());
    if (table == null) {
      return error;
    }
    boolean scanned = transaction.schemaBound().hasScanned(conflict.key());
    Duration attempt = timed ? since(begunNanos) : Duration.ZERO;
    tables.add(table.id());
    conflicts++;
    scanConflicts += scanned ? 1 : 0;
    wastedTime = wastedTime.plus(attempt);
    longestAttempt = attempt.compareTo(longestAttempt) > 0 ? attempt : longestAttempt;
    if (!scanned || conflict.cause() != TxnConflict.Cause.READ_CHANGED) {
      return error;
    }
    return error.withHint(
        """
        The transaction might succeed if retried. It has searched table "%s" while others wrote \
        to it. An index may narrow the search; under REPEATABLE READ queries do not lose to writers.\
        """
            .formatted(table.name()));
  }

  private static boolean isContention(TxnConflict.Cause cause) {
    return switch (cause) {
      case READ_CHANGED, WRITE_CHANGED, DEADLOCK, PUSHED -> true;
      case LOCK_NOT_AVAILABLE, LOCK_TIMEOUT, ABORTED_BY_OTHER, TOO_LATE -> false;
    };
  }

  /// Returns whether the next attempt may lock tables. It must then hold no row locks, because the
  /// writers that it waits for may be waiting for those.
  public boolean isDue() {
    boolean costly =
        scanConflicts >= SCAN_CONFLICTS_MIN && wastedTime.compareTo(WASTED_TIME_MIN) >= 0;
    return (costly || conflicts >= CONFLICTS_MAX)
        && (pause.isZero() || since(pausedNanos).compareTo(pause) >= 0);
  }

  /// Before a statement of a retry, unless the attempt has taken locks, blocks the writers of the
  /// contended tables if escalation is due.
  public void escalateIfDue(EngineTransaction transaction, SessionContext context) {
    if (!isDue() || transaction.mayHoldLocks()) {
      return;
    }

    PrivilegeChecker user = PrivilegeChecker.of(transaction.snapshot(), context);
    // Only a user who could run LOCK TABLE may block a table's writers.
    List<Integer> lockable =
        tables.stream()
            .filter(table -> transaction.snapshot().find(table) != null)
            .filter(table ->
                user.hasPrivilege(Privilege.UPDATE, table)
                    || user.hasPrivilege(Privilege.DELETE, table))
            .toList();
    if (lockable.isEmpty()) {
      return;
    }
    long startNanos = clock.monotonicNanos();
    if (!transaction.ddlLocks().tryLockForRetry(lockable, longestAttempt.plus(RUN_MAX))) {
      pause = since(startNanos).multipliedBy(PAUSE_FACTOR);
      pausedNanos = clock.monotonicNanos();
    }
    begunNanos = clock.monotonicNanos();
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(clock.monotonicNanos() - nanos);
  }
}
