package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.bench.scaleout.SqlClients.Completed;
import io.halcyon.chaos.cluster.ServerId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/// Prints the closed-loop rates of small tables on one shard and on three. Both clusters have three
/// nodes, and get the load in turns, so that a drift of the machine affects them equally.
final class RateSuite {
  private static final int NODES = 3;
  private static final Duration TURN = Duration.ofSeconds(1);

  private static final List<Column> COLUMNS =
      List.of(
          Column.text("workload"),
          Column.number("one shard/s", "%.0f"),
          Column.number("three shards/s", "%.0f"),
          Column.number("ratio", "%.2f"),
          Column.number("spread on three/s", "%.0f"),
          Column.number("ratio", "%.2f"));

  private final Trial trial;
  private final List<SqlWorkload> workloads;

  RateSuite(Trial trial, List<SqlWorkload> workloads) {
    this.trial = trial;
    this.workloads = workloads;
  }

  void run() throws InterruptedException, ExecutionException, SQLException {
    Table table = new Table(trial.out(), COLUMNS);
    try (Cluster one = trial.cluster("rates-1-shard", NODES, 1);
        Cluster three = trial.cluster("rates-3-shards", NODES, NODES)) {
      SqlSchemas onOne = prepared(one);
      SqlSchemas onThree = prepared(three);
      List<Optional<ServerId>> leadersOfOne = Trial.leaders(one);
      List<Optional<ServerId>> leadersOfThree = Trial.leaders(three);
      for (SqlWorkload workload : workloads) {
        compare(table, workload, onOne, onThree);
      }
      trial.requireLeaders("one shard", one, leadersOfOne);
      trial.requireLeaders("three shards", three, leadersOfThree);
    }
  }

  private SqlSchemas prepared(Cluster cluster)
      throws InterruptedException, ExecutionException, SQLException {
    cluster.start();
    SqlSchemas schemas = new SqlSchemas(cluster::jdbcUrl, 0);
    schemas.create(workloads);
    SqlClients.warmUp(schemas, workloads, trial.warmUp());
    return schemas;
  }

  private void compare(Table table, SqlWorkload workload, SqlSchemas onOne, SqlSchemas onThree)
      throws InterruptedException, ExecutionException, SQLException {
    try (var oneShard = new SqlClients(onOne, workload, TablePlacement.COLOCATED);
        var threeShards = new SqlClients(onThree, workload, TablePlacement.COLOCATED);
        var spreadTables = new SqlClients(onThree, workload, TablePlacement.SPREAD)) {
      Completed one = Completed.NONE;
      Completed three = Completed.NONE;
      Completed spread = Completed.NONE;
      for (long turn = 0; turn < trial.length().dividedBy(TURN); turn++) {
        // The order alternates, because a cluster still has work to do after a turn.
        if (turn % 2 == 0) {
          one = one.plus(oneShard.closedLoop(TURN));
          three = three.plus(threeShards.closedLoop(TURN));
        } else {
          three = three.plus(threeShards.closedLoop(TURN));
          one = one.plus(oneShard.closedLoop(TURN));
        }
        spread = spread.plus(spreadTables.closedLoop(TURN));
      }
      table.row(
          workload,
          one.perSecond(),
          three.perSecond(),
          three.perSecond() / one.perSecond(),
          spread.perSecond(),
          spread.perSecond() / one.perSecond());
    }
  }
}
