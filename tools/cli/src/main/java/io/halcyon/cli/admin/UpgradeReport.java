package io.halcyon.cli.admin;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterStatus;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.rpc.version.Upgrade;
import java.util.List;
import java.util.Locale;

/// The output of `admin upgrade status`: the build of each process, and what is left to do.
final class UpgradeReport {
  private final GetClusterResponse cluster;
  private final ClusterState state;
  private final Upgrade upgrade;

  UpgradeReport(GetClusterResponse cluster) {
    this.cluster = cluster;
    this.state = cluster.getState();
    this.upgrade = new Upgrade(state, cluster.getRouters());
  }

  void print(Terminal terminal, OutputFormat format) {
    List<Row> nodes = state.getNodesList().stream().map(UpgradeReport::node).toList();
    List<Row> routers = cluster.getRouters().getRoutersList().stream().map(this::router).toList();
    List<String> old = upgrade.old().stream().map(Upgrade.Server::name).toList();
    Printer printer = new Printer(terminal, format);
    if (printer.isJson()) {
      printer.single(
          Row.of("level", ClusterVersions.of(state))
              .with("possible", ClusterVersions.newestSupported(state))
              .with("nodes", nodes)
              .with("routers", routers)
              .with("routersComplete", upgrade.silentNodes().isEmpty())
              .with("old", old)
              .with(
                  "advice",
                  upgrade.isTooOldToRoll() ? ClusterVersions.WAYS_FROM_OLD_VERSION : null),
          "");
      return;
    }
    printer.rows(nodes);
    terminal.out().println();
    new Printer(terminal, format).rows(routers);
    if (!upgrade.silentNodes().isEmpty()) {
      terminal.out().println("routers may be missing: no answer from " + upgrade.silentNodes());
    }
    terminal
        .out()
        .printf("%nthe cluster version is %d%s%n", ClusterVersions.of(state), nextStep(old));
  }

  private String nextStep(List<String> old) {
    if (upgrade.isTooOldToRoll()) {
      return ", too old for a rolling upgrade to this release. "
          + ClusterVersions.WAYS_FROM_OLD_VERSION;
    }
    if (!old.isEmpty()) {
      return "; still to upgrade: " + String.join(", ", old);
    }
    if (!upgrade.raisesClusterVersion()) {
      return ", the newest that all nodes support";
    }
    return "; all nodes support %d: halcyon admin upgrade finalize"
        .formatted(ClusterVersions.newestSupported(state));
  }

  private static Row node(NodeRecord node) {
    Build build = Build.of(node);
    Row row =
        Row.of("node", "n" + node.getId())
            .with("state", node.getLiveness().name().toLowerCase(Locale.ROOT));
    return withRelease(row, build).with("levels", build.versions());
  }

  private Row router(RouterStatus router) {
    Build build = Build.of(router);
    boolean known = !build.release().isEmpty();
    String status =
        build.versions().supports(ClusterVersions.of(state)) ? "active" : "cannot serve";
    Row row = Row.of("router", router.getAddress()).with("state", known ? status : "too old");
    return withRelease(row, build).with("levels", known ? build.versions() : null);
  }

  private static Row withRelease(Row row, Build build) {
    return row.with("release", build.release().isEmpty() ? null : build.release())
        .with("commit", build.commit().isEmpty() ? null : build.commit());
  }
}
