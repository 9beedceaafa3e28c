package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A trained vector index on real shards: snapshots, a split, lost leaders, backup and restore.
@Timeout(600)
class VectorIndexIT {
  private static final String SEARCH =
      "SELECT n FROM items ORDER BY v <-> '[0.1,0.2,0.3,0.4]', n LIMIT 200";

  @Test
  void searchesKeepTheirAnswers(@TempDir Path directory) throws Exception {
    try (EmbeddedCluster cluster = Halcyon.cluster(3).shards(2).spreadTables().start()) {
      SqlClient sql = cluster.client().sql();
      sql.update(
          "CREATE TABLE items (n int PRIMARY KEY, v vector(4)); INSERT INTO items SELECT n, ARRAY[sin(n), sin(n * 1.37), sin(n * 2.113), sin(n * 0.5171)] FROM generate_series(1, 5500) n");
      List<Long> exact = numbers(sql.query(SEARCH));
      sql.update("CREATE INDEX near ON items USING ivfflat (v) WITH (lists = 100)");
      List<Long> before = numbers(sql.query(SEARCH));
      // So few lists miss some neighbours; which ones depends on the centroids.
      assertThat(before).hasSize(200).doesNotHaveDuplicates().isNotEqualTo(exact);

      try (SqlSession reader = sql.open()) {
        reader.update("SET ivfflat.probes = 70");
        reader.update("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        assertThat(numbers(reader.query(SEARCH))).isEqualTo(exact);
        sql.update("INSERT INTO items VALUES (0, '[0.1,0.2,0.3,0.4]')");
        assertThat(numbers(reader.query(SEARCH))).isEqualTo(exact);
      }
      List<Long> after = numbers(sql.query(SEARCH));
      assertThat(after).startsWith(0L);

      var _ = cluster.splitShard(1);
      assertThat(numbers(sql.query(SEARCH))).isEqualTo(after);

      Path backup = directory.resolve("backup");
      String router = "--router=" + cluster.routerAddress();
      halcyon("backup", "create", router, "--to=" + backup);
      sql.update("DROP TABLE items");
      halcyon("restore", router, "--from=" + backup, "--table=items");
      assertThat(numbers(sql.query(SEARCH))).isEqualTo(after);

      cluster.node(1).kill();
      cluster.awaitReady(Duration.ofMinutes(2));
      assertThat(numbers(sql.query(SEARCH))).isEqualTo(after);
      assertThat(sql.query("SELECT bt_index_check('near')")).hasSize(1);
    }
  }

  private static List<Long> numbers(List<SqlRow> rows) {
    return rows.stream().map(row -> row.getLong("n")).toList();
  }

  private static void halcyon(String... words) {
    var out = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      code = Run.execute(terminal, words);
    }
    assertThat(code).as(out.toString(StandardCharsets.UTF_8)).isZero();
  }
}
