package io.halcyon.chaos.nemesis;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.Endpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Moves the workloads' tables from colocated to spread and back, one after another. Each table
/// ends where it began, so mixed tables stay mixed.
///
/// For one fault; driven by one thread.
final class TableMoves {
  /// The flags with which routers soon spread every table that has a row and may spread. The long
  /// pause lets the workloads' transactions end on a busy machine.
  static final List<String> EAGER_POLICY =
      List.of(
          "--router.sql.spread.table-bytes=1",
          "--router.sql.spread.interval=200ms",
          "--router.sql.spread.pause-max=20s");

  private static final Duration POLL = Duration.ofMillis(250);
  private static final int HELD_BACK_MAX = 3;

  /// The classes of SQLSTATEs that no fault explains.
  private static final Set<String> REFUSALS = Set.of("0A", "22", "23", "42", "XX");

  private static final String COLOCATED = "colocated";
  private static final String SPREAD = "spread";

  /// Without partitions, which a workload moves between tablespaces meanwhile.
  private static final String TABLES =
      """
      SELECT oid::regclass::text FROM pg_class
      WHERE relkind = 'r' AND NOT relispartition AND relpersistence <> 't'
        AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
      ORDER BY md5(oid::regclass::text || $1::text)\
      """;

  private static final String PLACEMENT =
      "SELECT placement FROM halcyon_table_placement WHERE relid = $1::text::regclass";

  private static final String LAST_MOVE_JOB =
      "SELECT coalesce(max(job_id), 0) FROM halcyon_jobs WHERE statement LIKE 'SPREAD %.' || $1::text";

  private final SqlClient sql;
  private final Fault.Spread fault;
  private final BooleanSupplier healed;
  private final Duration timeout;

  private TableMoves(SqlClient sql, Fault.Spread fault, BooleanSupplier healed, Duration timeout) {
    this.sql = sql;
    this.fault = fault;
    this.healed = healed;
    this.timeout = timeout;
  }

  /// Moves tables that have rows until the accompanying fault is healed, and at least one.
  ///
  /// @param timeout how long a move may take after that
  /// @return a description of the moves
  /// @throws IllegalStateException if a move is refused, or does not finish
  static String run(
      List<String> routers, Fault.Spread fault, BooleanSupplier healed, Duration timeout) {
    try (HalcyonClient client = HalcyonClient.builder().routers(Endpoints.plain(routers)).build()) {
      SqlClient sql =
          client.sql().withoutDeadline().with(SqlOptions.DEFAULT.withStatementTimeout(timeout));
      return new TableMoves(sql, fault, healed, timeout).moveUntilHealed();
    }
  }

  private String moveUntilHealed() {
    List<String> tables = insist("listing the tables", () -> Optional.of(tablesWithRows()));
    if (tables.isEmpty()) {
      return "no table has rows to move";
    }
    List<String> moved = new ArrayList<>();
    List<String> heldBack = new ArrayList<>();
    while (moved.isEmpty() || !healed.getAsBoolean()) {
      if (moved.isEmpty() && heldBack.size() >= HELD_BACK_MAX && healed.getAsBoolean()) {
        throw new IllegalStateException("no table spread by itself; held back: " + heldBack);
      }
      String table = tables.get((moved.size() + heldBack.size()) % tables.size());
      (moveAndReturn(table) ? moved : heldBack).add(table);
    }
    return "moved both ways: "
        + String.join(", ", moved)
        + (heldBack.isEmpty() ? "" : "; held back: " + String.join(", ", heldBack));
  }

  private List<String> tablesWithRows() {
    return sql.query(TABLES, Integer.toString(fault.choice())).stream()
        .map(row -> Objects.requireNonNull(row.getString(0)))
        .filter(table -> !sql.query("SELECT FROM " + table + " LIMIT 1").isEmpty())
        .toList();
  }

  /// Returns false if the policy did not finish its move.
  private boolean moveAndReturn(String table) {
    String first = insist("reading " + table, () -> Optional.of(placement(table)));
    if (first.equals(SPREAD)) {
      move(table, COLOCATED);
    }
    boolean spread = true;
    if (fault.automatic()) {
      spread = spreadsByItself(table);
    } else {
      move(table, SPREAD);
    }
    move(table, first);
    return spread;
  }

  /// The policy must start a job. The job may never commit, because it yields to the workloads'
  /// long transactions and DDL.
  private boolean spreadsByItself(String table) {
    long before = insist("listing the jobs", () -> Optional.of(lastMoveJob(table)));
    alter(table, "auto");
    var _ =
        insist(
            "the policy's decision on " + table,
            () -> Optional.of(lastMoveJob(table)).filter(job -> job > before));
    long since = SystemClock.INSTANCE.monotonicNanos();
    while (!insist("reading " + table, () -> Optional.of(placement(table))).equals(SPREAD)) {
      if (!healed.getAsBoolean()) {
        since = SystemClock.INSTANCE.monotonicNanos();
      } else if (SystemClock.INSTANCE.monotonicNanos() - since > timeout.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }

  private long lastMoveJob(String table) {
    return sql.query(LAST_MOVE_JOB, table).getFirst().getLong(0);
  }

  private void move(String table, String to) {
    alter(table, to);
    String reached = insist("reading " + table, () -> Optional.of(placement(table)));
    if (!reached.equals(to)) {
      throw new IllegalStateException(
          "%s was altered to %s, and is %s".formatted(table, to, reached));
    }
  }

  private void alter(String table, String placement) {
    String statement = "ALTER TABLE %s SET (placement = %s)".formatted(table, placement);
    insist(statement, () -> Optional.of(sql.update(statement)));
  }

  private String placement(String table) {
    return Objects.requireNonNull(sql.query(PLACEMENT, table).getFirst().getString(0));
  }

  /// Repeats a step until it has a result. Its time runs only once the fault is healed.
  private <T> T insist(String what, Supplier<Optional<T>> step) {
    long since = SystemClock.INSTANCE.monotonicNanos();
    String lastFailure = "none";
    while (SystemClock.INSTANCE.monotonicNanos() - since < timeout.toNanos()) {
      boolean disturbed = !healed.getAsBoolean();
      try {
        Optional<T> result = step.get();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (SqlException e) {
        if (REFUSALS.contains(e.sqlState().substring(0, 2))) {
          throw new IllegalStateException(what + " was refused: " + e.getMessage(), e);
        }
        lastFailure = String.valueOf(e.getMessage());
      } catch (HalcyonException e) {
        lastFailure = String.valueOf(e.getMessage());
      }
      if (disturbed) {
        since = SystemClock.INSTANCE.monotonicNanos();
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    throw new IllegalStateException(
        "%s took more than %d s; last failure: %s"
            .formatted(what, timeout.toSeconds(), lastFailure));
  }
}
