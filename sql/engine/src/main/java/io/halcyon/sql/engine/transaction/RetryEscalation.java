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

/// Tracks the serialization failures of an autocommit statement, and escalates its retries to a
/// metadata lock (docs/internals/two-phase-commit.md#contention).
///
/// Row locks do not help a statement that has scanned a table: any write to the table can abort it,
/// for as long as there are writers. The retry therefore locks the table exclusively. That delays
/// all other users, so it happens only after the failed attempts have cost more.
///
/// Owned by the session's thread.
public final class RetryEscalation {
  /// Escalate after this many conflicts on scanned tables, if the failed attempts took at least the
  /// time below.
  private static final int CONFLICTS_MIN = 2;

  private static final Duration WASTED_TIME_MIN = Duration.ofSeconds(1);

  /// Escalate after this many conflicts however short the attempts were, because few retries
  /// remain.
  private static final int CONFLICTS_MAX = 7;

  /// Do not block other transactions for a statement that takes longer than this.
  private static final Duration RUN_MAX = Duration.ofSeconds(5);

  /// A higher limit applies if the statement modifies this many rows, because its row locks would
  /// block the others too.
  private static final int MANY_ROWS = 10_000;

  private static final Duration RUN_MAX_OF_MANY_ROWS = Duration.ofMinutes(1);

  private final PhysicalClock clock;
  private final Set<Integer> tables = new LinkedHashSet<>();
  private boolean isRetry;
  private int conflicts;
  private boolean manyRows;
  private Duration wastedTime = Duration.ZERO;
  // The longest attempt, not the last one: a later attempt may fail early.
  private Duration longestAttempt = Duration.ZERO;
  private long begunNanos;

  public RetryEscalation(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Marks the next transaction as a retry.
  public void markRetry() {
    isRetry = true;
  }

  /// Returns whether the current transaction is a retry.
  public boolean isRetry() {
    return isRetry;
  }

  /// Records the start of a transaction, and resets the state unless it is a retry.
  public void onBegin() {
    if (!isRetry) {
      tables.clear();
      conflicts = 0;
      manyRows = false;
      wastedTime = Duration.ZERO;
      longestAttempt = Duration.ZERO;
    }
    begunNanos = clock.monotonicNanos();
  }

  public void onEnd() {
    isRetry = false;
  }

  /// Records a failure of the current transaction, and returns its error, with a hint if a scan
  /// caused it.
  public SqlError recordFailure(
      SqlError error, HalcyonException exception, EngineTransaction transaction) {
    TxnConflict conflict =
        switch (exception.failure()) {
          case Failure.MustRestart(TxnConflict met) -> met;
          case Failure.Conflicted(TxnConflict met) -> met;
          default -> null;
        };
    TableDescriptor table = conflict == null ? null : transaction.scannedTableOf(conflict.key());
    if (conflict == null || table == null) {
      return error;
    }
    Duration attempt = Duration.ofNanos(clock.monotonicNanos() - begunNanos);
    tables.add(table.id());
    conflicts++;
    manyRows |=
        transaction.tableModifier().modifiedRowCounts().getOrDefault(table.id(), 0L) >= MANY_ROWS;
    wastedTime = wastedTime.plus(attempt);
    longestAttempt = attempt.compareTo(longestAttempt) > 0 ? attempt : longestAttempt;
    if (conflict.cause() != TxnConflict.Cause.READ_CHANGED) {
      return error;
    }
    return error.withHint(
        """
        The transaction might succeed if retried. It has searched table "%s" while others wrote \
        to it. An index may narrow the search; under REPEATABLE READ queries do not lose to writers.\
        """
            .formatted(table.name()));
  }

  /// At the start of a statement, locks the contended tables exclusively if escalation is due.
  public void escalateIfDue(EngineTransaction transaction, SessionContext context) {
    boolean due =
        conflicts >= CONFLICTS_MAX
            || (conflicts >= CONFLICTS_MIN && wastedTime.compareTo(WASTED_TIME_MIN) >= 0);
    if (!isRetry
        || !due
        || longestAttempt.compareTo(manyRows ? RUN_MAX_OF_MANY_ROWS : RUN_MAX) > 0) {
      return;
    }
    // As with PostgreSQL's LOCK TABLE, a user who may only read cannot block others.
    PrivilegeChecker user = PrivilegeChecker.of(transaction.snapshot(), context);
    List<Integer> lockable =
        tables.stream()
            .filter(table ->
                user.hasPrivilege(Privilege.UPDATE, table)
                    || user.hasPrivilege(Privilege.DELETE, table))
            .toList();
    if (!lockable.isEmpty()) {
      transaction.lockTablesForRetry(lockable, longestAttempt.plus(RUN_MAX));
      begunNanos = clock.monotonicNanos();
    }
  }
}
