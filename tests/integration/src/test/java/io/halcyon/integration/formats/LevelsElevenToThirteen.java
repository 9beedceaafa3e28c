package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.HeldLock;
import io.halcyon.client.Lease;
import io.halcyon.client.SqlClient;
import io.halcyon.client.WriteOptions;
import io.halcyon.core.key.StoredKey;
import io.halcyon.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;

/// What format levels 11 to 13 add to the archives of {@link RecordedFormatIT}.
final class LevelsElevenToThirteen {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  static final List<String> OF_LEVEL_ELEVEN =
      List.of(
          "CREATE DOMAIN grade AS int CHECK (VALUE < 7); CREATE TABLE reports (grades grade[])",
          "CREATE TYPE place AS (x int); CREATE TYPE visit AS (at place, rooms int[])",
          "CREATE VIEW numbers AS SELECT 0 AS n" + " UNION ALL SELECT 1".repeat(250));

  /// Accepted at every cluster version, but stored differently from version 11 on.
  private static final String OVERLOAD =
      """
      CREATE EXTENSION pg_trgm;
      CREATE FUNCTION age(born date) RETURNS int LANGUAGE sql AS 'SELECT 41';
      CREATE FUNCTION aged() RETURNS text LANGUAGE sql AS 'SELECT age(current_date)::text'
      """;

  /// Stored inside the role below cluster version 12, and converted to rows when the role next
  /// changes.
  static final String LOCAL_INDEX = "CREATE INDEX by_total ON orders (total) WITH (local)";

  private LevelsElevenToThirteen() {}

  static void writeLevelEleven(SqlClient sql) {
    OF_LEVEL_ELEVEN.forEach(sql::update);
    sql.update(OVERLOAD);
    sql.update("INSERT INTO reports VALUES ('{1,6}')");
  }

  static void readLevelEleven(SqlClient sql) {
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', grades, ('("(3)",{4})'::visit).at, (SELECT sum(n) FROM numbers), aged(), extname)
                FROM reports, pg_extension WHERE extname = 'pg_trgm'
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("{1,6} (3) 250 41 pg_trgm");
    assertThatThrownBy(() -> sql.update("INSERT INTO reports VALUES ('{7}')"))
        .hasMessageContaining("grade_check");
  }

  static void writeLease(HalcyonClient client) {
    long lease = client.leases().create(Duration.ofDays(365));
    client.put("lease", Long.toString(lease));
    client.put("attached", "", WriteOptions.DEFAULT.withLease(lease));
    client.put("detached", "", WriteOptions.DEFAULT.withLease(lease));
    client.put("detached", "stays");
    client.put(
        "token", Long.toString(client.locks().campaign("chair", lease, "ada").fence().token()));
  }

  /// Passes whether or not the recorded lease has expired by now.
  static void readLease(HalcyonClient client) {
    var _ = client.leases().revoke(Long.parseLong(client.get("lease").orElseThrow().text()));
    try (Lease lease = client.leases().grant(PATIENCE);
        HeldLock next = client.locks().tryLock("chair", lease.id(), PATIENCE).orElseThrow()) {
      assertThat(next.fence().token())
          .isGreaterThan(Long.parseLong(client.get("token").orElseThrow().text()));
    }
    assertThat(client.get("attached")).isEmpty();
    assertThat(client.get("detached").map(Entry::text)).contains("stays");
  }

  static void writeLevelTwelve(SqlClient sql) {
    sql.update(
        """
        CREATE ROLE porter; CREATE TABLE doors (n int); CREATE TABLE rooms (n int);
        ALTER TABLE doors OWNER TO porter; GRANT SELECT, DELETE ON rooms TO porter
        """);
    sql.update("GRANT INSERT ON rooms TO porter; REVOKE DELETE ON rooms FROM porter");
    sql.update("ALTER TABLE rooms ADD floor int; INSERT INTO rooms VALUES (1, 1), (2, 1)");
    sql.update("ANALYZE rooms");
  }

  static void readLevelTwelve(SqlClient sql) {
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', tableowner, reltuples, has_table_privilege('porter', 'rooms', 'SELECT'),
                  has_table_privilege('porter', 'rooms', 'INSERT'), has_table_privilege('porter', 'rooms', 'DELETE'))
                FROM pg_tables, pg_class WHERE tablename = 'doors' AND relname = 'rooms'
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("porter 2 t t f");
  }

  /// The last statement is large enough to be ingested, and leaves staged files in the logs.
  static void writeLevelThirteen(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    sql.update(LOCAL_INDEX);
    sql.update("ANALYZE orders");
    var _ = cluster.splitShard(1);
    sql.update(
        "CREATE TABLE loaded AS SELECT i, repeat('x', 500) v FROM generate_series(1, 6000) i");
  }

  static void readLevelThirteen(EmbeddedCluster cluster) {
    SqlClient sql = cluster.client().sql();
    assertThat(
            cluster
                .router()
                .view()
                .current()
                .shardsOf(new byte[] {StoredKey.KV}, new byte[] {StoredKey.SQL}))
        .containsExactly(1, 2, 3);
    sql.query("SELECT bt_index_check('by_total')");
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', sum(i), sum(length(v)), (SELECT customer FROM orders WHERE total = 43),
                  (SELECT reloptions FROM pg_class WHERE relname = 'by_total'))
                FROM loaded
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("18003000 3000000 c2 {local=true}");
  }
}
