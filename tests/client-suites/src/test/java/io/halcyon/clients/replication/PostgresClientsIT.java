package io.halcyon.clients.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Command;
import io.halcyon.clients.LocalPostgres;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// PostgreSQL's `CREATE SUBSCRIPTION` and `pg_recvlogical`, with Halcyon as the publisher.
@Tag("environment")
class PostgresClientsIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA =
      """
      create schema shop; set search_path = shop;
      create type mood as enum ('ok', 'sad');
      create table customers (id int primary key, rank int unique, mood mood, tags text[],
        seen timestamptz, doc jsonb, price numeric, twice int generated always as (id * 2) stored);
      create table orders (id int primary key, customer int references customers);
      create table notes (body text); alter table notes replica identity full;
      create table events (id int primary key, v text) partition by range (id);
      create table low partition of events for values from (0) to (10);
      create table high partition of events for values from (10) to (20);
      create table filtered (id int primary key, v int)
      """;

  private final Sql halcyon = new Sql(CLUSTER.jdbc("shop", ""));

  @BeforeAll
  static void createRole() {
    new Sql(CLUSTER.jdbc("public", "")).run("create role receiver login replication");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void aSubscriberCopiesAndFollows(boolean newest, boolean binary, @TempDir Path directory)
      throws IOException {
    halcyon.run(
        "drop publication if exists whole, part; drop schema if exists shop cascade",
        SCHEMA,
        """
        insert into customers select i, i, 'ok', '{a,"b c"}', now(), '{"k": 1}', 1.50
          from generate_series(1, 5) i;
        insert into orders values (1, 1); insert into notes values ('a'), ('a');
        insert into events values (1, 'x'); insert into filtered values (1, 1), (-1, 1);
        create publication whole for table customers, orders, notes, events
          with (publish_via_partition_root);
        create publication part for table filtered where (id > 0);
        grant usage on schema shop to receiver; grant select on all tables in schema shop to receiver
        """);
    try (LocalPostgres server =
        newest ? LocalPostgres.startNewest(directory) : LocalPostgres.start(directory)) {
      Sql postgres =
          new Sql(
              "jdbc:postgresql://%s/postgres?user=halcyon&currentSchema=shop"
                  .formatted(server.address()));
      postgres.run(
          "alter system set wal_retrieve_retry_interval = '100ms'",
          "alter system set wal_writer_delay = '10ms'",
          "select pg_reload_conf()",
          SCHEMA,
          "create subscription follower connection '%s' publication whole, part with (binary = %s)"
              .formatted(connectionInfo(), binary));
      halcyon.run("insert into events values (2, 'during the copy')");
      postgres.await("bool_and(srsubstate = 'r') from pg_subscription_rel");
      assertSameRows(postgres);

      halcyon.run(
          """
          update customers set rank = 0, mood = 'sad' where id = 1;
          update customers set rank = 1 where id = 2; update customers set rank = 2 where id = 1;
          update customers set id = 50 where id = 5; update notes set body = 'b';
          update events set id = 11 where id = 1; update filtered set id = -10 * id
          """,
          "reindex table orders",
          "alter table customers alter rank type bigint");
      assertSameRows(postgres);

      postgres.run("alter subscription follower disable");
      halcyon.run(
          "truncate customers, events cascade",
          "insert into customers (id, rank) select i, i from generate_series(1, 100) i");
      postgres.run("alter table customers alter rank type bigint");
      postgres.run("alter subscription follower enable");
      assertSameRows(postgres);

      postgres.run("drop subscription follower");
      halcyon.await("count(*) = 0 from pg_replication_slots where database = current_database()");
    }
  }

  private void assertSameRows(Sql postgres) {
    halcyon.awaitSlot("follower");
    for (String table : List.of("customers", "orders", "notes", "events", "filtered")) {
      String all = "select t::text from %s t".formatted(table);
      assertThat(postgres.run(all))
          .containsExactlyInAnyOrderElementsOf(
              halcyon.run(table.equals("filtered") ? all + " where id > 0" : all));
    }
  }

  @Test
  void pgRecvlogicalCreatesReadsAndDropsASlot(@TempDir Path directory) throws IOException {
    halcyon.run(
        "create table public.words (word text primary key)",
        "create publication words for table public.words");
    receive(directory, "--create-slot", "--plugin=pgoutput");
    halcyon.run("insert into public.words values ('first')");
    assertThat(readToNow(directory.resolve("one"))).contains("words", "first");

    halcyon.run("insert into public.words values ('second')");
    assertThat(readToNow(directory.resolve("two"))).contains("second").doesNotContain("first");

    receive(directory, "--drop-slot");
    assertThat(halcyon.run("select slot_name from pg_replication_slots")).doesNotContain("words");
  }

  private String readToNow(Path file) throws IOException {
    receive(
        requireNonNull(file.getParent()),
        "--start",
        "--no-loop",
        "--file=" + file,
        "--endpos=" + halcyon.run("select pg_current_wal_lsn()").getFirst(),
        "--option=proto_version=1",
        "--option=publication_names=words");
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static void receive(Path directory, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("pg_recvlogical", "--dbname=" + connectionInfo(), "--slot=words"));
    command.addAll(List.of(arguments));
    Command.Result result = Command.run(directory, Map.of(), command);
    assertThat(result.code()).as("%s says: %s", command, result.output()).isZero();
  }

  private static String connectionInfo() {
    return "host=%s port=%s user=receiver dbname=%s"
        .formatted(CLUSTER.host(), CLUSTER.port(), CLUSTER.database());
  }
}
