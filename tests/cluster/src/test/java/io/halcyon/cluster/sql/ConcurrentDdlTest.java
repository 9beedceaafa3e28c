package io.halcyon.cluster.sql;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Blocks that change the schema at the same time
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl).
@Tag("slow")
class ConcurrentDdlTest {
  private static final int CLIENTS = 6;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static long count(String from) throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      return Long.parseLong(rows(connection, "select count(*) from " + from).getFirst());
    }
  }

  /// Has all clients run statements, each with its number for `#`; none begins one before all have
  /// run the one before.
  private static void inStep(String... statements) throws Exception {
    Phaser steps = new Phaser(CLIENTS);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      for (int client = 0; client < CLIENTS; client++) {
        String number = Integer.toString(client);
        clients.add(
            threads.submit(() -> {
              try (Connection connection = CLUSTER.connect()) {
                for (String statement : statements) {
                  run(connection, statement.replace("#", number));
                  steps.arriveAndAwaitAdvance();
                }
                return true;
              } finally {
                steps.arriveAndDeregister();
              }
            }));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void tenantsAreCreatedConcurrently(String isolation) throws Exception {
    String tenant = isolation.substring(0, 4);
    inStep(
        "begin isolation level " + isolation,
        "create schema %s#; set search_path = %s#".formatted(tenant, tenant),
        "create type mood as enum ('fine'); create table people (id serial primary key, m mood)",
        "insert into people (m) values ('fine')",
        "create temp table notes (id int primary key)",
        "create index on people (m); create view fine as select * from people where m = 'fine'",
        "commit");
    for (int client = 0; client < CLIENTS; client++) {
      assertThat(count(tenant + client + ".fine")).isEqualTo(1);
    }
  }

  @Test
  void tablesAreTruncatedAndLoadedConcurrently() throws Exception {
    inStep(
        "create table loaded# as select -1 as id",
        "begin",
        "truncate loaded#",
        "insert into loaded# select generate_series(1, 6000)",
        "commit",
        "alter table loaded# add primary key (id)");
    for (int client = 0; client < CLIENTS; client++) {
      assertThat(count("loaded" + client + " where id > 0")).isEqualTo(6000);
    }
  }

  @Test
  void aDdlTransactionBlocksTruncationOfATableThatItReferences() throws Exception {
    try (Connection block = CLUSTER.connect();
        Connection other = CLUSTER.connect()) {
      run(other, "create table parent (id int primary key); insert into parent values (1)");
      run(block, "begin; create table child (id int references parent)");
      run(block, "insert into child values (1)");
      run(other, "create table unrelated (id int)", "set lock_timeout = 100");
      failsWith("55P03", () -> run(other, "truncate parent"));
      run(block, "commit");
    }
  }
}
