package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.bench.scaleout.SqlClients.Completed;
import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.ToDoubleFunction;

/// Prints what a SQL transaction costs the busiest node, at a rate in proportion to the nodes. If
/// the cluster scales, each cost falls as the nodes grow.
///
/// The counters are read before and after a known number of transactions, so a busy machine does
/// not distort the counts.
final class SqlSuite {
  /// The workloads that can use all nodes run this many times as long, because each node then gets
  /// only a part of the CPU time.
  private static final int LONGER = 3;

  private static final List<Column> COLUMNS =
      List.of(
          Column.number("nodes", "%d"),
          Column.text("workload"),
          Column.number("per second", "%.0f"),
          Column.number("requests", "%.2f"),
          Column.number("to the mean", "%.2f"),
          Column.number("entries", "%.2f"),
          Column.number("CPU µs", "%.0f"),
          Column.number("spread: requests", "%.2f"),
          Column.number("to the mean", "%.2f"),
          Column.number("entries", "%.2f"),
          Column.number("CPU µs", "%.0f"));

  private static final int COLUMNS_PER_PLACEMENT = 4;

  private final Trial trial;
  private final List<SqlWorkload> workloads;
  private final int databases;
  private final int ratePerNode;

  SqlSuite(Trial trial, List<SqlWorkload> workloads, int databases, int ratePerNode) {
    this.trial = trial;
    this.workloads = workloads;
    this.databases = databases;
    this.ratePerNode = ratePerNode;
  }

  void run(List<Integer> sizes, int shardsPerNode)
      throws IOException, InterruptedException, ExecutionException, SQLException {
    Table table = new Table(trial.out(), COLUMNS);
    for (int nodes : sizes) {
      try (Cluster cluster =
          trial.cluster("sql-" + nodes + "-nodes", nodes, nodes * shardsPerNode)) {
        cluster.start();
        measure(table, cluster, nodes);
      }
    }
  }

  private void measure(Table table, Cluster cluster, int nodes)
      throws IOException, InterruptedException, ExecutionException, SQLException {
    SqlSchemas schemas = new SqlSchemas(cluster::jdbcUrl, databases);
    schemas.create(workloads);
    SqlClients.warmUp(schemas, workloads, trial.warmUp());
    cluster.balance();
    List<Optional<ServerId>> leaders = Trial.leaders(cluster);
    Window idle = Window.measure(cluster.driver(), Window.MARGIN, trial.length());
    for (SqlWorkload workload : workloads) {
      double rate = workload.rateFactor() * ratePerNode * nodes;
      List<Object> cells = new ArrayList<>(List.of(nodes, workload, rate));
      for (TablePlacement placement : TablePlacement.values()) {
        if (workload.placements().contains(placement)) {
          try (var clients = new SqlClients(schemas, workload, placement)) {
            cells.addAll(
                costs(
                    cluster,
                    clients,
                    workload,
                    rate,
                    idle,
                    nodes + " nodes, " + workload + ", " + placement));
          }
        } else {
          cells.addAll(Collections.nCopies(COLUMNS_PER_PLACEMENT, ""));
        }
      }
      table.row(cells.toArray());
    }
    trial.requireLeaders(nodes + " nodes", cluster, leaders);
  }

  private List<Double> costs(
      Cluster cluster,
      SqlClients clients,
      SqlWorkload workload,
      double rate,
      Window idle,
      String name)
      throws IOException, InterruptedException, ExecutionException {
    Duration length = trial.length().multipliedBy(SqlWorkload.SHOP.contains(workload) ? 1 : LONGER);
    List<Window.Sample> before = Window.sample(cluster.driver());
    Completed done = clients.paced(rate, length);
    List<Window.Sample> after = Window.sample(cluster.driver());
    if (done.perSecond() < 0.9 * rate) {
      trial
          .problems()
          .accept(
              "%s: %d of %d transactions per second"
                  .formatted(name, Math.round(done.perSecond()), Math.round(rate)));
    }
    List<NodeUsage> each = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      each.add(
          after
              .get(i)
              .perTransactionSince(before.get(i), idle.nodes().get(i), done.transactions()));
    }
    double meanRequests = each.stream().mapToDouble(NodeUsage::requests).average().orElseThrow();
    return List.of(
        most(each, NodeUsage::requests),
        most(each, NodeUsage::requests) / meanRequests,
        most(each, NodeUsage::entries),
        1e6 * most(each, NodeUsage::cpu));
  }

  private static double most(List<NodeUsage> nodes, ToDoubleFunction<NodeUsage> figure) {
    return Math.max(0, nodes.stream().mapToDouble(figure).max().orElseThrow());
  }
}
