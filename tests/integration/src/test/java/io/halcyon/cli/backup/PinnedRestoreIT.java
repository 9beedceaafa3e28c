package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlClient;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A restore keeps tables pinned, or is refused.
@Timeout(600)
@Tag("release")
class PinnedRestoreIT {
  @TempDir static Path directory;

  private static String backup = "";

  @BeforeAll
  static void backUp() throws Exception {
    backup = directory.resolve("backup").toString();
    try (EmbeddedCluster cluster = start("eu")) {
      SqlClient sql = cluster.client().sql();
      // The restored tablespace gets another group number.
      sql.update("CREATE TABLESPACE gone LOCATION ''");
      sql.update("CREATE TABLESPACE eu WITH (labels = 'region=eu')");
      sql.update("DROP TABLESPACE gone");
      sql.update(
          "CREATE TABLE t (n int PRIMARY KEY, v text UNIQUE) TABLESPACE eu; INSERT INTO t VALUES (0, 'a')");
      sql.update("UPDATE t SET n = 1; CREATE TABLE free AS TABLE t");
      sql.update("ANALYZE");
      sql.update("CREATE DATABASE shop TABLESPACE eu");
      halcyon(0, "backup", "create", "--router=" + cluster.routerAddress(), "--to=" + backup);
    }
  }

  private static EmbeddedCluster start(String region) throws Exception {
    return Halcyon.cluster(1)
        .shards(1)
        .nodeSettings(config -> config.withLabels(Map.of("region", region)))
        .start();
  }

  @Test
  void aClusterWithMatchingNodesGetsTheTablespaces() throws Exception {
    try (EmbeddedCluster cluster = start("eu")) {
      SqlClient sql = cluster.client().sql();
      restore(0, cluster);
      assertThat(tables(sql)).containsExactly("free", "t eu");
      restore(0, cluster, "--table=t", "--as=again");
      restore(0, cluster, "--database=shop", "--as=outlet");
      assertThat(
              sql.query(
                  "SELECT 1 FROM pg_database JOIN pg_tablespace s ON s.oid = dattablespace WHERE spcname = 'eu'"))
          .hasSize(2);
      sql.update("DROP TABLE free");
      sql.update("ALTER DATABASE halcyon SET TABLESPACE eu");
      restore(0, cluster, "--table=free");
      assertThat(tables(sql)).containsExactly("again eu", "free eu", "t eu");
      assertThat(sql.query("SELECT n FROM t NATURAL JOIN again NATURAL JOIN free WHERE v = 'a'"))
          .hasSize(1);
    }
  }

  @Test
  void aClusterWithoutMatchingNodesRefuses() throws Exception {
    try (EmbeddedCluster cluster = start("us")) {
      SqlClient sql = cluster.client().sql();
      assertThat(restore(1, cluster)).contains("tablespace \"eu\"");
      sql.update("CREATE TABLESPACE eu WITH (labels = 'region=us')");
      assertThat(restore(1, cluster, "--table=t")).contains("labels='region=eu'");
      assertThat(tables(sql)).isEmpty();
    }
  }

  @Test
  void aTrialNeedsNoLabels() {
    assertThat(halcyon(0, "backup", "try", backup)).contains("2 rows in 2 tables");
  }

  private static List<String> tables(SqlClient sql) {
    return sql
        .query(
            "SELECT concat_ws(' ', tablename, tablespace) FROM pg_tables WHERE schemaname = 'public' ORDER BY 1")
        .stream()
        .map(row -> String.valueOf(row.getString(0)))
        .toList();
  }

  private static String restore(int expected, EmbeddedCluster cluster, String... more) {
    return halcyon(
        expected,
        Stream.concat(
                Stream.of("restore", "--router=" + cluster.routerAddress(), "--from=" + backup),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private static String halcyon(int expected, String... words) {
    var out = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      code = Run.execute(terminal, words);
    }
    assertThat(code).as(out.toString(StandardCharsets.UTF_8)).isEqualTo(expected);
    return out.toString(StandardCharsets.UTF_8);
  }
}
