package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.sql.table.scan.DmlLockPolicy;
import io.halcyon.testkit.JdbcSession;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A `READ COMMITTED` update that finds more rows than its transaction may lock.
@Tag("slow")
@Timeout(120)
class LockLimitTest {
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final int UNIQUE_COLUMNS = 25;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  @Test
  void itWaitsForTheWriterOfARowBeyondTheLimit() throws Exception {
    try (JdbcSession large = CLUSTER.session();
        JdbcSession writer = CLUSTER.session()) {
      writer.ok("CREATE TABLE item (id int PRIMARY KEY, n int)");
      writer.ok("INSERT INTO item SELECT generate_series(1, 12000), 0");
      beginWithAllLocksUsed(large);
      writer.ok(
          READ_COMMITTED
              + "UPDATE item SET n = 5 WHERE id = 12000; DELETE FROM item WHERE id = 11999");
      CompletableFuture<String> waiting = large.startWaiting("UPDATE item SET n = n + 1");

      writer.ok("COMMIT");

      assertThat(waiting.get()).isEqualTo("11999");
      assertThat(writer.run("SELECT id FROM item WHERE id > 11997 FOR UPDATE SKIP LOCKED"))
          .as("an unchanged row beyond the limit stays unlocked")
          .isEqualTo("11998");
      large.ok("COMMIT");
      assertThat(writer.run("SELECT count(*), sum(n) FROM item")).isEqualTo("11999|12004");
    }
  }

  /// Rows that conflict on their primary key lock their other unique keys, and write nothing.
  private static void beginWithAllLocksUsed(JdbcSession session) {
    String columns =
        IntStream.range(0, UNIQUE_COLUMNS)
            .mapToObj(", c%d int UNIQUE"::formatted)
            .collect(Collectors.joining());
    session.ok("CREATE TABLE wide (id int PRIMARY KEY" + columns + ")");
    session.ok("INSERT INTO wide VALUES (0)");
    session.ok(
        READ_COMMITTED
            + "INSERT INTO wide SELECT 0%s FROM generate_series(1, %d) i ON CONFLICT DO NOTHING"
                .formatted(", i".repeat(UNIQUE_COLUMNS), DmlLockPolicy.LOCKS_MAX / UNIQUE_COLUMNS));
  }
}
