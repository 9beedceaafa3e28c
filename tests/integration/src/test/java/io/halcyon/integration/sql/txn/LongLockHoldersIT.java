package io.halcyon.integration.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A transaction holds its locks for longer than the retry window and the retention of history.
@Timeout(180)
@Tag("release")
class LongLockHoldersIT {
  private static final String NODE =
      "node:\n  replica:\n    retry-window: 10s\n    gc-window: 5s\n";
  private static final String ROUTER =
      "router:\n  transactions:\n    retry-window: 10s\n    hold-after: 500ms\n";

  @Test
  void aLongLockHolderCommitsOnShardsThatItHasNotUsedBefore() throws Exception {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1)
            .shards(3)
            .spreadTables()
            .nodeSettings(
                config -> ConfigLoader.of("node", config).file("test", NODE).load().value())
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value())
            .start()) {
      String url = Jdbc.url(cluster);
      try (JdbcSession holder = new JdbcSession(url);
          JdbcSession other = new JdbcSession(url)) {
        other.ok("CREATE TABLE t (id int PRIMARY KEY, n int)");
        other.ok("INSERT INTO t SELECT i, 0 FROM generate_series(1, 40) i");
        holder.ok("BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE t SET n = 1 WHERE id = 1");

        String start = other.run("SELECT clock_timestamp()");
        Eventually.isEqualTo(
            "the end of both windows",
            () ->
                other.run(
                    "UPDATE t SET n = n + 1 WHERE id > 20; SELECT clock_timestamp() - '%s' > '14s'"
                        .formatted(start)),
            "t");

        assertThat(other.run("SELECT FROM t WHERE id = 1 FOR UPDATE NOWAIT")).isEqualTo("!55P03");
        holder.ok("UPDATE t SET n = n + 1 WHERE id <= 20; COMMIT");
        assertThat(other.run("SELECT sum(n) FROM t WHERE id <= 20")).isEqualTo("21");
      }
    }
  }
}
