package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.core.failure.SqlState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Counts the lock-holding transactions that planned leader changes abort, and the locks they lose.
final class PlannedChanges {
  private static final int HOLDERS = 12;
  private static final List<String> ISOLATION =
      List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

  private interface Change {
    void run() throws InterruptedException;
  }

  private final Cluster cluster;
  private final Report report;

  PlannedChanges(Cluster cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  void run() throws SQLException, InterruptedException {
    measure("leader transfer", this::transferAll);
    measure("drain", this::drainAll);
    measure("rolling restart", this::restartAll);
  }

  private void measure(String name, Change change) throws SQLException, InterruptedException {
    cluster.balance();
    String table = "held_in_" + name.replace(' ', '_');
    List<Sql> holders = new ArrayList<>();
    try (Sql rival = cluster.sql()) {
      rival.execute("CREATE TABLE " + table + " (id int PRIMARY KEY, n int) DISTRIBUTE BY (id)");
      rival.change(
          "INSERT INTO %s SELECT g, 0 FROM generate_series(0, %d) g".formatted(table, HOLDERS - 1),
          HOLDERS);
      for (int id = 0; id < HOLDERS; id++) {
        holders.add(cluster.sql());
        holders.getLast().execute("BEGIN ISOLATION LEVEL " + ISOLATION.get(id % ISOLATION.size()));
        holders.getLast().execute(lock(table, id));
      }
      change.run();
      int lost = 0;
      List<String> aborts = new ArrayList<>();
      for (int id = 0; id < HOLDERS; id++) {
        lost += isLocked(rival, table, id) ? 0 : 1;
        commit(holders.get(id), table, id).ifPresent(aborts::add);
      }
      rival.expect("SELECT sum(n) FROM " + table, List.of((long) HOLDERS - aborts.size()));
      report.figure(
          name + ": lock holders aborted",
          aborts.size(),
          "of " + HOLDERS,
          Report.Target.atMost(0),
          aborts.isEmpty() ? "" : aborts.getFirst());
      report.figure(name + ": row locks lost", lost, "of " + HOLDERS, Report.Target.atMost(0), "");
    } finally {
      for (Sql holder : holders) {
        holder.close();
      }
    }
  }

  private static String lock(String table, int id) {
    return "SELECT n FROM %s WHERE id = %d FOR UPDATE".formatted(table, id);
  }

  private static boolean isLocked(Sql rival, String table, int id) throws SQLException {
    rival.execute("BEGIN");
    try {
      rival.execute(lock(table, id) + " NOWAIT");
      return false;
    } catch (SQLException e) {
      if (!SqlState.LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
        throw e;
      }
      return true;
    } finally {
      rival.execute("ROLLBACK");
    }
  }

  /// Returns the error, if the transaction was aborted.
  private static Optional<String> commit(Sql holder, String table, int id) {
    try {
      holder.change("UPDATE %s SET n = n + 1 WHERE id = %d".formatted(table, id), 1);
      holder.execute("COMMIT");
      return Optional.empty();
    } catch (SQLException e) {
      return Optional.of(e.getSQLState() + " " + e.getMessage());
    }
  }

  /// Moves each leader away by command, and waits for balancing to move it back.
  private void transferAll() throws InterruptedException {
    for (Topology.Shard shard : cluster.admin().topology().dataShards()) {
      cluster.moveLeader(shard.id(), shard.replicas().getLast());
    }
    if (!Waits.until(this::isBalanced, Waits.TIMEOUT)) {
      throw new IllegalStateException("balancing did not move the leaders back");
    }
  }

  private boolean isBalanced() {
    return cluster.admin().topology().dataShards().stream()
        .allMatch(shard -> shard.isLedBy(shard.replicas().getFirst()));
  }

  private void drainAll() throws InterruptedException {
    for (ServerId node : Cluster.NODES) {
      cluster.admin().drain(node);
      if (!Waits.until(() -> cluster.driver().ledShards(node).isEmpty(), Waits.TIMEOUT)) {
        throw new IllegalStateException(node + " still leads shards after its drain");
      }
      cluster.admin().undrain(node);
    }
  }

  private void restartAll() {
    for (ServerId node : Cluster.NODES) {
      if (!cluster.driver().stop(node, Waits.TIMEOUT)) {
        throw new IllegalStateException(node + " did not shut down on SIGTERM");
      }
      cluster.driver().start(node);
      cluster.driver().awaitReady(Waits.TIMEOUT);
    }
  }
}
