package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import java.util.List;

/// What format level 17 adds to the archives of {@link RecordedFormatIT}. It has a database of its
/// own, because its extensions and casts change the meaning of other statements.
final class LevelSeventeen {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("seventeen");

  /// Each of these needs the level, and none needs another.
  static final List<String> DEFINITIONS =
      List.of(
          "CREATE SCHEMA sent; CREATE PUBLICATION of_schema FOR TABLES IN SCHEMA sent WITH (publish_via_partition_root)",
          """
          CREATE TABLE parcels (id int PRIMARY KEY, code int NOT NULL UNIQUE, town text);
          ALTER TABLE parcels REPLICA IDENTITY USING INDEX parcels_code_key;
          CREATE PUBLICATION listed FOR TABLE parcels (id, code) WHERE (code > 0) WITH (publish = 'insert, update')
          """,
          "CREATE ROLE copier LOGIN REPLICATION",
          "CREATE SUBSCRIPTION recorded CONNECTION 'host=127.0.0.1 port=1 dbname=none' PUBLICATION absent"
              + " WITH (connect = false, slot_name = NONE)",
          """
          CREATE TABLE scalars (b varbit PRIMARY KEY, m money UNIQUE, a macaddr UNIQUE, w macaddr8, p point, x xml, ps point[]);
          CREATE INDEX ON scalars USING gist (p)
          """,
          """
          CREATE TYPE spot AS (gone int, x int, tags text[]);
          CREATE TYPE hours AS RANGE (subtype = time);
          CREATE TABLE items (id int PRIMARY KEY, name text);
          CREATE TABLE holders (k spot PRIMARY KEY, more spot[], i items, h hours UNIQUE, m hours_multirange,
            EXCLUDE USING gist (h WITH &&))
          """,
          """
          CREATE EXTENSION ltree; CREATE EXTENSION intarray; CREATE EXTENSION cube; CREATE EXTENSION earthdistance;
          CREATE TABLE searched (id int PRIMARY KEY, path ltree, paths ltree[], p lquery, w ltxtquery, q query_int,
            tags int[], c cube UNIQUE, e earth, span int4range);
          CREATE INDEX ON searched USING gist (path gist_ltree_ops (siglen = 100));
          CREATE INDEX ON searched USING gist (paths); CREATE INDEX ON searched USING gist (c);
          CREATE INDEX ON searched USING gist (span, id); CREATE INDEX ON searched USING gin (tags gin__int_ops)
          """,
          """
          CREATE FUNCTION near(int, int) RETURNS boolean LANGUAGE sql IMMUTABLE AS 'SELECT abs($1 - $2) < 2';
          CREATE OPERATOR =~= (function = near, leftarg = int, rightarg = int, commutator = =~=, negator = !~=)
          """,
          """
          CREATE TYPE depth AS ENUM ('low');
          CREATE FUNCTION score(depth) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 1';
          CREATE CAST (depth AS int) WITH FUNCTION score(depth) AS ASSIGNMENT
          """,
          """
          CREATE TEXT SEARCH DICTIONARY stems (template = snowball, language = english);
          CREATE TEXT SEARCH CONFIGURATION words (copy = simple)
          """);

  private static final List<String> USES =
      List.of(
          "INSERT INTO scalars VALUES (B'101100111', '12.34', '0a:1b:2c:3d:4e:5f', '0a1b2c3d4e5f6071', '(1.5,-2)',"
              + " '<a b=\"1\"/>', '{\"(0,1)\"}')",
          "INSERT INTO holders VALUES ((1, 2, '{x}'), '{\"(3,4,)\"}', (1, 'one'), '[09:00,10:00)', '{[01:00,02:00)}')",
          "ALTER TYPE spot DROP ATTRIBUTE gone",
          "INSERT INTO searched VALUES (1, 'a.b', '{a.c}', 'a.*', 'a & !b', '1 | 2', '{1,2}', '(1,2),(3,4)',"
              + " ll_to_earth(51.5, 0), '[1,5)')",
          "CREATE EXTENSION unaccent",
          "ALTER TEXT SEARCH CONFIGURATION words ALTER MAPPING FOR word, asciiword WITH unaccent, stems",
          """
          CREATE TABLE notes (id int PRIMARY KEY CHECK (id =~= 1), d depth, body text, tx xid8 DEFAULT pg_current_xact_id());
          CREATE INDEX ON notes USING gin (to_tsvector('words', body)); CREATE INDEX ON notes ((d::int));
          CREATE VIEW sampled AS SELECT id FROM notes TABLESAMPLE bernoulli (100) REPEATABLE (1)
          """,
          "INSERT INTO notes (id, d, body) VALUES (1, 'low', 'crêpes')",
          "SELECT pg_create_logical_replication_slot('recorded', 'pgoutput')");

  private LevelSeventeen() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE seventeen");
    SqlClient sql = cluster.with(DATABASE);
    DEFINITIONS.forEach(sql::update);
    USES.forEach(sql::update);
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    sql.query(
        """
        SELECT bt_index_check(indexrelid) FROM pg_index JOIN pg_class c ON c.oid = indrelid
        WHERE relname IN ('scalars', 'holders', 'searched', 'notes')
        """);
    readTypes(sql);
    readObjects(sql);
    readReplication(sql);
  }

  private static void readTypes(SqlClient sql) {
    assertThat(
            texts(
                sql,
                "SELECT concat_ws(' ', b, m, a, w, p, x, ps) FROM scalars WHERE b = B'101100111'"))
        .containsExactly(
            "101100111 $12.34 0a:1b:2c:3d:4e:5f 0a:1b:2c:3d:4e:5f:60:71 (1.5,-2) <a b=\"1\"/> {\"(0,1)\"}");
    assertThat(
            texts(
                sql,
                "SELECT concat_ws(' ', k, more, i, h, m) FROM holders WHERE k = '(2,{x})'::spot"))
        .containsExactly("(2,{x}) {\"(4,)\"} (1,one) [09:00:00,10:00:00) {[01:00:00,02:00:00)}");
    assertThatThrownBy(() -> sql.update("INSERT INTO holders (k, h) VALUES ('(3,)', '[09:30,)')"))
        .hasMessageContaining("exclusion constraint");
    assertThat(
            texts(
                sql,
                """
                SELECT concat_ws(' / ', path, paths, p, w, q, c, round(latitude(e)::numeric, 1)) FROM searched
                WHERE path <@ 'a' AND tags @@ q AND c && '(2,3)'
                """))
        .containsExactly("a.b / {a.c} / a.* / a & !b / 1 | 2 / (1, 2),(3, 4) / 51.5");
  }

  private static void readObjects(SqlClient sql) {
    assertThat(
            texts(
                sql,
                """
                SELECT concat_ws(' ', body, d::int, pg_current_xact_id() > tx) FROM notes JOIN sampled USING (id)
                WHERE to_tsvector('words', body) @@ to_tsquery('words', 'crepe')
                """))
        .containsExactly("crêpes 1 t");
    assertThatThrownBy(() -> sql.update("INSERT INTO notes (id) VALUES (3)"))
        .hasMessageContaining("notes_id_check");
  }

  /// Passes whether or not the recorded slot has lost its history by now.
  private static void readReplication(SqlClient sql) {
    assertThat(
            texts(
                sql,
                """
                SELECT concat_ws(' ', pubname, attnames, rowfilter, relreplident)
                FROM pg_publication_tables JOIN pg_class ON relname = tablename
                UNION ALL SELECT concat_ws(' ', pubname, pubviaroot, pnnspid::regnamespace)
                FROM pg_publication p JOIN pg_publication_namespace ON pnpubid = p.oid
                UNION ALL SELECT concat_ws(' ', subname, subenabled, subpublications) FROM pg_subscription
                UNION ALL SELECT concat_ws(' ', slot_name, plugin, database) FROM pg_replication_slots
                UNION ALL SELECT rolname FROM pg_roles WHERE rolreplication AND NOT rolsuper
                """))
        .containsExactlyInAnyOrder(
            "listed {id,code} (code > 0) i",
            "of_schema t sent",
            "recorded f {absent}",
            "recorded pgoutput seventeen",
            "copier");
    sql.query("SELECT pg_drop_replication_slot('recorded')");
  }

  private static List<String> texts(SqlClient sql, String query) {
    return sql.query(query).stream().map(row -> String.valueOf(row.getString(0))).toList();
  }
}
