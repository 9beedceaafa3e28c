package io.halcyon.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where `halcyon verify` puts its tables.
class VerifyPlacementIT {
  @TempDir Path reports;

  @Test
  void tablesAreWhereTheOptionSays() throws IOException {
    try (TestCluster cluster = TestClusters.ofShards(2).start()) {
      assertThat(placementsOfPairs(cluster, "a", "mixed")).containsExactly("colocated", "spread");
      assertThat(placementsOfPairs(cluster, "b", "spread")).containsExactly("spread");
      assertThat(placementsOfPairs(cluster, "c", "colocated")).containsExactly("colocated");
    }
  }

  private List<String> placementsOfPairs(TestCluster cluster, String name, String placement) {
    Run run = verify(cluster, name, placement);
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    String query =
        "SELECT placement FROM halcyon_table_placement WHERE schemaname = $1::name AND tablename LIKE '%pair' ORDER BY 1";
    return cluster.client().sql().query(query, "scratch_" + name).stream()
        .map(row -> String.valueOf(row.getString(0)))
        .toList();
  }

  private Run verify(TestCluster cluster, String name, String placement) {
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
