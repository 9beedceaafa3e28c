package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.role.Authority;
import io.halcyon.sql.session.SessionContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a statement has lost that is a transaction by itself, and what it does about that when it
/// is run again (docs/adr/0056).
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

  private final PhysicalClock clock;
  private final Set<Integer> tables = new LinkedHashSet<>();
  private @Nullable Scans scans;
  private boolean again;
  private int count;
  private long lostNanos;
  private long begunNanos;
  private long lastNanos;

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
  void begins(Scans ofIt) {
    if (!again) {
      tables.clear();
      count = 0;
      lostNanos = 0;
    }
    scans = ofIt;
    begunNanos = clock.monotonicNanos();
  }

  void ended() {
    again = false;
  }

  /// Takes note of how the last transaction has failed, and returns that as an error of SQL.
  SqlError explained(HalcyonException exception) {
    SqlError error = Failed.of(exception);
    TxnConflict conflict =
        switch (exception.failure()) {
          case Failure.MustRestart(TxnConflict lost) -> lost;
          case Failure.Conflicted(TxnConflict lost) -> lost;
          default -> null;
        };
    if (scans == null || conflict == null || conflict.cause() != TxnConflict.Cause.READ_CHANGED) {
      return error;
    }
    return scans.tableOf(conflict.key()).map(table -> lostTo(table, error)).orElse(error);
  }

  private SqlError lostTo(TableDescriptor table, SqlError error) {
    tables.add(table.id());
    count++;
    lastNanos = clock.monotonicNanos() - begunNanos;
    lostNanos += lastNanos;
    return error.withHint(
        """
        The transaction might succeed if retried. It has searched table "%s" while others wrote \
        to it. An index may narrow the search; under REPEATABLE READ queries do not lose to writers.\
        """
            .formatted(table.name()));
  }

  /// Has the users of tables wait for a transaction whose statement begins, if that is due.
  void takePrecedence(EngineTransaction now, SessionContext context) {
    boolean due = count >= LOSSES_MAX || (count >= LOSSES_MIN && lostNanos >= LOST_MIN.toNanos());
    if (!again || !due || lastNanos > RUN_MAX.toNanos()) {
      return;
    }
    // As for PostgreSQL's LOCK TABLE: who may only read keeps nobody waiting.
    Authority user = Authority.of(now.snapshot(), context);
    List<Integer> own =
        tables.stream()
            .filter(table -> user.may(Privilege.UPDATE, table) || user.may(Privilege.DELETE, table))
            .toList();
    if (!own.isEmpty()) {
      now.precede(own, RUN_MAX);
      begunNanos = clock.monotonicNanos();
    }
  }
}
