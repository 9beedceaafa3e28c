package io.halcyon.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the statements of the disaster recovery page on two clusters: a planned promotion, the way
/// back, and then a promotion without the other cluster.
@Tag("release")
class StandbyIT {
  private static final Page PAGE =
      Page.read(Repository.ROOT.resolve("docs/operate/disaster-recovery.md"));
  private static final String INSERT = "INSERT INTO orders (item) VALUES ($1)";

  @Test
  void aStandbyFollowsIsPromotedAndFailsBack() throws IOException {
    try (EmbeddedCluster first = Halcyon.cluster(1).start();
        EmbeddedCluster second = Halcyon.cluster(1).start()) {
      SqlClient primary = createShop(first);
      SqlClient standby = createShop(second);
      primary.update(INSERT, "copied");
      run(standby, reaching(first, block("host=primary.example.com")));
      Eventually.holds(
          "the copy",
          () ->
              !standby
                  .query("SELECT 1 FROM halcyon_subscriptions WHERE state = 'following'")
                  .isEmpty());
      primary.update(INSERT, "streamed");
      assertAConflictIsReported(primary, standby, second);

      drain(primary, standby);
      promote(standby);
      Eventually.holds(
          "a free slot",
          () -> primary.query("SELECT 1 FROM pg_replication_slots WHERE active").isEmpty());
      run(primary, reaching(second, block("host=standby.example.com")));
      standby.update(INSERT, "promoted");
      drain(standby, primary);
      assertThat(orders(primary)).isEqualTo(orders(standby));

      second.stopRouter();
      promote(primary);
      primary.update(INSERT, "returned");
      assertThat(orders(primary))
          .extracting(row -> row.replaceAll(".*item=(.*)}", "$1"))
          .containsExactly("copied", "streamed", "conflict", "promoted", "returned");
      assertThat(primary.query("TABLE pg_replication_slots")).isEmpty();
    }
  }

  private static void assertAConflictIsReported(
      SqlClient primary, SqlClient standby, EmbeddedCluster cluster) {
    standby.update("INSERT INTO orders VALUES (50, 'stray')");
    primary.update("INSERT INTO orders VALUES (50, 'conflict')");
    awaitMetric(cluster, "halcyon_router_subscriptions_stopped 1.0");
    assertThat(Run.halcyon(List.of("doctor", "--router=" + cluster.routerAddress())).out())
        .contains("subscription standby in database shop: an error has stopped it")
        .doesNotContain("secret", "not checked");
    standby.update("DELETE FROM orders WHERE id = 50");
    awaitMetric(cluster, "halcyon_router_subscriptions_stopped 0.0");
  }

  private static void awaitMetric(EmbeddedCluster cluster, String line) {
    Eventually.holds(
        line, () -> Pages.get(cluster.routerHttpAddress(), "/metrics").body().contains(line));
  }

  private static SqlClient createShop(EmbeddedCluster cluster) {
    cluster.client().sql().update("CREATE DATABASE shop");
    SqlClient shop = cluster.client().sql().with(SqlOptions.DEFAULT.in("shop"));
    shop.update("CREATE TABLE orders (id bigserial PRIMARY KEY, item text NOT NULL)");
    run(shop, block("CREATE PUBLICATION"));
    return shop;
  }

  private static void drain(SqlClient from, SqlClient to) {
    String position =
        String.valueOf(from.query(block("pg_current_wal_lsn")).getFirst().getString(0));
    String applied = block("applied_lsn").replace("POSITION", position);
    Eventually.holds(
        "the drain",
        () -> to.query(applied).getFirst().getOptional(0, Boolean.class).orElse(false));
  }

  private static void promote(SqlClient standby) {
    run(standby, block("DROP SUBSCRIPTION"));
    standby.update(block("setval"));
  }

  private static List<String> orders(SqlClient sql) {
    return sql.query("SELECT * FROM orders ORDER BY id").stream().map(SqlRow::toString).toList();
  }

  private static String block(String containing) {
    return PAGE.blocks("sql fragment").stream()
        .map(block -> block.text())
        .filter(text -> text.contains(containing))
        .findFirst()
        .orElseThrow();
  }

  private static String reaching(EmbeddedCluster source, String block) {
    return block.replaceAll(
        "host=\\S+ port=7432", "host=" + source.routerPostgresAddress().replace(":", " port="));
  }

  /// Sends the statements one at a time, as psql does.
  private static void run(SqlClient sql, String block) {
    for (String statement : block.strip().split(";", -1)) {
      if (!statement.isBlank()) {
        sql.update(statement);
      }
    }
  }
}
