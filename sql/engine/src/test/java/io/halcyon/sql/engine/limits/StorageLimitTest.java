package io.halcyon.sql.engine.limits;

import static io.halcyon.sql.engine.limits.LimitedTenant.refused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StorageLimitTest {
  private final LimitedTenant tenant = new LimitedTenant();
  private final SessionRunner admin = tenant.admin;
  private final SessionRunner ann = tenant.ann;

  /// Returns a query for rows of about 1 kB.
  private static String rows(int first, int last) {
    return "SELECT i, repeat('x', 1000) FROM generate_series(%d, %d) i".formatted(first, last);
  }

  private void limit(String size) {
    admin.run("ALTER DATABASE shop SET halcyon.max_stored_bytes = '%s'".formatted(size));
  }

  /// Stores 200 kB, and then limits the database to half of that.
  private void goAboveTheLimit() {
    ann.run("CREATE TABLE t (id int PRIMARY KEY, v text, seen timestamptz)");
    ann.run("INSERT INTO t " + rows(1, 200));
    limit("100kB");
  }

  @Test
  void everyPathThatGrowsDataIsRefused() {
    goAboveTheLimit();
    assertThat(refused(ann, "53400", "INSERT INTO t VALUES (0, '')"))
        .isEqualTo(
            "size of stored data exceeds halcyon.max_stored_bytes (100kB) of database \"shop\"");
    for (String sql :
        List.of(
            "UPDATE t SET v = v || 'more'",
            "UPDATE t SET v = '%s' WHERE id = 1".formatted("y".repeat(1100)),
            "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET v = t.v || 'more'",
            "MERGE INTO t USING (SELECT 0 n) s ON id = n WHEN NOT MATCHED THEN INSERT VALUES (n)",
            "WITH w AS (INSERT INTO t VALUES (0) RETURNING id) TABLE w",
            "DO 'BEGIN INSERT INTO t VALUES (0); EXCEPTION WHEN OTHERS THEN NULL; END'",
            "CREATE TABLE u AS TABLE t",
            "CREATE TABLE u AS SELECT generate_series(1, 6000)",
            "CREATE MATERIALIZED VIEW m AS TABLE t",
            "CREATE INDEX ON t (seen)",
            "CREATE INDEX ON t USING gin (to_tsvector('simple', id::text))",
            "SELECT 1; CREATE INDEX ON t (seen)",
            "ALTER TABLE t ADD w text DEFAULT random()::text")) {
      refused(ann, "53400", sql);
    }
    ann.toCopy.add("0\tx\n".getBytes(UTF_8));
    refused(ann, "53400", "COPY t (id, v) FROM STDIN");
    refused(admin, "53400", "INSERT INTO t VALUES (0, '')");
    assertThat(ann.run("SELECT count(*), sum(length(v)) FROM t")).containsExactly("200,200000");
  }

  @Test
  void aTenantAboveItsLimitCanDoWhatAddsNothing() {
    goAboveTheLimit();
    admin.run("ALTER DATABASE shop RESET ALL");
    ann.run(
        """
        CREATE INDEX ON t (seen) INCLUDE (v);
        CREATE TABLE child (parent int REFERENCES t ON DELETE CASCADE,
            other int REFERENCES t ON DELETE SET NULL);
        INSERT INTO child VALUES (1, 2), (3, 1);
        CREATE TABLE history (id int);
        CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN INSERT INTO history VALUES (OLD.id); RETURN OLD; END';
        CREATE TRIGGER keep BEFORE DELETE ON t FOR EACH ROW EXECUTE FUNCTION keep();
        CREATE MATERIALIZED VIEW m AS SELECT id FROM t;
        CREATE TABLE plain (id int PRIMARY KEY, v text, n int);
        INSERT INTO plain VALUES (1, 'some text', 2000000)
        """);
    limit("100kB");
    ann.run("DELETE FROM t WHERE id = 1");
    ann.run("BEGIN; INSERT INTO history VALUES (5); DELETE FROM t WHERE id = 5; COMMIT");
    ann.run("UPDATE t SET v = upper(v)");
    ann.run("UPDATE plain SET n = 1000000");
    ann.run("UPDATE plain SET n = n + 1 WHERE id = 1");
    ann.run("UPDATE plain SET v = 'less' WHERE id = 1");
    ann.run("REFRESH MATERIALIZED VIEW m");
    ann.run("CREATE TEMP TABLE scratch AS TABLE t");
    ann.run("TRUNCATE child; DROP TABLE plain");
    refused(ann, "53400", "INSERT INTO history VALUES (0)");
  }

  @Test
  void anUpdateOfANumberCannotStoreTheDefaultsOfNewColumns() {
    goAboveTheLimit();
    ann.run(
        "ALTER TABLE t ADD n int DEFAULT 0, ADD w text DEFAULT '%s'".formatted("w".repeat(500)));
    refused(ann, "53400", "UPDATE t SET n = 1");
    refused(ann, "53400", "UPDATE t SET n = 1 WHERE id = 1");
  }

  @Test
  void writesPassAgainAfterRoomIsMade() {
    goAboveTheLimit();
    for (String sql : List.of("DELETE FROM t WHERE id > 50", "TRUNCATE t")) {
      refused(ann, "53400", "INSERT INTO t VALUES (0)");
      ann.run(sql);
      ann.run("INSERT INTO t VALUES (0); DELETE FROM t");
      limit("1GB");
      ann.run("INSERT INTO t " + rows(1, 200));
      limit("100kB");
    }
    ann.run("DROP TABLE t; CREATE TABLE u AS " + rows(1, 50));
  }

  @Test
  void rolledBackWritesCountNeitherWay() {
    goAboveTheLimit();
    ann.run("BEGIN; SAVEPOINT s; DELETE FROM t; ROLLBACK TO s; INSERT INTO t VALUES (0)");
    refused(ann, "53400", "COMMIT");
    ann.run("BEGIN; DELETE FROM t WHERE id = 1; SAVEPOINT s");
    refused(ann, "53400", "INSERT INTO t " + rows(201, 3000));
    ann.run("ROLLBACK TO s; COMMIT");
    assertThat(ann.run("SELECT count(*) FROM t")).containsExactly("199");
  }

  @Test
  void roomThatIsFreedCountsOnce() {
    ann.run("CREATE TABLE a (id int PRIMARY KEY, v text); CREATE TABLE b (LIKE a)");
    ann.run("INSERT INTO a " + rows(1, 200) + "; CREATE INDEX wide ON a (id) INCLUDE (v)");
    limit("500kB");
    String refill = "; INSERT INTO a " + rows(1, 200);
    for (String frees :
        List.of(
            "DELETE FROM a; TRUNCATE a" + refill,
            "DELETE FROM a; DROP TABLE a; INSERT INTO b " + rows(1, 400),
            "DELETE FROM a; DROP INDEX wide; INSERT INTO b " + rows(1, 400),
            "UPDATE a SET v = ''; DROP INDEX wide; INSERT INTO b " + rows(1, 400),
            "DELETE FROM a; ALTER TABLE a ALTER id TYPE bigint" + refill)) {
      ann.run("BEGIN; " + frees + "; INSERT INTO b " + rows(1001, 1150));
      refused(ann, "53400", "COMMIT");
    }
    ann.run("BEGIN; UPDATE a SET v = upper(v); TRUNCATE a" + refill + "; COMMIT");
    ann.run("BEGIN; DELETE FROM a; TRUNCATE a" + refill + "; COMMIT");
    refused(ann, "53400", "INSERT INTO b " + rows(1, 150));
  }

  @Test
  void aRewriteInTheBackgroundUsesTheRoomThatItFrees() {
    ann.run("CREATE TABLE a (id int PRIMARY KEY, v text); CREATE TABLE b (LIKE a)");
    ann.run("INSERT INTO a SELECT i, repeat('x', 50) FROM generate_series(1, 6000) i");
    ann.run("ANALYZE a");
    limit("600kB");
    ann.run("BEGIN; ALTER TABLE a ALTER id TYPE bigint; INSERT INTO b " + rows(1, 300));
    refused(ann, "53400", "COMMIT");
    ann.run("ALTER TABLE a ALTER id TYPE bigint");
  }

  @Test
  void aTableMustFitItsNewOwnersLimit() {
    ann.run("CREATE TABLE t AS " + rows(1, 200) + "; CREATE TABLE small AS " + rows(1, 10));
    admin.run(
        """
        CREATE ROLE bea ROLE ann; GRANT CREATE ON SCHEMA public TO bea;
        ALTER ROLE bea SET halcyon.max_stored_bytes = '100kB';
        ALTER ROLE ann SET halcyon.max_stored_bytes = '1MB'
        """);
    assertThat(refused(ann, "53400", "ALTER TABLE t OWNER TO bea")).endsWith("role \"bea\"");
    refused(admin, "53400", "REASSIGN OWNED BY ann TO bea");
    ann.run("BEGIN; CREATE TABLE u AS TABLE t; ALTER TABLE u OWNER TO bea");
    refused(ann, "53400", "COMMIT");
    ann.run("ALTER TABLE small OWNER TO bea");
  }

  @Test
  void manySmallTransactionsStopAtTheLimit() {
    ann.run("CREATE TABLE t (id int PRIMARY KEY, v text)");
    admin.run("ALTER ROLE ann SET halcyon.max_stored_bytes = '100kB'");
    int stored = 0;
    while (stored < 200 && ann.sqlState("INSERT INTO t " + rows(stored, stored)) == null) {
      stored++;
    }
    assertThat(stored).isBetween(95, 102);
    assertThat(refused(ann, "53400", "INSERT INTO t " + rows(500, 505))).endsWith("role \"ann\"");
    admin.run("CREATE TABLE own AS " + rows(1, 200));
  }

  @Test
  void aHugeStatementStopsNearTheLimit() {
    ann.run("CREATE TABLE t (id int, v text); INSERT INTO t VALUES (0)");
    limit("2MB");
    for (String target : List.of("INSERT INTO t ", "CREATE TABLE u AS ")) {
      var error = Objects.requireNonNull(ann.ask(target + rows(1, 50_000)).error());
      assertThat(error.detail())
          .matches("It stores about \\d+ bytes, and [23]\\d{6} would be added.");
    }
    ann.run("INSERT INTO t " + rows(1, 1500));
  }

  @Test
  void anIndexBuildInTheBackgroundStopsNearTheLimit() {
    ann.run("CREATE TABLE t (id int PRIMARY KEY, v int)");
    ann.run("INSERT INTO t SELECT i, i FROM generate_series(1, 6000) i");
    ann.run("ANALYZE t");
    limit("1MB");
    AtomicInteger loaded = new AtomicInteger();
    tenant.storage.loading = _ -> loaded.incrementAndGet();
    refused(ann, "53400", "CREATE INDEX ON t (repeat(v::text, 200))");
    assertThat(loaded.get()).isBetween(1, 2000);
    ann.run("CREATE INDEX ON t (v)");
  }

  @Test
  void largeValuesCountAndAreCredited() {
    ann.run("CREATE TABLE t (id int PRIMARY KEY, v text)");
    limit("4MB");
    ann.run("INSERT INTO t VALUES (1, repeat('x', 3000000))");
    refused(ann, "53400", "INSERT INTO t VALUES (2, repeat('y', 3000000))");
    ann.run("UPDATE t SET v = repeat('z', 3000000)");
    ann.run("DELETE FROM t; INSERT INTO t VALUES (2, repeat('y', 3000000))");
  }

  @Test
  void aCopyOfADatabaseMustFitItsCreatorsLimit() {
    ann.run("CREATE TABLE t AS " + rows(1, 60));
    admin.run("ALTER ROLE ann CREATEDB; ALTER ROLE ann SET halcyon.max_stored_bytes = '150kB'");
    ann.run("CREATE DATABASE second TEMPLATE shop");
    refused(ann, "53400", "CREATE DATABASE third TEMPLATE shop");
    refused(ann, "53400", "INSERT INTO t " + rows(1, 60));
  }
}
