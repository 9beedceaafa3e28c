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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pg_dump` and `pg_restore`, between clusters of their own: a dump is of a whole database.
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

  private static final String VIEWS =
      "table starred; table a_over; table of_renamed; table a_doubled; table grouped order by id";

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
      psql(source, VECTORS);
      psql(
          source,
          "create tablespace near owner dump_owner with (labels = 'region=eu', leader_zone = 'eu-1')");
      psql(
          source,
          "grant create on tablespace near to public; alter table embedded set tablespace near");
      run(source, "pg_dump", "--format=directory", "--jobs=3", "--file=" + archive);
      // In the source's order, which is that of privileges. The script then fails to make them.
      psql(target, "create role dump_owner; create role \"dump reader\"");
      Path roles = Files.writeString(directory.resolve("roles"), roles(source));
      run(target, "psql", "-X", "--file=" + roles);
      run(target, "pg_restore", "--exit-on-error", "--dbname=halcyon", archive);

      assertThat(unguarded(roles(target)))
          .isEqualTo(unguarded(roles(source)))
          .contains("ALTER TABLESPACE near SET (labels='region=eu', leader_zone='eu-1');")
          .anyMatch(line -> line.contains("CREATEDB NOLOGIN") && line.contains("SCRAM-SHA-256"));
      assertThat(dump(target))
          .isEqualTo(dump(source))
          .contains(
              "ALTER TABLE ONLY public.guarded FORCE ROW LEVEL SECURITY;",
              "COMMENT ON POLICY small ON public.guarded IS 'not many';",
              "ALTER TABLE app.orders OWNER TO dump_owner;",
              "CREATE TYPE app.pair AS (",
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
  void aDumpRestoresIntoPostgresqlAndMeansTheSameThere(@TempDir Path directory, @TempDir Path data)
      throws IOException {
    try (EmbeddedCluster cluster = start();
        LocalPostgres postgres = LocalPostgres.start(data)) {
      String source = cluster.routerPostgresAddress();
      String target = postgres.address();
      run(target, "createdb", "--maintenance-db=postgres", "halcyon");
      script(source, SCHEMA.resolveSibling("leaving.sql"));
      Path dump = Files.writeString(directory.resolve("leaving"), run(source, "pg_dump"));
      script(target, dump);
      run(source, "createdb", "back");
      run(source, "psql", "-X", "--set=ON_ERROR_STOP=1", "--dbname=back", "--file=" + dump);
      assertThat(unguarded(run(source, "pg_dump", "back")))
          .isEqualTo(unguarded(Files.readString(dump)));

      Path questions = SCHEMA.resolveSibling("left.sql");
      assertThat(script(target, questions))
          .isEqualTo(script(source, questions))
          .contains("btree_gin|public", "btree_gist|public", "pg_trgm|public", "uuid-ossp|ext");

      run(source, "createdb", "other");
      run(target, "createdb", "other");
      run(source, "psql", "-X", "--set=ON_ERROR_STOP=1", "--dbname=other", "--file=" + SCHEMA);
      run(target, "psql", "-X", "--command=create role dump_owner; create role \"dump reader\"");
      String archive = directory.resolve("other").toString();
      run(source, "pg_dump", "--format=custom", "--file=" + archive, "other");
      run(target, "pg_restore", "--exit-on-error", "--dbname=other", archive);
      assertThat(run(target, "psql", "-X", "--dbname=other", "--command=" + VIEWS))
          .isEqualTo(run(source, "psql", "-X", "--dbname=other", "--command=" + VIEWS));
    }
  }

  @Test
  void aPartitionedSchemaComesFromPostgresqlAndGoesBack(@TempDir Path directory, @TempDir Path data)
      throws IOException {
    try (EmbeddedCluster cluster = start();
        LocalPostgres postgres = LocalPostgres.start(data)) {
      String ours = cluster.routerPostgresAddress();
      String theirs = postgres.address();
      Path contents = SCHEMA.resolveSibling("partitioned-contents.sql");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, SCHEMA.resolveSibling("partitioned.sql"));
      String expected = script(theirs, contents);
      String definitions = run(theirs, "pg_dump", "--schema-only");

      script(ours, Files.writeString(directory.resolve("there"), run(theirs, "pg_dump")));
      assertThat(script(ours, contents)).isEqualTo(expected);
      assertThat(psql(cluster, "\\d+ event_new"))
          .contains(
              "Partition of: event FOR VALUES FROM (",
              "Partition key: LIST (region)",
              "Partitions: event_eu FOR VALUES IN ('eu', 'l''autre')");

      run(theirs, "dropdb", "--maintenance-db=postgres", "halcyon");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, Files.writeString(directory.resolve("back"), run(ours, "pg_dump")));
      assertThat(script(theirs, contents)).isEqualTo(expected);
      assertThat(unguarded(run(theirs, "pg_dump", "--schema-only")))
          .isEqualTo(unguarded(definitions));
    }
  }

  @Test
  void aSchemaWithUserTypesAndExtensionsComesFromPostgresqlAndGoesBack(
      @TempDir Path directory, @TempDir Path data) throws IOException {
    try (EmbeddedCluster cluster = start();
        LocalPostgres postgres = LocalPostgres.start(data)) {
      String ours = cluster.routerPostgresAddress();
      String theirs = postgres.address();
      Path contents = SCHEMA.resolveSibling("extended-contents.sql");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, SCHEMA.resolveSibling("extended.sql"));
      String expected = script(theirs, contents);

      script(ours, Files.writeString(directory.resolve("there"), run(theirs, "pg_dump")));
      assertThat(script(ours, contents)).isEqualTo(expected);

      run(theirs, "dropdb", "--maintenance-db=postgres", "halcyon");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, Files.writeString(directory.resolve("back"), run(ours, "pg_dump")));
      assertThat(script(theirs, contents)).isEqualTo(expected);

      for (String refused :
          List.of(
              "create table special_item () inherits (item)",
              "create rule quiet as on insert to item do instead nothing",
              "select lo_create(0)",
              "create function native(int) returns int language c as 'library', 'symbol'",
              "create extension postgis",
              "create extension pgstattuple")) {
        assertThat(
                run(
                        ours,
                        "psql",
                        "-X",
                        "--command=" + refused,
                        "--command=\\echo :LAST_ERROR_SQLSTATE")
                    .lines())
            .as(refused)
            .last()
            .isEqualTo("0A000");
      }
    }
  }

  @Test
  void publicationsAndScalarTypesComeFromPostgresqlAndGoBack(
      @TempDir Path directory, @TempDir Path data) throws IOException {
    try (EmbeddedCluster cluster = start();
        LocalPostgres postgres = LocalPostgres.start(data)) {
      String ours = cluster.routerPostgresAddress();
      String theirs = postgres.address();
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, SCHEMA.resolveSibling("published.sql"));
      String original = run(theirs, "pg_dump");

      script(ours, Files.writeString(directory.resolve("there"), original));

      for (String command : List.of("\\dRp+", "\\d parcel", "\\d depot.shelf")) {
        assertThat(psql(cluster, command))
            .isEqualTo(run(theirs, "psql", "-X", "--command=" + command));
      }
      run(theirs, "dropdb", "--maintenance-db=postgres", "halcyon");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, Files.writeString(directory.resolve("back"), run(ours, "pg_dump")));
      assertThat(unguarded(run(theirs, "pg_dump"))).isEqualTo(unguarded(original));
    }
  }

  @Test
  void operatorsCastsAndSearchConfigurationsComeFromPostgresqlAndGoBack(
      @TempDir Path directory, @TempDir Path data) throws IOException {
    try (EmbeddedCluster cluster = start();
        LocalPostgres postgres = LocalPostgres.start(data)) {
      String ours = cluster.routerPostgresAddress();
      String theirs = postgres.address();
      Path contents = SCHEMA.resolveSibling("custom-objects-contents.sql");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, SCHEMA.resolveSibling("custom-objects.sql"));
      String expected = script(theirs, contents);

      script(ours, Files.writeString(directory.resolve("there"), run(theirs, "pg_dump")));
      assertThat(script(ours, contents)).isEqualTo(expected);

      run(theirs, "dropdb", "--maintenance-db=postgres", "halcyon");
      run(theirs, "createdb", "--maintenance-db=postgres", "halcyon");
      script(theirs, Files.writeString(directory.resolve("back"), run(ours, "pg_dump")));
      assertThat(script(theirs, contents)).isEqualTo(expected);
    }
  }

  private static String script(String address, Path file) {
    return run(address, "psql", "-X", "--no-align", "--set=ON_ERROR_STOP=1", "--file=" + file);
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
    return dump.lines()
        // Newer releases guard a dump by a random key.
        .filter(line -> !line.matches("\\\\(un)?restrict .*"))
        .map(line -> line.replaceAll(" DEFAULT (?!PRIVILEGES).*", ""))
        .toList();
  }

  private static String psql(EmbeddedCluster cluster, String statements) {
    return run(cluster, "psql", "-X", "--command=" + statements);
  }

  private static String run(EmbeddedCluster cluster, String... command) {
    return run(cluster.routerPostgresAddress(), command);
  }

  private static String run(String address, String... command) {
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
            "halcyon");
    Command.Result result = Command.run(Path.of("."), environment, List.of(command));
    assertThat(result.code()).as("%s says: %s", List.of(command), result.output()).isZero();
    return result.output();
  }
}
