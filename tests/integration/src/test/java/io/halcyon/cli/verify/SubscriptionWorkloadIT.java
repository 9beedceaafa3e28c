package io.halcyon.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SubscriptionWorkloadIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3);

  private static Run verify(String source, Path report) {
    return Run.halcyon(
        List.of(
            "verify",
            "--router=" + CLUSTER.routerAddress(),
            "--workload=subscription",
            "--source=host=%s %s"
                .formatted(CLUSTER.routerPostgresAddress().replace(":", " port="), source),
            "--time=2",
            "--clients=2",
            "--report=" + report));
  }

  @Test
  void aSubscriberIsVerifiedAndRemoved(@TempDir Path report) {
    Run run = verify("user=halcyon", report);

    assertThat(run.code()).as(run.out() + run.err()).isZero();
    assertNothingIsLeft();
  }

  @Test
  void aWrongSourceIsAUsageError(@TempDir Path report) {
    Run run = verify("user=halcyon dbname=absent", report);

    assertThat(run.code()).as(run.out() + run.err()).isEqualTo(2);
    assertThat(run.err()).contains("could not connect to the publisher", "absent");
    assertNothingIsLeft();
  }

  private static void assertNothingIsLeft() {
    assertThat(
            CLUSTER
                .sql()
                .query(
                    "SELECT 1 FROM pg_replication_slots WHERE slot_name LIKE 'scratch%published%'"))
        .isEmpty();
    assertThat(
            CLUSTER
                .sql()
                .query("SELECT 1 FROM pg_database WHERE datname LIKE 'scratch%published%'"))
        .isEmpty();
  }

  @Test
  void theWorkloadNeedsASource() {
    Run run =
        Run.halcyon(
            List.of("verify", "--router=" + CLUSTER.routerAddress(), "--workload=subscription"));
    assertThat(run.err()).contains("needs --source");
  }
}
