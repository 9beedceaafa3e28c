package io.halcyon.integration.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Tier;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Joins tables of every pair of placements on real shards, where a join that wrongly runs at the
/// shards misses rows. All tables have the same rows, and so has a temporary table, which the
/// router joins with itself for the expected answers.
class PlacementJoinsIT {
  /// A table of this name, with the rest of its definition.
  enum Placed {
    COLOCATED("int", "id", ""),
    COLOCATED_WITHOUT_BLOCKS("int", "id", "WITH (placement = colocated, key_blocks = off)"),
    COLOCATED_COMPOSITE("int", "id, g", ""),
    SPREAD_BLOCKS("int", "id", "WITH (placement = spread)"),
    SPREAD_BIGINT_BLOCKS("bigint", "id", "WITH (placement = spread)"),
    SPREAD_WITHOUT_BLOCKS("int", "id", "WITH (placement = spread, key_blocks = off)"),
    SPREAD_COMPOSITE("int", "id, g", "WITH (placement = spread)"),
    DISTRIBUTED_BY_ID("int", "id", "DISTRIBUTE BY (id)"),
    DISTRIBUTED_BY_OTHER("int", "id, g", "DISTRIBUTE BY (g)"),
    PINNED_BLOCKS("int", "id", "TABLESPACE pinned"),
    PINNED_WITHOUT_BLOCKS("int", "id", "WITH (key_blocks = off) TABLESPACE pinned");

    private final String type;
    private final String key;
    private final String clauses;

    Placed(String type, String key, String clauses) {
      this.type = type;
      this.key = key;
      this.clauses = clauses;
    }
  }

  private static final String REFERENCE = "reference";
  private static final String COLUMNS = "id %s, g int, parent int, v int";

  /// The keys fill 47 blocks, on both sides of zero. Half of the parents exist. Shards join only
  /// tables of 5,000 rows or more.
  private static final String ROWS =
      """
      SELECT i, abs(i) % 11, CASE WHEN i % 5 <> 0 THEN i / 3 * 7 % 6000 END, i * 13 % 100
      FROM generate_series(-3000, 8998, 2) i\
      """;

  private static final String ON_KEYS =
      "SELECT x.g, count(*), sum(y.v) FROM %s x JOIN %s y ON y.id = x.id GROUP BY 1 ORDER BY 1";

  private static final List<String> OTHER_JOINS =
      List.of(
          "SELECT count(*), count(y.id), sum(x.v) FROM %s x LEFT JOIN %s y ON y.id = x.id AND y.v > 10",
          "SELECT count(*), sum(x.v + y.v) FROM %s x JOIN %s y ON y.id = x.id AND y.g = x.g",
          "SELECT count(*), sum(y.id) FROM %s x JOIN %s y ON y.id = x.parent",
          "SELECT count(*), sum(id) FROM %s x WHERE NOT EXISTS (SELECT FROM %s y WHERE y.id = x.id AND y.v < 50)",
          "SELECT count(*), sum(y.v) FROM %s x JOIN %s y ON y.id = x.id WHERE x.id BETWEEN -300 AND 7000",
          "SELECT x.id, y.v FROM %s x JOIN %s y ON y.id = x.parent WHERE x.id > 200 ORDER BY x.id LIMIT 40",
          "SELECT count(*), sum(z.v) FROM %s x JOIN %s y ON y.id = x.id LEFT JOIN %1$s z ON z.id = y.id AND z.v < y.g");

  private static final Map<String, List<String>> EXPECTED = new HashMap<>();

  private static EmbeddedCluster cluster;
  private static Connection connection;

  @BeforeAll
  static void start() throws IOException, SQLException {
    cluster = Halcyon.cluster(1).shards(3).readyWithin(Duration.ofMinutes(5)).start();
    connection = Jdbc.connect(cluster);
    Jdbc.run(
        connection,
        "CREATE TABLESPACE pinned LOCATION ''",
        "CREATE TEMPORARY TABLE %s (%s, PRIMARY KEY (id))"
            .formatted(REFERENCE, COLUMNS.formatted("int")),
        "INSERT INTO " + REFERENCE + " " + ROWS);
    for (Placed table : Placed.values()) {
      Jdbc.run(
          connection,
          "CREATE TABLE %s (%s, PRIMARY KEY (%s)) %s"
              .formatted(table, COLUMNS.formatted(table.type), table.key, table.clauses),
          "INSERT INTO " + table + " " + ROWS,
          "ANALYZE " + table);
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    try (var _ = cluster) {
      connection.close();
    }
  }

  /// Below the release tier, a pair gets the join on its keys and one of the others.
  @ParameterizedTest
  @EnumSource
  void joinsGiveTheSameRowsInAllPlacements(Placed left) throws SQLException {
    int turn = List.of(Placed.values()).indexOf(left);
    for (Placed right : Placed.values()) {
      assertSameRows(ON_KEYS, left, right);
      String other = OTHER_JOINS.get(turn++ % OTHER_JOINS.size());
      for (String join : Tier.configured() == Tier.RELEASE ? OTHER_JOINS : List.of(other)) {
        assertSameRows(join, left, right);
      }
    }
  }

  private static void assertSameRows(String join, Placed left, Placed right) throws SQLException {
    if (!EXPECTED.containsKey(join)) {
      EXPECTED.put(join, Jdbc.rows(connection, join.formatted(REFERENCE, REFERENCE)));
    }
    String query = join.formatted(left, right);
    assertThat(Jdbc.rows(connection, query)).as(query).isNotEmpty().isEqualTo(EXPECTED.get(join));
  }

  /// Otherwise the comparison would test only joins at the router.
  @Test
  void theTablesAreLargeEnoughToBeJoinedAtTheShards() throws SQLException {
    for (Placed table :
        List.of(
            Placed.COLOCATED,
            Placed.SPREAD_BLOCKS,
            Placed.SPREAD_WITHOUT_BLOCKS,
            Placed.DISTRIBUTED_BY_ID,
            Placed.PINNED_BLOCKS)) {
      assertThat(Jdbc.rows(connection, "EXPLAIN " + ON_KEYS.formatted(table, table)))
          .as("%s", table)
          .anyMatch(line -> line.matches(".*Colocated.* Join.*"));
    }
  }
}
