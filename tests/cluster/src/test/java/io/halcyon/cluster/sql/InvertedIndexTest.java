package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that inverted indexes over several shards give the same results as an unindexed table (ADR
/// 73).
///
/// `-Dhalcyon.inverted.rounds=N` runs more rounds, and `-Dhalcyon.seed=N` replays a run.
@Timeout(600)
@Tag("release")
class InvertedIndexTest {
  private static final int ROWS = 3_000;

  /// Column values derived from a number `g`. Some terms occur in nearly all rows and some in few;
  /// a few rows have too many terms.
  private static final String VALUES =
      """
      CASE WHEN g % 997 = 0 THEN ARRAY(SELECT generate_series(g, g + 4200))
           WHEN g % 50 = 0 THEN '{}' WHEN g % 51 > 0 THEN ARRAY[g % 2, 2 + g % 7, nullif(9 + g % 90, 9)] END,
      jsonb_build_object('k' || g % 5, g % 3, 'list', jsonb_build_array(g % 11, jsonb_build_object('d', g % 4))),
      (ARRAY['Red', 'green', 'Größe', 'a_b'])[1 + g % 4] || ' ' || left(md5((g % 400)::text), 5)\
      """;

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;

  private final long seed = Seeds.configured().one(1);
  private final Random random = new Random(seed);

  private int changes;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
  }

  @Test
  void searchesAndChangesAreThoseOfATableWithoutThem() {
    for (String table : List.of("indexed", "plain")) {
      sql.update(
          "CREATE TABLE %s (part text, id int, tags int[], doc jsonb, name text, PRIMARY KEY (part, id)) DISTRIBUTE BY (part)"
              .formatted(table));
      sql.update(
          "INSERT INTO %s SELECT 'p' || g %% 9, g, %s FROM generate_series(1, %d) g"
              .formatted(table, VALUES, ROWS));
    }
    sql.update("CREATE INDEX one ON indexed USING gin (tags, doc)");
    sql.update("CREATE INDEX other ON indexed USING gin (name gin_trgm_ops)");
    sql.update("ANALYZE indexed");
    try (SqlSession session = sql.open()) {
      for (int round = 0; round < Integer.getInteger("halcyon.inverted.rounds", 4); round++) {
        // A read-only transaction may fall back from an index search to a scan.
        boolean reads = round % 4 == 3;
        session.update(
            reads
                ? "BEGIN READ ONLY"
                : "BEGIN ISOLATION LEVEL "
                    + one("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"));
        for (int i = 0; i < 20; i++) {
          String statement =
              reads ? query().replace(" FOR UPDATE", "") : i % 4 == 3 ? change() : query();
          assertThat(rows(session, statement.replace("$T", "indexed")))
              .as("seed %d: %s", seed, statement)
              .isEqualTo(rows(session, statement.replace("$T", "plain")));
        }
        session.update(one("COMMIT", "COMMIT", "ROLLBACK"));
      }
    }
    sql.query("SELECT bt_index_check('one'), bt_index_check('other')");
  }

  private static List<Long> rows(SqlSession session, String statement) {
    List<Long> ids = session.query(statement).stream().map(row -> row.getLong(0)).toList();
    return statement.contains("ORDER BY") ? ids : ids.stream().sorted().toList();
  }

  private String query() {
    return "SELECT id FROM $T WHERE "
        + condition()
        + one(
            "",
            " AND " + condition(),
            " OR " + condition(),
            " AND " + condition() + " AND " + condition())
        + one(
            "",
            "",
            " AND part = 'p3'",
            " AND part = 'p4' AND id > 1000",
            " AND part IN ('p1', 'p7')",
            " AND part > 'p5'")
        + one(
            "",
            "",
            " ORDER BY part, id LIMIT 30",
            " ORDER BY id DESC LIMIT 5",
            " ORDER BY part, id LIMIT 3 FOR UPDATE");
  }

  private String change() {
    String where =
        " WHERE %s AND id %% 5 = %d RETURNING id".formatted(condition(), random.nextInt(5));
    int from = random.nextInt(ROWS);
    return one(
        "DELETE FROM $T" + where,
        "UPDATE $T SET tags = tags[2:] || %d, name = reverse(name)".formatted(tag()) + where,
        "UPDATE $T SET doc = doc || '{\"k1\": 1}', part = part || 'x%d'".formatted(changes++)
            + where,
        """
        INSERT INTO $T SELECT 'p' || (g + 9) %% 9, g + 9, %s FROM generate_series(%d, %d) g ON CONFLICT (part, id)
        DO UPDATE SET tags = excluded.tags, doc = excluded.doc, name = excluded.name RETURNING id\
        """
            .formatted(VALUES, from, from + 300));
  }

  private String condition() {
    String tags = "'{%d,%d}'".formatted(tag(), tag());
    String hex = Integer.toHexString(0x100 + random.nextInt(0xf00));
    return one(
        "tags @> " + tags,
        "tags && " + tags,
        "tags <@ '{0,1,2,3,4,%d,%d}'".formatted(tag(), tag()),
        tag() + " = ANY (tags)",
        "doc @> '{\"k%d\": %d.0}'".formatted(random.nextInt(5), random.nextInt(3)),
        "doc @> '{\"list\": [{\"d\": %d}, %d]}'".formatted(random.nextInt(4), random.nextInt(11)),
        "doc ?| '{k%d,k%d}'".formatted(random.nextInt(7), random.nextInt(7)),
        "doc ?& '{list,k%d}'".formatted(random.nextInt(5)),
        "name LIKE '%" + hex + "%'",
        "name ILIKE '" + one("rED ", "%ÖßE ", "a\\_b ", "_reen ") + hex.charAt(1) + "%'",
        "name % '" + one("red ", "green ", "grün ") + hex + "'");
  }

  private int tag() {
    return random.nextInt(random.nextBoolean() ? 9 : 110);
  }

  private String one(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /// Each transaction finds no row with both terms and then creates one, by an insert or by adding
  /// the missing term to a row.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO skew VALUES (1000 + $1, '{1,2}')",
        "UPDATE skew SET tags = tags || 2 WHERE id = 500 + $1",
        "UPDATE skew SET tags = tags || 1 WHERE id = 900 + $1"
      })
  void aSerializableSearchHasNoPhantoms(String change) {
    sql.update(
        """
        DROP TABLE IF EXISTS skew;
        CREATE TABLE skew (id int PRIMARY KEY, tags int[]);
        CREATE INDEX ON skew USING gin (tags);
        INSERT INTO skew SELECT g, ARRAY[1 + g / 900] FROM generate_series(300, 903) g
        """);
    String search = "SELECT FROM skew WHERE tags @> '{1,2}'";
    try (SqlSession one = sql.open();
        SqlSession other = sql.open()) {
      for (SqlSession each : List.of(one, other)) {
        each.update("BEGIN");
        assertThat(each.query(search)).isEmpty();
      }
      one.update(change, 1);
      one.update("COMMIT");
      assertThatThrownBy(
              () -> {
                other.update(change, 2);
                other.update("COMMIT");
              })
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
    }
    assertThat(sql.query(search)).hasSize(1);
  }

  @Test
  void aRowIsWrittenWithItsEntriesOnOneShard() {
    sql.update(
        "CREATE TABLE near (id int PRIMARY KEY, name text); CREATE INDEX ON near USING gin (name gin_trgm_ops)");
    assertThat(
            sql.query("EXPLAIN ANALYZE INSERT INTO near VALUES (1, 'a text with many trigrams')"))
        .extracting(row -> row.getString(0))
        .contains("Distribution: single-shard");
  }
}
