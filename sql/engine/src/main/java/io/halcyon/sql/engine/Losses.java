package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.privilege.Authority;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What a statement has lost that is a transaction by itself, and what it does about that when it
/// is run again (docs/internals/two-phase-commit.md#contention).
///
/// Locks of rows do not help one that has scanned a table: any write to it may make it lose, for as
/// long as there are writers. It is given precedence at the table's gate. That costs everybody
/// something, so only once its losses have cost more.
///
/// Owned by the session's thread.
final class Losses {
  /// Precedence is given after so many losses to scanned tables, if they have taken so long.
  private static final int LOSSES_MIN = 2;

  private static final Duration LOST_MIN = Duration.ofSeconds(1);

  /// And after so many, however short they were: there are few tries left.
  private static final int LOSSES_MAX = 7;

  /// Others are not kept waiting for a statement that takes longer.
  private static final Duration RUN_MAX = Duration.ofSeconds(5);

  /// Unless it changes so many of the table's rows: locks of these would keep them waiting, too.
  private static final int MANY_ROWS = 10_000;

  private static final Duration RUN_MAX_OF_MANY_ROWS = Duration.ofMinutes(1);

  private final PhysicalClock clock;
  private final Set<Integer> tables = new LinkedHashSet<>();
  private boolean again;
  private int count;
  private boolean manyRows;
  private Duration lost = Duration.ZERO;
  // Not the last: a later attempt may lose early.
  private Duration longest = Duration.ZERO;
  private long begunNanos;

  Losses(PhysicalClock clock) {
    this.clock = clock;
  }

  /// The next transaction does again what has lost.
  void runsAgain() {
    again = true;
  }

  /// Returns whether the transaction under way does again what has lost.
  boolean again() {
    return again;
  }

  /// A transaction begins.
  void begins() {
    if (!again) {
      tables.clear();
      count = 0;
      manyRows = false;
      lost = Duration.ZERO;
      longest = Duration.ZERO;
    }
    begunNanos = clock.monotonicNanos();
  }

  void ended() {
    again = false;
  }

  /// Takes note of how the transaction under way has failed, and returns its error with advice.
  SqlError explained(SqlError error, HalcyonException exception, EngineTransaction now) {
    TxnConflict conflict =
        switch (exception.failure()) {
          case Failure.MustRestart(TxnConflict met) -> met;
          case Failure.Conflicted(TxnConflict met) -> met;
          default -> null;
        };
    TableDescriptor table = conflict == null ? null : now.scanned(conflict.key());
    if (conflict == null || table == null) {
      return error;
    }
    Duration attempt = Duration.ofNanos(clock.monotonicNanos() - begunNanos);
    tables.add(table.id());
    count++;
    manyRows |= now.changes().counts().getOrDefault(table.id(), 0L) >= MANY_ROWS;
    lost = lost.plus(attempt);
    longest = attempt.compareTo(longest) > 0 ? attempt : longest;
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

  /// Has the users of tables wait for a transaction whose statement begins, if that is due.
  void takePrecedence(EngineTransaction now, SessionContext context) {
    boolean due = count >= LOSSES_MAX || (count >= LOSSES_MIN && lost.compareTo(LOST_MIN) >= 0);
    if (!again || !due || longest.compareTo(manyRows ? RUN_MAX_OF_MANY_ROWS : RUN_MAX) > 0) {
      return;
    }
    // As for PostgreSQL's LOCK TABLE: who may only read keeps nobody waiting.
    Authority user = Authority.of(now.snapshot(), context);
    List<Integer> own =
        tables.stream()
            .filter(table -> user.may(Privilege.UPDATE, table) || user.may(Privilege.DELETE, table))
            .toList();
    if (!own.isEmpty()) {
      now.precede(own, longest.plus(RUN_MAX));
      begunNanos = clock.monotonicNanos();
    }
  }
}
