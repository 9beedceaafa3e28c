package io.halcyon.router.admin;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.rpc.version.Upgrade;
import java.util.ArrayList;
import java.util.List;

/// Finds processes that cannot serve the cluster version, and upgrades that are not finished. Pure.
final class UpgradeFindings {
  private UpgradeFindings() {}

  static List<Finding> of(ClusterState state, RouterList routers) {
    Upgrade upgrade = new Upgrade(state, routers);
    int level = ClusterVersions.of(state);
    List<Upgrade.Server> old = upgrade.old();
    List<Finding> findings = new ArrayList<>();
    for (Upgrade.Server server : upgrade.servers()) {
      Build build = server.build();
      // A founding node that has yet to register, or a router older than 0.3.0.
      if (build.release().isEmpty()) {
        continue;
      }
      if (!build.versions().supports(level)) {
        findings.add(
            new Finding(
                Severity.WARNING,
                server.name(),
                "cannot serve cluster version %d: it %s, which supports %s"
                    .formatted(level, server.runsBuild(), build.versions()),
                server.down()
                    ? "start it with the release that the other processes run"
                    : "restart it with the release that the other processes run, or stop it"));
      } else if (old.contains(server) && !upgrade.isTooOldToRoll()) {
        findings.add(
            new Finding(
                Severity.NOTICE,
                server.name(),
                "still on " + build + ", while other processes run a newer release",
                "continue the rolling upgrade; halcyon admin upgrade status lists all processes"));
      }
    }
    if (upgrade.isTooOldToRoll()) {
      findings.add(
          new Finding(
              Severity.NOTICE,
              "cluster",
              "its version is %d, too old for a rolling upgrade to this release".formatted(level),
              ClusterVersions.WAYS_FROM_OLD_VERSION));
    } else if (old.isEmpty() && upgrade.raisesClusterVersion()) {
      findings.add(
          new Finding(
              Severity.NOTICE,
              "cluster",
              "every node is upgraded, but the upgrade is not finalized",
              "once you will not roll back: halcyon admin upgrade finalize"));
    }
    return findings;
  }
}
