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
import io.halcyon.sql.retry.Contention;
import io.halcyon.sql.retry.Restart;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Records at which tables the attempts of a transaction have lost to other transactions, and
/// blocks the writers of those tables for a later attempt
/// (docs/internals/two-phase-commit.md#contention). Owned by the session's thread.
public final class ContendedTables {
  /// The locks are released if an attempt takes this much longer than expected.
  private static final Duration RUN_MAX = Duration.ofSeconds(5);

  /// After an escalation has timed out, the next one waits this many times as long.
  private static final int PAUSE_FACTOR = 4;

  private final PhysicalClock clock;
  private final Set<Integer> tables = new LinkedHashSet<>();
  private boolean lostToContention;
  private boolean blocksWriters;

  private int conflicts;
  private int scanConflicts;
  private Duration wastedTime = Duration.ZERO;
  // The longest attempt, not the last one: a later attempt may fail early.
  private Duration longestAttempt = Duration.ZERO;
  // The time that retries must spend before the next escalation, from `pausedNanos`.
  private Duration pause = Duration.ZERO;
  private long pausedNanos;
  private long begunNanos;

  public ContendedTables(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Records that an attempt has ended, and another follows.
  public void onRestart(Restart restart) {
    blocksWriters = restart.locks() == Restart.Locks.WRITERS;
    lostToContention = false;
  }

  /// Records the start of a transaction, and resets the state unless it is a retry.
  public void onBegin(boolean isRetry) {
    if (!isRetry) {
      blocksWriters = false;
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

  /// @param waitsForClient whether the next attempt may do so
  public Contention contention(boolean waitsForClient) {
    boolean paused = !pause.isZero() && since(pausedNanos).compareTo(pause) < 0;
    return new Contention(
        lostToContention, conflicts, scanConflicts, wastedTime, !waitsForClient && !paused);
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

  /// Before a statement, blocks the writers of the contended tables if the restart has asked for
  /// that, and the attempt has no locks yet.
  public void blockWritersIfDue(EngineTransaction transaction, SessionContext context) {
    if (!blocksWriters || transaction.mayHoldLocks()) {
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
      blocksWriters = false;
      pause = since(startNanos).multipliedBy(PAUSE_FACTOR);
      pausedNanos = clock.monotonicNanos();
    }
    begunNanos = clock.monotonicNanos();
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(clock.monotonicNanos() - nanos);
  }
}
