package io.halcyon.integration.everything;

import static io.halcyon.integration.everything.ObjectSample.inCluster;
import static io.halcyon.integration.everything.ObjectSample.inDatabase;

import io.halcyon.sql.function.Extension;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A sample of every kind of object, in the order of their dependencies. To cover a new kind or a
/// new property, add a sample here. `SampleDatabaseTest` then fails until an {@link Aspect} shows
/// it.
public final class ObjectSamples {
  private ObjectSamples() {}

  /// @param conninfo the source of a subscription that never connects
  public static List<ObjectSample> all(String conninfo) {
    return Stream.of(
            cluster(),
            types(),
            routines(),
            tables(),
            views(),
            replication(conninfo),
            access(),
            comments())
        .flatMap(List::stream)
        .toList();
  }

  private static List<ObjectSample> cluster() {
    return List.of(
        inCluster(
            """
            CREATE ROLE sample_owner CREATEDB;
            CREATE ROLE sample_reader LOGIN CONNECTION LIMIT 5 PASSWORD 'sample' VALID UNTIL '2100-01-01 00:00+00';
            CREATE ROLE sample_group NOINHERIT;
            GRANT sample_group TO sample_reader;
            ALTER ROLE sample_reader SET work_mem = '8MB'
            """),
        inCluster("GRANT pg_read_all_stats TO sample_group"),
        inCluster("GRANT sample_group TO sample_owner WITH ADMIN OPTION"),
        inCluster("CREATE TABLESPACE sample_space OWNER sample_owner LOCATION ''"),
        inCluster(
            """
            CREATE DATABASE sample_empty OWNER sample_owner;
            ALTER DATABASE sample_empty SET timezone = 'Asia/Tokyo';
            REVOKE CONNECT ON DATABASE sample_empty FROM PUBLIC
            """));
  }

  private static List<ObjectSample> types() {
    return List.of(
        inDatabase(
            Stream.of(Extension.values())
                // A copy changes its tables, and PostgreSQL lacks it. ScheduledSqlIT covers it.
                .filter(each -> each != Extension.PG_CRON)
                // PostgreSQL lacks it too, and it has no objects.
                .filter(each -> each != Extension.PGAUDIT)
                .map(each ->
                    "CREATE EXTENSION IF NOT EXISTS \"%s\" CASCADE".formatted(each.sqlName()))
                .collect(Collectors.joining(";\n"))),
        inDatabase("CREATE SCHEMA typed;\nCREATE SCHEMA objects"),
        inDatabase(
            """
            CREATE COLLATION objects.german (provider = icu, locale = 'de');
            CREATE COLLATION objects.caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)
            """),
        inDatabase(
            """
            CREATE TYPE objects.mood AS ENUM ('sad', 'happy');
            ALTER TYPE objects.mood ADD VALUE 'so so' BEFORE 'happy';
            ALTER TYPE objects.mood RENAME VALUE 'happy' TO 'glad'
            """),
        inDatabase(
            "CREATE DOMAIN objects.positive AS int DEFAULT 1 CONSTRAINT above_zero CHECK (VALUE > 0)"),
        inDatabase(
            """
            CREATE TYPE objects.pair AS (mood objects.mood, dropped int, note text COLLATE objects.german);
            ALTER TYPE objects.pair DROP ATTRIBUTE dropped
            """),
        inDatabase(
            "CREATE TYPE objects.moods AS RANGE (subtype = objects.mood, multirange_type_name = objects.mood_set)"),
        inDatabase("CREATE TYPE objects.span AS RANGE (subtype = text, collation = objects.german)")
            .withQueries("SELECT objects.span_multirange(objects.span('a', 'B')) @> 'ä'::text"),
        inDatabase(
            """
            CREATE TABLE objects.place (id int PRIMARY KEY, dropped text, name text);
            ALTER TABLE objects.place DROP dropped
            """));
  }

  private static List<ObjectSample> routines() {
    return List.of(
        inDatabase(
                """
                CREATE FUNCTION objects.plus(a int, b int DEFAULT 1) RETURNS int IMMUTABLE STRICT RETURN a + b;
                CREATE FUNCTION objects.rank_of(objects.mood) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT length($1::text)';
                CREATE FUNCTION objects.pairs(VARIADIC notes text[]) RETURNS SETOF objects.pair LANGUAGE sql
                  SECURITY DEFINER SET search_path = objects AS 'SELECT ''sad''::mood, unnest(notes)';
                CREATE FUNCTION objects.stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.note = TG_ARGV[0]; RETURN NEW; END';
                CREATE PROCEDURE objects.double(INOUT n objects.positive) LANGUAGE plpgsql AS 'BEGIN n = 2 * n; END';
                CREATE AGGREGATE objects.total(int) (sfunc = objects.plus, stype = int, initcond = '100')
                """)
            .withQueries(
                """
                SELECT objects.plus(1), objects.total(n) FROM generate_series(1, 3) n;
                SELECT * FROM objects.pairs('a', 'b');
                CALL objects.double(2)
                """),
        inDatabase(
                "CREATE OPERATOR objects.<+> (FUNCTION = objects.plus, LEFTARG = int, RIGHTARG = int)")
            .withQueries("SELECT 1 OPERATOR(objects.<+>) 2"),
        inDatabase("CREATE CAST (objects.mood AS int) WITH FUNCTION objects.rank_of AS ASSIGNMENT")
            .withQueries("SELECT 'glad'::objects.mood::int"),
        inDatabase(
            "CREATE TEXT SEARCH DICTIONARY objects.stems (TEMPLATE = snowball, LANGUAGE = english, STOPWORDS = english)"),
        inDatabase(
                """
                CREATE TEXT SEARCH CONFIGURATION objects.words (COPY = simple);
                ALTER TEXT SEARCH CONFIGURATION objects.words ALTER MAPPING FOR asciiword, word WITH unaccent, objects.stems
                """)
            .withQueries("SELECT to_tsvector('objects.words', 'the cafés')"),
        inDatabase(
                "CREATE SEQUENCE objects.ticket AS smallint START 5 INCREMENT 5 MAXVALUE 500 CYCLE")
            .withRows("SELECT setval('objects.ticket', 45)"));
  }

  private static List<ObjectSample> tables() {
    return List.of(
        inDatabase(
                """
                CREATE TABLE objects.account (
                  id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text COLLATE objects.caseless NOT NULL UNIQUE,
                  mood objects.mood DEFAULT 'so so', ticket int DEFAULT nextval('objects.ticket'), note text,
                  next int GENERATED ALWAYS AS (objects.plus(id, 1)) STORED, CHECK (mood <> 'sad' OR id > 1));
                CREATE INDEX ON objects.account (mood DESC NULLS LAST, objects.plus(id, 2)) INCLUDE (note) WHERE mood > 'sad';
                CREATE TRIGGER stamp BEFORE INSERT ON objects.account FOR EACH ROW WHEN (NEW.mood = 'glad')
                  EXECUTE FUNCTION objects.stamp('stamped')
                """)
            .withRows(
                "INSERT INTO objects.account (name, mood, ticket) VALUES ('Ann', 'glad', 1), ('Bo', 'sad', 2)")
            .withDrops("ALTER TABLE objects.account ADD added objects.pair DEFAULT '(glad,later)'")
            .withQueries("SELECT id FROM objects.account WHERE name = 'ANN'"),
        inDatabase(
                """
                CREATE TABLE objects.booking (
                  id serial PRIMARY KEY, account int REFERENCES objects.account ON DELETE CASCADE DEFERRABLE,
                  seat int UNIQUE DEFERRABLE INITIALLY DEFERRED, during int4range,
                  UNIQUE NULLS NOT DISTINCT (account, during), EXCLUDE USING gist (account WITH =, during WITH &&))
                  TABLESPACE sample_space
                """)
            .withRows("INSERT INTO objects.booking VALUES (1, 1, 1, '[1,3)'), (2, 1, 2, '[3,5)')"),
        inDatabase(
                """
                CREATE TABLE objects.document (
                  id int PRIMARY KEY, body text, data jsonb, tags objects.mood[], path ltree, box cube, embedding vector(2));
                CREATE INDEX ON objects.document USING gin (to_tsvector('objects.words', body));
                CREATE INDEX ON objects.document USING gin (body gin_trgm_ops, data, tags, id);
                CREATE INDEX ON objects.document USING gin (data jsonb_path_ops);
                CREATE INDEX ON objects.document USING gist (path);
                CREATE INDEX ON objects.document USING gist (box);
                CREATE INDEX ON objects.document USING hash (body);
                CREATE INDEX ON objects.document USING hnsw (embedding vector_cosine_ops)
                """)
            .withRows(
                """
                INSERT INTO objects.document VALUES (1, 'the cafés', '{"a": [1]}', '{sad,glad}', 'a.b', '(1,2)', '[1,0]'),
                  (2, 'other words', '{"b": 2}', '{}', 'c', '(3,4)', '[0,1]')
                """)
            .withQueries(
                """
                SELECT id FROM objects.document WHERE to_tsvector('objects.words', body) @@ 'cafe';
                SELECT id FROM objects.document WHERE tags @> '{glad}';
                SELECT id FROM objects.document ORDER BY embedding <=> '[0.1,1]' LIMIT 1
                """),
        inDatabase(
                """
                CREATE TABLE objects.contact (id int PRIMARY KEY, dropped text, town text);
                CREATE DOMAIN objects.contacts AS objects.contact[];
                CREATE TABLE objects.no_key (one objects.contact, many objects.contacts, nothing text);
                ALTER TABLE objects.no_key REPLICA IDENTITY FULL;
                CREATE TABLE objects.large (id int PRIMARY KEY, contact objects.contact)
                """)
            .withRows(
                """
                INSERT INTO objects.no_key SELECT c, ARRAY[c] FROM (SELECT ROW(1, '@', 'north')::objects.contact c) s,
                  generate_series(1, 2);
                INSERT INTO objects.large VALUES (1, ROW(1, '@', repeat('out of line ', 90000)))
                """
                    .replace("@", SampleTable.DROPPED))
            .withDrops("ALTER TABLE objects.contact DROP dropped"),
        inDatabase(
                """
                CREATE TABLE objects.event (account int, at date, kind text, PRIMARY KEY (account, at)) PARTITION BY RANGE (at);
                CREATE TABLE objects.event_old PARTITION OF objects.event FOR VALUES FROM (MINVALUE) TO ('2020-01-01')
                  PARTITION BY HASH (account);
                CREATE TABLE objects.event_old_0 PARTITION OF objects.event_old FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                CREATE TABLE objects.event_rest (kind text, at date NOT NULL, account int NOT NULL);
                ALTER TABLE objects.event ATTACH PARTITION objects.event_rest DEFAULT;
                CREATE INDEX ON objects.event (lower(kind));
                ALTER TABLE objects.event ADD FOREIGN KEY (account) REFERENCES objects.account;
                CREATE TABLE objects.line (account int, n int, PRIMARY KEY (account, n)) DISTRIBUTE BY (account)
                """)
            .withRows(
                """
                INSERT INTO objects.event VALUES (1, '2019-01-01', 'A'), (2, '2021-01-01', 'B');
                INSERT INTO objects.line VALUES (1, 1), (1, 2), (2, 1)
                """));
  }

  private static List<ObjectSample> views() {
    return List.of(
        inDatabase(
                """
                CREATE VIEW objects.glad WITH (security_barrier) AS
                  SELECT id, name, mood FROM objects.account WHERE mood = 'glad' WITH CHECK OPTION;
                CREATE VIEW objects.sums WITH (security_invoker) AS
                  SELECT objects.total(id OPERATOR(objects.<+>) 1) AS total, 'objects.account'::regclass AS source FROM objects.glad
                """)
            .withQueries("TABLE objects.glad;\nTABLE objects.sums"),
        inDatabase(
                """
                CREATE MATERIALIZED VIEW objects.saved AS SELECT one, count(*) FROM objects.no_key GROUP BY one;
                CREATE UNIQUE INDEX ON objects.saved (count) INCLUDE (one)
                """)
            .withRows("REFRESH MATERIALIZED VIEW objects.saved"));
  }

  private static List<ObjectSample> replication(String conninfo) {
    return List.of(
        inDatabase(
            """
            CREATE PUBLICATION everything FOR ALL TABLES;
            CREATE PUBLICATION some_rows FOR TABLE objects.account (id, mood) WHERE (id > 1), objects.event
              WITH (publish = 'insert', publish_via_partition_root);
            CREATE PUBLICATION one_schema FOR TABLES IN SCHEMA typed
            """),
        inDatabase(
            "CREATE SUBSCRIPTION unconnected CONNECTION %s PUBLICATION everything WITH (connect = false, slot_name = NONE)"
                .formatted(Sql.literal(conninfo))));
  }

  /// Each line is a sample of its own, so each must change an {@link Aspect}.
  private static List<ObjectSample> access() {
    return """
    ALTER SCHEMA objects OWNER TO sample_owner
    GRANT USAGE ON SCHEMA objects TO sample_group
    ALTER TABLE objects.account OWNER TO sample_owner
    GRANT SELECT ON objects.account TO sample_reader WITH GRANT OPTION
    GRANT UPDATE (note) ON objects.account TO sample_group
    GRANT SELECT ON objects.glad TO PUBLIC
    GRANT USAGE ON SEQUENCE objects.ticket TO sample_reader
    ALTER FUNCTION objects.pairs OWNER TO sample_owner
    REVOKE EXECUTE ON PROCEDURE objects.double FROM PUBLIC
    ALTER TYPE objects.mood OWNER TO sample_owner
    REVOKE USAGE ON TYPE objects.span FROM PUBLIC
    GRANT USAGE ON TYPE objects.span TO sample_reader
    GRANT EXECUTE ON FUNCTION pg_reload_conf() TO sample_reader
    ALTER DEFAULT PRIVILEGES FOR ROLE sample_owner GRANT USAGE ON TYPES TO sample_group
    ALTER DEFAULT PRIVILEGES FOR ROLE sample_owner IN SCHEMA objects GRANT SELECT ON TABLES TO sample_group
    ALTER TABLE objects.account ENABLE ROW LEVEL SECURITY
    CREATE POLICY glad ON objects.account FOR UPDATE TO sample_group USING (mood = 'glad') WITH CHECK (id > 0)
    """
        .lines()
        .map(ObjectSample::inDatabase)
        .toList();
  }

  private static List<ObjectSample> comments() {
    return """
    SCHEMA objects
    TABLE objects.account
    COLUMN objects.no_key.many
    INDEX objects.event_lower_idx
    CONSTRAINT account_pkey ON objects.account
    TRIGGER stamp ON objects.account
    POLICY glad ON objects.account
    VIEW objects.glad
    TYPE objects.mood
    DOMAIN objects.positive
    COLUMN objects.pair.note
    COLLATION objects.german
    FUNCTION objects.plus
    OPERATOR objects.<+> (int, int)
    CAST (objects.mood AS int)
    TEXT SEARCH CONFIGURATION objects.words
    TEXT SEARCH DICTIONARY objects.stems
    PUBLICATION everything
    """
        .lines()
        .map(object -> inDatabase("COMMENT ON %s IS 'about %s'".formatted(object, object)))
        .toList();
  }
}
