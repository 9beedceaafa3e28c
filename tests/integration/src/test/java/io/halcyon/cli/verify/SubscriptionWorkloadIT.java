package io.halcyon.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.testkit.SharedCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SubscriptionWorkloadIT {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(1);

  @Test
  void aSubscriberIsVerifiedAndRemoved(@TempDir Path report) {
    String source = "user=halcyon host=" + CLUSTER.routerPostgresAddress().replace(":", " port=");

    Run run =
        Run.halcyon(
            List.of(
                "verify",
                "--router=" + CLUSTER.routerAddress(),
                "--workload=subscription",
                "--source=" + source,
                "--time=2",
                "--clients=2",
                "--report=" + report));

    assertThat(run.code()).as(run.out() + run.err()).isZero();
    assertThat(
            CLUSTER
                .sql()
                .query("SELECT 1 FROM pg_replication_slots WHERE slot_name LIKE 'scratch%'"))
        .isEmpty();
    assertThat(CLUSTER.sql().query("SELECT 1 FROM pg_database WHERE datname LIKE 'scratch%'"))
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
