package io.halcyon.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.node.ForcedClusterVersion;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where `halcyon verify` puts its tables, before and after the upgrade to colocation.
class VerifyPlacementIT {
  @TempDir Path reports;

  @Test
  void tablesAreWhereTheOptionSaysIfTheClusterCanColocate() throws IOException {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1).shards(2).readyWithin(Duration.ofMinutes(5)).start()) {
      setVersion(cluster, FirstVersion.COLOCATION - 1);
      assertThat(placementsOfPairs(cluster, "old", "mixed")).containsOnly("spread");
      Run refused = verify(cluster, "refused", "colocated");
      assertThat(refused.code()).as(refused.err()).isEqualTo(2);
      assertThat(refused.err()).contains("cannot colocate tables", "upgrade finalize");

      setVersion(cluster, FirstVersion.COLOCATION);
      assertThat(placementsOfPairs(cluster, "a", "mixed")).containsExactly("colocated", "spread");
      assertThat(placementsOfPairs(cluster, "b", "spread")).containsExactly("spread");
      assertThat(placementsOfPairs(cluster, "c", "colocated")).containsExactly("colocated");
    }
  }

  private static void setVersion(EmbeddedCluster cluster, int version) {
    ForcedClusterVersion.set(cluster.node(1).running().orElseThrow(), version);
    Eventually.holds(
        "the router has the version",
        () -> ClusterVersions.of(cluster.router().view().current().state()) == version);
  }

  private List<String> placementsOfPairs(EmbeddedCluster cluster, String name, String placement) {
    Run run = verify(cluster, name, placement);
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    String query =
        "SELECT placement FROM halcyon_table_placement WHERE schemaname = $1::name AND tablename LIKE '%pair' ORDER BY 1";
    return cluster.client().sql().query(query, "scratch_" + name).stream()
        .map(row -> String.valueOf(row.getString(0)))
        .toList();
  }

  private Run verify(EmbeddedCluster cluster, String name, String placement) {
    return Run.halcyon(
        List.of(
            "verify",
            "--router=" + cluster.routerAddress(),
            "--workload=sql-bank",
            "--placement=" + placement,
            "--prefix=" + name + "/",
            "--keep",
            "--time=1",
            "--timeout=1m",
            "--clients=2",
            "--report=" + reports.resolve(name)));
  }
}
