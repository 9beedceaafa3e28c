package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// When a slot can first exist, and how long it holds its history.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SlotLifetimeIT {
  private static final String CREATE =
      "select pg_create_logical_replication_slot('%s', 'pgoutput')";
  private static final String STATUS =
      "select slot_name, wal_status from pg_replication_slots order by 1";

  @Test
  void aSlotIsLostAfter72HoursWithoutProgress() throws Exception {
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).start()) {
      try (PublisherSession sql = PublisherSession.open(url(cluster))) {
        sql.run(
            "create table t (id int primary key); create publication p for table t",
            CREATE.formatted("read"),
            CREATE.formatted("unread"),
            "insert into t values (1)",
            "delete from t");
      }

      restartAfter(cluster, Duration.ofHours(71));
      readAndConfirm(cluster, List.of(List.of("I t N(1)"), List.of("D t K(1)")));

      restartAfter(cluster, Duration.ofHours(2));
      try (PublisherSession sql = PublisherSession.open(url(cluster))) {
        assertThat(sql.run(STATUS)).containsExactly("read,reserved", "unread,lost");
        sql.run("insert into t values (2)");
      }
      readAndConfirm(cluster, List.of(List.of("I t N(2)")));
      assertThatThrownBy(() -> new SlotReader(url(cluster), "unread", "p"))
          .hasMessageContaining("The slot is lost");
    }
  }

  @Test
  void aSlotIsLostWhenItsHistoryExceedsTheBoundInBytes() throws Exception {
    String settings = "node: {replica: {gc-window: 5s, slot-bytes-max: 200000}}";
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1)
            .shards(1)
            .nodeSettings(
                config -> ConfigLoader.of("node", config).file("test", settings).load().value())
            .start()) {
      try (PublisherSession sql = PublisherSession.open(url(cluster))) {
        sql.run(
            CREATE.formatted("behind"),
            "create table unpublished as select string_agg(md5(random()::text), '') v"
                + " from generate_series(1, 64000) i group by i % 1000",
            "update unpublished set v = ''");
      }
      restartAfter(cluster, Duration.ofMinutes(5));
      try (PublisherSession sql = PublisherSession.open(url(cluster))) {
        Eventually.holds("the slot is lost", () -> sql.run(STATUS).equals(List.of("behind,lost")));
        assertThatThrownBy(
                () -> sql.run("select pg_replication_slot_advance('behind', pg_current_wal_lsn())"))
            .hasMessageContaining("slot-bytes-max");
      }
    }
  }

  private static void readAndConfirm(EmbeddedCluster cluster, List<List<String>> expected)
      throws SQLException {
    try (PublisherSession sql = PublisherSession.open(url(cluster));
        SlotReader reader = new SlotReader(url(cluster), "read", "p")) {
      assertThat(reader.upTo(sql.one("select pg_current_wal_lsn()"))).isEqualTo(expected);
      reader.confirm();
      var _ = reader.finish();
    }
  }

  private static void restartAfter(EmbeddedCluster cluster, Duration outage) throws IOException {
    cluster.stopRouter();
    cluster.node(1).kill();
    cluster.routerClock().jump(outage);
    cluster.node(1).clock().jump(outage);
    var _ = cluster.node(1).start();
    cluster.startRouter();
    cluster.awaitReady(Duration.ofMinutes(2));
  }

  private static String url(EmbeddedCluster cluster) {
    return Jdbc.url(cluster, "user=halcyon");
  }
}
