package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements of which routers and shards would have more to say than a message holds
/// (docs/internals/admission-control.md#large-transactions).
@Tag("release")
class LargeMessagesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  /// Leaders read all intents of a range at once, and could not send them; nor were those of long
  /// keys ever resolved.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "g::text, repeat('v', 400000) FROM generate_series(1, 40) g",
        "g || repeat('k', 8000), '' FROM generate_series(1, 2000) g"
      })
  void aConcurrentScanSeesALargeCommitAtomically(String rows) throws Exception {
    try (Connection writer = CLUSTER.connect();
        Connection reader = CLUSTER.connect();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Jdbc.run(
          writer,
          "DROP TABLE IF EXISTS bulky",
          "CREATE TABLE bulky (k text PRIMARY KEY, v text)",
          "INSERT INTO bulky VALUES ('')");
      Future<?> written =
          threads.submit(() -> {
            Jdbc.run(writer, "INSERT INTO bulky SELECT " + rows);
            return true;
          });
      Set<String> counts = new HashSet<>();
      while (!written.isDone()) {
        counts.addAll(Jdbc.rows(reader, "SELECT count(*) FROM bulky"));
      }
      written.get();
      String all =
          Jdbc.rows(reader, "SELECT count(*) FROM (SELECT FROM bulky ORDER BY k DESC FOR SHARE) l")
              .getFirst();
      assertThat(all).isIn("41", "2001");
      assertThat(counts).isSubsetOf("1", all);
    }
  }

  @Test
  void expressionsTooLargeForPushdownAreEvaluatedByTheRouter() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      Jdbc.run(
          connection, "CREATE TABLE few AS SELECT g::text AS t FROM generate_series(1, 6000) g");
      String large = "repeat('x', 5000000)";
      assertThat(
              Jdbc.rows(
                  connection, "SELECT count(*) FROM few WHERE t <> " + large + " AND t LIKE '1%'"))
          .containsExactly("1111");
      assertThat(Jdbc.rows(connection, "SELECT count(*) FILTER (WHERE t < " + large + ") FROM few"))
          .containsExactly("6000");
    }
  }

  /// What the writer has left is newer than the snapshot of who has waited for it.
  @ParameterizedTest
  @ValueSource(strings = {"id = 1", "n = 1", "length(v) > 0"})
  void aStatementThatWaitedForALargeRowUsesItsNewValues(String condition) throws Exception {
    try (Connection first = CLUSTER.connect();
        Connection second = CLUSTER.connect();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Jdbc.run(
          first,
          "DROP TABLE IF EXISTS wide",
          "CREATE TABLE wide (id int PRIMARY KEY, n int UNIQUE, v text)",
          "INSERT INTO wide VALUES (1, 1, repeat('v', 2000000))",
          "BEGIN ISOLATION LEVEL READ COMMITTED",
          "UPDATE wide SET v = v || '1'");
      Future<?> waiting =
          threads.submit(() -> {
            Jdbc.run(
                second,
                "BEGIN ISOLATION LEVEL READ COMMITTED",
                "UPDATE wide SET v = v || '2' WHERE " + condition,
                "COMMIT");
            return true;
          });
      CLUSTER.router().awaitBlocked(waiting);
      Jdbc.run(first, "COMMIT");
      waiting.get();
      assertThat(Jdbc.rows(first, "SELECT length(v), right(v, 3) FROM wide"))
          .containsExactly("2000002|v12");
    }
  }
}
