package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.WithSpreadTables;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The streams of a router that loses its connections to the nodes.
@Tag("release")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@HalcyonTest(nodes = 1, shards = 2)
@WithSpreadTables
class SlotTakeoverIT {
  @Test
  void aRouterThatIsCutOffContinuesOnlyTheStreamsThatWereNotTakenOver(EmbeddedCluster cluster)
      throws IOException, SQLException {
    String first = Jdbc.url(cluster);
    try (Router router =
            Router.start(
                RouterConfig.DEFAULT
                    .withContacts(List.of(cluster.node(1).config().rpcListen()))
                    .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
        PublisherSession sql = PublisherSession.open(first)) {
      Eventually.holds("the router is ready", router::ready);
      sql.run(
          "create table t (id int primary key); create publication p for table t",
          "select pg_create_logical_replication_slot('orphan', 'pgoutput')",
          "select pg_create_logical_replication_slot('paused', 'pgoutput')",
          "insert into t values (40)");
      takeOver(cluster, first, Jdbc.url(router.postgresAddress()));
    }
  }

  private static void takeOver(EmbeddedCluster cluster, String first, String second)
      throws SQLException {
    try (SlotReader replaced = new SlotReader(first, "orphan", "p");
        SlotReader paused = new SlotReader(first, "paused", "p");
        PublisherSession other = PublisherSession.open(second)) {
      SlotReader.Transaction sent = replaced.next();
      assertThat(paused.next()).isEqualTo(sent);
      cluster.network().isolateFromRouter(cluster.node(1));

      // The new reader waits for the end of the lease.
      try (SlotReader reader = new SlotReader(second, "orphan", "p")) {
        assertThat(reader.next()).isEqualTo(sent);
        String active = "select active from pg_replication_slots where slot_name = 'paused'";
        Eventually.holds("the other lease ends", () -> other.run(active).contains("f"));
        other.run("insert into t values (41)");
        cluster.network().heal();

        assertThatThrownBy(replaced::next).hasMessageContaining("lease");
        assertThat(paused.next()).isEqualTo(reader.next());
      }
    } finally {
      cluster.network().heal();
    }
  }
}
