package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import java.util.List;
import java.util.Objects;

/// The features of release 0.1.0 in the archives of {@link RecordedFormatIT}.
final class LevelTen {
  private static final SqlOptions SHOP = SqlOptions.DEFAULT.in("shop");

  private static final List<String> INVERTED =
      List.of(
          "CREATE INDEX terms ON kinds USING gin (j, j jsonb_path_ops, a, t gin_trgm_ops, n, u, ts, m)",
          "CREATE PROCEDURE find(element int, OUT found int) LANGUAGE sql SECURITY DEFINER"
              + " AS 'SELECT id FROM kinds WHERE element = ANY (a)'");

  private static final List<String> POLICIES =
      List.of(
          "CREATE TABLE people (mail citext PRIMARY KEY, words tsvector, asked tsquery)",
          "CREATE INDEX lexemes ON kinds USING gin (to_tsvector('german', t))",
          "CREATE POLICY few ON orders USING (customer IN (SELECT 'c' || id FROM kinds))",
          "ALTER TABLE orders ENABLE ROW LEVEL SECURITY",
          "CREATE VIEW own WITH (security_invoker) AS TABLE orders",
          "CREATE ROLE auditor BYPASSRLS",
          "CREATE TABLE wide AS SELECT repeat('w', 1100000) AS v");

  private static final String MARKS =
      """
      CREATE TABLE marks (a int);
      CREATE FUNCTION seat() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF tg_op = 'DELETE' THEN INSERT INTO seats TABLE was; ELSE INSERT INTO seats VALUES (length(tg_op)); END IF;
        RETURN NULL;
      END $$;
      """;

  private static final List<String> TRIGGERS =
      List.of(
          "CREATE TABLE seats (n int UNIQUE INITIALLY DEFERRED)",
          "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON marks INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION seat()",
          "CREATE TRIGGER gone AFTER DELETE ON marks REFERENCING OLD TABLE AS was EXECUTE FUNCTION seat()",
          "CREATE TRIGGER emptied AFTER TRUNCATE ON marks EXECUTE FUNCTION seat()",
          "CREATE TYPE pair AS (n int, word varchar(3))",
          "CREATE FUNCTION marked(mark marks) RETURNS int RETURN mark.a",
          "CREATE FUNCTION half(n int) RETURNS int IMMUTABLE RETURN n / 2; CREATE INDEX halves ON marks (half(a))",
          "COMMENT ON CONSTRAINT kinds_pkey ON kinds IS 'first'");

  private static final List<String> POLYMORPHISM =
      List.of(
          "CREATE TABLE documents (j jsonb PRIMARY KEY); INSERT INTO documents VALUES ('[]'), ('{\"a\": [1.5, true, null, \"s\"]}')",
          "CREATE FUNCTION twice(anyelement) RETURNS anyarray LANGUAGE sql AS 'SELECT ARRAY[$1, $1]'",
          """
          CREATE FUNCTION spend() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.sum := 5; RETURN NEW; END';
          CREATE TRIGGER spend INSTEAD OF INSERT ON spenders FOR EACH ROW EXECUTE FUNCTION spend()
          """);

  private static final List<String> RANGES =
      List.of(
          """
          CREATE TABLE stays (room int, nights daterange, prices nummultirange UNIQUE, EXCLUDE USING gist (nights WITH &&, room WITH =));
          INSERT INTO stays VALUES (1, '[2026-01-01,2026-01-05]', '{(,1.50],[3,4)}'), (1, 'empty', '{}')
          """,
          "ALTER TABLE orders ADD EXCLUDE (id WITH =)",
          "CREATE INDEX spans ON orders (numrange(0, total))",
          "CREATE DOMAIN term AS tstzrange",
          "CREATE FUNCTION extent(anyrange) RETURNS anyelement LANGUAGE sql AS 'SELECT upper($1) - lower($1)'");

  private static final List<String> KEYS_AND_OWNERS =
      List.of(
          "CREATE TABLE lines (n int, bill int, PRIMARY KEY (n, bill)) DISTRIBUTE BY (bill)",
          """
          CREATE ROLE scribe; CREATE TABLE ledger (n int); ALTER TABLE ledger OWNER TO scribe;
          REVOKE DELETE ON ledger FROM scribe
          """);

  private LevelTen() {}

  static void write(SqlClient sql) {
    writeDatabase(sql);
    INVERTED.forEach(sql::update);
    writePolicies(sql);
    writeTriggers(sql);
    POLYMORPHISM.forEach(sql::update);
    RANGES.forEach(sql::update);
    KEYS_AND_OWNERS.forEach(sql::update);
  }

  static void read(SqlClient sql) {
    readKeysAndOwners(sql);
    readRanges(sql);
    readPolymorphism(sql);
    readTriggers(sql);
    readPolicies(sql);
    sql.query("SELECT bt_index_check('terms')");
    assertThat(sql.query("CALL find(3, NULL)").getFirst().getLong(0)).isOne();
    assertThat(
            sql.with(SHOP)
                .query("UPDATE t SET a = a RETURNING current_setting('lock_timeout') || a"))
        .extracting(row -> row.getString(0))
        .containsExactly("3sx!");
  }

  private static void writeDatabase(SqlClient sql) {
    sql.update("CREATE USER ada CREATEDB; CREATE DATABASE shop OWNER ada");
    sql.update("ALTER DATABASE shop SET lock_timeout = '3s'");
    sql.with(SHOP).update("CREATE TABLE t AS SELECT 'x' AS a");
    sql.with(SHOP)
        .update(
            """
            CREATE FUNCTION loud(word text, mark text DEFAULT '!') RETURNS text IMMUTABLE SET search_path = '' RETURN word || mark;
            CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN NEW.a := loud(NEW.a); RETURN NEW; END';
            CREATE TRIGGER shout BEFORE UPDATE OF a ON t FOR EACH ROW WHEN (OLD.a = 'x') EXECUTE FUNCTION shout()
            """);
  }

  private static void writePolicies(SqlClient sql) {
    POLICIES.forEach(sql::update);
    sql.update("INSERT INTO people VALUES ('Äda', 'a:1B,2', 'a:* <2> !b')");
    sql.update("CREATE ROLE clerk; GRANT SELECT ON kinds, orders, own, people, wide TO clerk");
  }

  private static void readPolicies(SqlClient sql) {
    sql.query("SELECT bt_index_check('lexemes'), bt_index_check('people_pkey')");
    String read =
        sql.transact(session -> {
          session.update("SET LOCAL ROLE clerk");
          return Objects.requireNonNull(
              session
                  .query(
                      "SELECT concat_ws(' ', mail, words, asked, length(v), (SELECT count(*) FROM own))"
                          + " FROM people, wide WHERE mail = 'äDA'")
                  .getFirst()
                  .getString(0));
        });
    assertThat(read).isEqualTo("Äda 'a':1B,2 'a':* <2> !'b' 1100000 20");
  }

  private static void writeTriggers(SqlClient sql) {
    sql.update(MARKS + String.join(";", TRIGGERS));
  }

  private static void readTriggers(SqlClient sql) {
    sql.update(
        "INSERT INTO seats VALUES (6), (6); INSERT INTO marks VALUES (1); DELETE FROM seats");
    assertThat(
            sql.query(
                    """
                    SELECT concat(marked(m), (2, 'long')::pair, bt_index_check('halves'), obj_description(c.oid, 'pg_constraint'))
                    FROM marks m, pg_constraint c WHERE half(a) = 0 AND conname = 'kinds_pkey'
                    """)
                .getFirst()
                .getString(0))
        .isEqualTo("1(2,lon)first");
    sql.update("DELETE FROM marks");
    sql.update("TRUNCATE marks");
    assertThat(sql.query("SELECT n FROM seats ORDER BY n"))
        .extracting(row -> row.getLong(0))
        .containsExactly(1L, 6L, 8L);
  }

  private static void readPolymorphism(SqlClient sql) {
    assertThat(
            sql.query("INSERT INTO spenders VALUES ('x') RETURNING twice(sum)::text")
                .getFirst()
                .getString(0))
        .isEqualTo("{5,5}");
    sql.query("SELECT bt_index_check('documents_pkey')");
    assertThat(sql.query("SELECT FROM documents WHERE j = '{\"a\": [1.50, true, null, \"s\"]}'"))
        .hasSize(1);
  }

  private static void readRanges(SqlClient sql) {
    sql.query("SELECT bt_index_check('spans'), bt_index_check('stays_prices_key')");
    assertThat(
            sql.query(
                "SELECT concat(nights, prices, extent(int4range(1, 3))) FROM stays ORDER BY prices"))
        .extracting(row -> row.getString(0))
        .containsExactly("empty{}2", "[2026-01-01,2026-01-06){(,1.50],[3,4)}2");
    assertThatThrownBy(() -> sql.update("INSERT INTO stays VALUES (1, '[2026-01-05,)')"))
        .hasMessageContaining("exclusion constraint");
  }

  private static void readKeysAndOwners(SqlClient sql) {
    assertThat(
            sql.query(
                "SELECT FROM pg_constraint WHERE pg_get_constraintdef(oid) = 'PRIMARY KEY (n, bill)'"))
        .hasSize(1);
    assertThat(sql.query("SELECT WHERE has_table_privilege('scribe', 'ledger', 'DELETE')"))
        .isEmpty();
  }
}
