package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.Command;
import io.halcyon.clients.LocalPostgres;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pg_dump` and `pg_restore`, between two clusters, and between a cluster and PostgreSQL.
@Tag("environment")
class DumpIT {
  private static final Path SCHEMA = Path.of("src", "test", "resources", "dumped.sql");

  /// Defaults are compared by what they give: their text is as it was written, and changes by a
  /// dump.
  private static final String DEFAULTS =
      """
      insert into users (email) values ('new') returning *;
      insert into app.orders (note) values ('new') returning *;
      insert into "no key" default values returning *;
      """;

  /// Not in the schema's file, which a PostgreSQL without pgvector restores too.
  private static final String VECTORS =
      """
      create table embedded (id int primary key, v vector(2));
      insert into embedded values (1, '[0.1,-2]'), (2, null);
      create index on embedded using hnsw (v vector_cosine_ops) with (m = 8);
      create index on embedded using ivfflat (v) with (lists = 3);
      """;

  private static final String PRIVILEGES =
      """
      grant pg_read_all_data to dump_owner with admin option; grant pg_read_all_data to "dump reader" granted by dump_owner;
      revoke usage on type mood from public; grant usage on type mood to dump_owner;
      alter default privileges for role dump_owner revoke usage on types from public;
      grant execute on function pg_stat_reset(), md5(text) to dump_owner; grant select on users to pg_monitor;
      comment on sequence zz_numbers is 'odd';
      """;

  private static final String VIEWS =
      "table starred; table a_over; table of_renamed; table a_doubled; table grouped order by id";

  @TempDir static Path files;
  @TempDir static Path data;

  // The tests with PostgreSQL share these servers, and make databases of their own.
  private static EmbeddedCluster shared;
  private static LocalPostgres postgres;

  @BeforeAll
  static void startServers() throws IOException {
    shared = start();
    postgres = LocalPostgres.start(data);
  }

  @AfterAll
  static void stopServers() {
    try (var _ = shared) {
      postgres.close();
    }
  }

  @Test
  void whatIsRestoredIsWhatWasDumped(@TempDir Path directory) throws IOException {
    Command.Result version = Command.run(directory, Map.of(), List.of("pg_dump", "--version"));
    assertThat(version.succeeded()).as("pg_dump, of postgresql-client").isTrue();
    String archive = directory.resolve("archive").toString();
    try (EmbeddedCluster source = start();
        EmbeddedCluster target = start()) {
      run(source, "psql", "-X", "--set=ON_ERROR_STOP=1", "--file=" + SCHEMA);
      psql(
          source,
          "alter role dump_owner createdb password 'p'; alter role dump_owner set timezone = 'UTC'");
      psql(
          source,
          "create role \"dump team\"; grant read on keys 'a/' to public;"
              + " grant \"dump team\" to dump_owner with admin option, inherit false, set false");
      psql(source, VECTORS);
      psql(source, PRIVILEGES);
      psql(
          source,
          "create tablespace near owner dump_owner with (labels = 'region=eu', leader_zone = 'eu-1')");
      psql(
          source,
          "grant create on tablespace near to public; alter table embedded set tablespace near");
      new Database(source.routerPostgresAddress(), "halcyon").assertSameDumpOfCopy();
      run(source, "pg_dump", "--format=directory", "--jobs=3", "--file=" + archive);
      // In the source's order, which is that of privileges. The script then fails to make them.
      psql(target, "create role dump_owner; create role \"dump reader\"");
      Path roles = Files.writeString(directory.resolve("roles"), roles(source));
      run(target, "psql", "-X", "--file=" + roles);
      run(target, "pg_restore", "--exit-on-error", "--dbname=halcyon", archive);

      assertThat(unguarded(roles(target)))
          .isEqualTo(unguarded(roles(source)))
          .contains(
              "SECURITY LABEL FOR halcyon ON ROLE halcyon IS 'GRANT READ ON KEYS ''a/'' TO public';",
              "SECURITY LABEL FOR halcyon ON ROLE dump_owner IS"
                  + " 'GRANT \"dump team\" TO dump_owner WITH ADMIN OPTION, INHERIT FALSE, SET FALSE';",
              "ALTER TABLESPACE near SET (labels='region=eu', leader_zone='eu-1');",
              "GRANT pg_read_all_data TO dump_owner WITH ADMIN OPTION GRANTED BY halcyon;",
              "GRANT pg_read_all_data TO \"dump reader\" GRANTED BY dump_owner;")
          .anyMatch(line -> line.contains("CREATEDB NOLOGIN") && line.contains("SCRAM-SHA-256"));
      assertThat(dump(target))
          .isEqualTo(dump(source))
          .contains(
              "ALTER TABLE ONLY public.guarded FORCE ROW LEVEL SECURITY;",
              "COMMENT ON POLICY small ON public.guarded IS 'not many';",
              "ALTER TABLE app.orders OWNER TO dump_owner;",
              "CREATE TYPE app.pair AS (",
              "REVOKE ALL ON TYPE public.mood FROM PUBLIC;",
              "GRANT ALL ON TYPE public.mood TO dump_owner;",
              "GRANT ALL ON FUNCTION pg_catalog.pg_stat_reset() TO dump_owner;",
              "GRANT ALL ON FUNCTION pg_catalog.md5(text) TO dump_owner;",
              "GRANT SELECT ON TABLE public.users TO pg_monitor;",
              "COMMENT ON SEQUENCE public.zz_numbers IS 'odd';",
              "SET default_tablespace = near;",
              "CREATE INDEX embedded_v_idx ON public.embedded USING hnsw (v public.vector_cosine_ops) WITH (m='8');",
              "COMMENT ON CONSTRAINT one_each ON public.seats IS 'in the end';",
              "    ADD CONSTRAINT one_each UNIQUE (place) DEFERRABLE INITIALLY DEFERRED;",
              "GRANT SELECT,UPDATE ON TABLE public.users TO \"dump reader\";",
              "SELECT pg_catalog.setval('app.\"un''used\"', 42, false);",
              "10\t1\t3.50\ta\\tb\\\\")
          .anyMatch(
              line -> line.startsWith("ALTER DEFAULT PRIVILEGES FOR ROLE dump_owner GRANT SELECT"))
          .anyMatch(line -> line.matches("REVOKE ALL ON PROCEDURE app.count_up.* FROM PUBLIC;"))
          .anyMatch(line -> line.startsWith("-- Name: count_up(integer, integer);"))
          .anyMatch(line -> line.endsWith("LANGUAGE plpgsql SECURITY DEFINER"))
          .anyMatch(line ->
              line.contains("gin (doc jsonb_path_ops, tags, lower(\"name\") public.gin_trgm_ops)"))
          .anyMatch(line -> line.contains("IN SCHEMA app GRANT USAGE ON SEQUENCES"))
          .anyMatch(line -> line.endsWith("MATCH FULL ON DELETE CASCADE DEFERRABLE;"))
          .anyMatch(line -> line.endsWith("ON DELETE SET NULL (a);"))
          .anyMatch(line -> line.endsWith("UNIQUE NULLS NOT DISTINCT (note) INCLUDE (total);"));
      assertThat(psql(target, VIEWS)).isEqualTo(psql(source, VIEWS));
      assertThat(psql(target, DEFAULTS)).isEqualTo(psql(source, DEFAULTS));
    }
    System.out.println("covered: " + version.output().strip() + ": a dump and its restore");
  }

  @Test
  @Tag("release")
  void aDumpRestoresIntoPostgresqlAndMeansTheSameThere() throws IOException {
    Database source = ours("leaving");
    Database target = theirs("leaving");
    source.script(SCHEMA.resolveSibling("leaving.sql"));
    source.assertSameDumpOfCopy();
    Path dump = source.dump();
    target.script(dump);
    Database back = ours("back");
    back.script(dump);
    assertThat(unguarded(back.run("pg_dump"))).isEqualTo(unguarded(Files.readString(dump)));

    Path questions = SCHEMA.resolveSibling("left.sql");
    assertThat(target.script(questions))
        .isEqualTo(source.script(questions))
        .contains("btree_gin|public", "btree_gist|public", "pg_trgm|public", "uuid-ossp|ext");

    Database other = ours("other");
    Database restored = theirs("other");
    other.script(SCHEMA);
    restored.psql("create role dump_owner; create role \"dump reader\"");
    String archive = files.resolve("other").toString();
    other.run("pg_dump", "--format=custom", "--file=" + archive);
    restored.run("pg_restore", "--exit-on-error", "--dbname=other", archive);
    assertThat(restored.psql(VIEWS)).isEqualTo(other.psql(VIEWS));
  }

  @Test
  void ownParametersAreKeptHereAndCostNothingInPostgresql() throws IOException {
    Database source = ours("parameters");
    source.psql(
        """
        create table wide (id int primary key, n int) with (placement = spread, key_blocks = off);
        create index by_n on wide (n) with (local) where n > 0;
        create table lookup (id int primary key) with (cached);
        create table line (n int, "A,b" int, primary key (n, "A,b")) partition by hash (n) distribute by ("A,b");
        create table lines partition of line for values with (modulus 1, remainder 0); insert into line values (1, 2);
        create table parts (id int primary key, n int) partition by range (id) with (placement = spread);
        create table part partition of parts default; create index on parts (n) with (local);
        insert into wide values (1, 1); insert into lookup values (2); insert into parts values (3, 3);
        create materialized view totals with (placement = spread) as select sum(n) from wide
        """);
    source.assertSameDumpOfCopy();
    Path dump = source.dump();
    String archive = files.resolve("parameters").toString();
    source.run("pg_dump", "--format=custom", "--file=" + archive);
    String contents =
        "select (select count(*) from wide, lookup, parts, totals, line), string_agg(indexname, ' ' order by indexname)"
            + " from pg_indexes where schemaname = 'public'";
    String parameters =
        """
        select tablename, placement, mode, label from halcyon_table_placement left join pg_seclabel on objoid = relid
        union all select relname, null, null, reloptions::text from pg_class where reloptions is not null order by 1
        """;

    Database piped = theirs("piped");
    piped.run("psql", "-X", "--file=" + dump);
    Database restored = theirs("unlabelled");
    restored.run(
        "pg_restore", "--exit-on-error", "--no-security-labels", "--dbname=unlabelled", archive);
    Database back = ours("parameters_back");
    back.script(dump);
    Database atomic = ours("atomic");
    atomic.run("pg_restore", "--single-transaction", "--dbname=atomic", archive);

    for (Database copy : List.of(piped, restored, back, atomic)) {
      assertThat(copy.psql(contents)).isEqualTo(source.psql(contents));
    }
    assertThat(back.psql(parameters))
        .isEqualTo(source.psql(parameters))
        .isEqualTo(atomic.psql(parameters))
        .contains(
            "key_blocks=off, placement=spread",
            "cached=on",
            "distribute_by=(\"A,b\")",
            "{local=true}");
  }

  @Test
  void aPartitionedSchemaComesFromPostgresqlAndGoesBack() throws IOException {
    RoundTrip trip = roundTrip("partitioned");

    trip.assertSameContents();
    assertThat(trip.ours().psql("\\d+ event_new"))
        .contains(
            "Partition of: event FOR VALUES FROM (",
            "Partition key: LIST (region)",
            "Partitions: event_eu FOR VALUES IN ('eu', 'l''autre')");
    trip.assertSameDump("--schema-only");
  }

  @Test
  void aSchemaWithUserTypesAndExtensionsComesFromPostgresqlAndGoesBack() throws IOException {
    RoundTrip trip = roundTrip("extended");

    trip.assertSameContents();
    for (String refused :
        List.of(
            "create table special_item () inherits (item)",
            "create rule quiet as on insert to item do instead nothing",
            "select lo_create(0)",
            "create function native(int) returns int language c as 'library', 'symbol'",
            "create extension postgis",
            "create extension pgstattuple")) {
      String said =
          trip.ours()
              .run("psql", "-X", "--command=" + refused, "--command=\\echo :LAST_ERROR_SQLSTATE");
      assertThat(said.lines()).as(refused).last().isEqualTo("0A000");
    }
  }

  @Test
  void publicationsAndScalarTypesComeFromPostgresqlAndGoBack() throws IOException {
    RoundTrip trip = roundTrip("published");

    for (String command : List.of("\\dRp+", "\\d parcel", "\\d depot.shelf")) {
      assertThat(trip.ours().psql(command)).isEqualTo(trip.original().psql(command));
    }
    trip.assertSameDump("--format=plain");
  }

  @Test
  void operatorsCastsAndSearchConfigurationsComeFromPostgresqlAndGoBack() throws IOException {
    roundTrip("custom-objects").assertSameContents();
  }

  /// A database of PostgreSQL, its restored dump in Halcyon, and that one's in PostgreSQL.
  private record RoundTrip(Database original, Database ours, Database back) {
    void assertSameContents() {
      Path contents = SCHEMA.resolveSibling(original.name() + "-contents.sql");
      String expected = original.script(contents);
      assertThat(ours.script(contents)).as("in Halcyon").isEqualTo(expected);
      assertThat(back.script(contents)).as("back in PostgreSQL").isEqualTo(expected);
    }

    void assertSameDump(String option) {
      assertThat(unguarded(back.run("pg_dump", option)))
          .isEqualTo(unguarded(original.run("pg_dump", option)));
    }
  }

  /// @param name of the file with the schema, without its extension
  private static RoundTrip roundTrip(String name) throws IOException {
    RoundTrip trip = new RoundTrip(theirs(name), ours(name), theirs(name + "-back"));
    trip.original().script(SCHEMA.resolveSibling(name + ".sql"));
    trip.ours().script(trip.original().dump());
    trip.ours().assertSameDumpOfCopy();
    trip.back().script(trip.ours().dump());
    return trip;
  }

  private static Database ours(String name) {
    return new Database(shared.routerPostgresAddress(), name).created();
  }

  private static Database theirs(String name) {
    return new Database(postgres.address(), name).created();
  }

  private record Database(String address, String name) {
    Database created() {
      run("createdb", "--maintenance-db=postgres", name);
      return this;
    }

    void assertSameDumpOfCopy() {
      Database copy = new Database(address, "copy of " + name);
      run("createdb", "--template=" + name, copy.name());
      assertThat(unkeyed(copy.run("pg_dump"))).isEqualTo(unkeyed(run("pg_dump")));
    }

    Path dump() throws IOException {
      return Files.writeString(Files.createTempFile(files, name, ".sql"), run("pg_dump"));
    }

    String script(Path file) {
      return run("psql", "-X", "--no-align", "--set=ON_ERROR_STOP=1", "--file=" + file);
    }

    String psql(String statements) {
      return run("psql", "-X", "--command=" + statements);
    }

    String run(String... command) {
      int colon = address.lastIndexOf(':');
      Map<String, String> environment =
          Map.of(
              "PGHOST",
              address.substring(0, colon),
              "PGPORT",
              address.substring(colon + 1),
              "PGUSER",
              "halcyon",
              "PGDATABASE",
              name);
      Command.Result result = Command.run(Path.of("."), environment, List.of(command));
      assertThat(result.code()).as("%s says: %s", List.of(command), result.output()).isZero();
      return result.output();
    }
  }

  private static EmbeddedCluster start() throws IOException {
    return Halcyon.cluster(1)
        .shards(2)
        .nodeSettings(config -> config.withLabels(Map.of("region", "eu", "zone", "eu-1")))
        .readyWithin(Duration.ofMinutes(5))
        .start();
  }

  private static String roles(EmbeddedCluster cluster) {
    return run(cluster, "pg_dumpall", "--globals-only");
  }

  private static List<String> dump(EmbeddedCluster cluster) {
    return unguarded(run(cluster, "pg_dump"));
  }

  private static List<String> unguarded(String dump) {
    return unkeyed(dump).stream()
        .map(line -> line.replaceAll(" DEFAULT (?!PRIVILEGES).*", ""))
        .toList();
  }

  /// Newer releases guard a dump by a random key.
  private static List<String> unkeyed(String dump) {
    return dump.lines().filter(line -> !line.matches("\\\\(un)?restrict .*")).toList();
  }

  private static String psql(EmbeddedCluster cluster, String statements) {
    return run(cluster, "psql", "-X", "--command=" + statements);
  }

  private static String run(EmbeddedCluster cluster, String... command) {
    return new Database(cluster.routerPostgresAddress(), "halcyon").run(command);
  }
}
