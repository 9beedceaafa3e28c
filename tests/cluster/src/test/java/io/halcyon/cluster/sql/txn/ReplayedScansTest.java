package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.wire.OpKind;
import io.halcyon.node.replica.read.Fragments;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replay returns the rows of a pushed-down scan in the same order, whichever pages end on time.
@Tag("slow")
@Timeout(240)
class ReplayedScansTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static final String REPLAYS =
      "SELECT coalesce(sum(replays), 0) FROM halcyon_stat_replays";

  /// The requests for pages that each attempt has sent.
  private record Pages(long first, long replay) {}

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE notes (id serial PRIMARY KEY, topic int);
          CREATE TABLE kinds (id int PRIMARY KEY, name text);
          CREATE TABLE wide (id int PRIMARY KEY, kind int, amount float8, part int, body text);
          CREATE TABLE near (LIKE wide INCLUDING ALL) WITH (placement = colocated)
          """);
      session.ok(
          """
          INSERT INTO kinds SELECT i, i FROM generate_series(0, 39) i;
          INSERT INTO wide SELECT i, i % 40, 1.0 / i, i / 100 FROM generate_series(1, 9000) i;
          UPDATE wide
          SET part = -id, body = repeat('x', 1100000)
          WHERE id IN (1000, 2000);
          INSERT INTO near TABLE wide
          """);
      session.ok("ANALYZE");
    }
  }

  @AfterEach
  void calmDown() {
    CLUSTER.clock().hurry(null);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM wide",
        "SELECT id FROM wide WHERE kind = 3 LIMIT 150",
        "SELECT sum(amount), md5(string_agg(id::text, ',')) FROM wide",
        "SELECT id / 2, count(*) FROM wide GROUP BY 1",
        "SELECT id FROM wide ORDER BY kind LIMIT 300",
        "DECLARE c CURSOR FOR SELECT id FROM wide; FETCH 3000 c; SELECT count(*) FROM wide; FETCH 3000 c"
      })
  void aReplaySucceedsWhetherItsPagesAreShorterOrLonger(String query) throws Exception {
    Pages shorter = replay(query, false, true);
    Pages longer = replay(query, true, false);

    assertThat(longer.first).isGreaterThan(shorter.first);
  }

  /// The shards leave the rows with long values to the router.
  @ParameterizedTest
  @ValueSource(strings = {"wide", "near"})
  void soDoesThatOfAJoinAtTheShards(String table) throws Exception {
    String query =
        "SELECT part, max(name) FROM %s w JOIN kinds k ON k.id = kind GROUP BY part"
            .formatted(table);
    try (JdbcSession session = CLUSTER.session()) {
      assertThat(session.run("EXPLAIN " + query)).contains("Broadcast Join");
    }
    aReplaySucceedsWhetherItsPagesAreShorterOrLonger(query);
  }

  @Test
  void equalPagesCostNoFurtherRequests() throws Exception {
    Pages pages = replay("SELECT id FROM wide", true, true);

    assertThat(pages.replay).isEqualTo(pages.first);
  }

  private static Pages replay(String query, boolean firstHurries, boolean replayHurries)
      throws Exception {
    try (JdbcSession session = CLUSTER.session();
        JdbcSession other = CLUSTER.session()) {
      long replays = Long.parseLong(other.run(REPLAYS));
      session.ok("BEGIN");
      long first = pages(session, query, firstHurries);
      session.ok("INSERT INTO notes (topic) SELECT count(*) FROM notes WHERE topic >= 0");
      other.ok("INSERT INTO notes (topic) VALUES (-1); SELECT count(*) FROM notes");
      long replay = pages(session, "COMMIT", replayHurries);
      assertThat(Long.parseLong(other.run(REPLAYS))).isGreaterThan(replays);
      return new Pages(first, replay);
    }
  }

  private static long pages(JdbcSession session, String sql, boolean hurries) throws Exception {
    CLUSTER.clock().hurry(hurries ? Fragments.class : null);
    return CLUSTER.network().record(() -> session.ok(sql)).stream()
        .filter(call -> call.isOfSession() && call.operation().kind() == OpKind.READ_CALL)
        .count();
  }
}
