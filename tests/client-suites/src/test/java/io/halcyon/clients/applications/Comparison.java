package io.halcyon.clients.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import io.halcyon.clients.LocalPostgres;
import java.nio.file.Path;

/// The outcomes of an application's workload at both isolation levels, on Halcyon and on
/// PostgreSQL.
record Comparison(Levels halcyon, Levels postgres) {
  /// The size of the cluster; `-Dhalcyon.clients.nodes=N` changes it. One node installs a schema
  /// faster than three, and holds no election that could fail a transaction.
  static final int NODES = Integer.getInteger("halcyon.clients.nodes", 1);

  record Levels(Requests readCommitted, Requests serializable) {}

  /// Runs the workload four times, one run after another, checks what each has stored, and prints
  /// the numbers of failures.
  ///
  /// @param directory an empty one, for PostgreSQL's files
  static Comparison measure(
      String name, ClusterOfSuites cluster, Path directory, Application.Starter starter)
      throws Exception {
    String address = cluster.host() + ":" + cluster.port();
    Levels halcyon = measure(new Database(address, cluster.user(), cluster.database()), starter);
    print(name + " on Halcyon", halcyon);
    try (LocalPostgres server = LocalPostgres.start(directory)) {
      new Database(server.address(), cluster.user(), "postgres").execute("create database app");
      Levels postgres = measure(new Database(server.address(), cluster.user(), "app"), starter);
      print(name + " on PostgreSQL", postgres);
      return new Comparison(halcyon, postgres);
    }
  }

  /// Prepares and checks both runs at READ COMMITTED, because at SERIALIZABLE even a lone request
  /// can conflict with the application's background work.
  private static Levels measure(Database database, Application.Starter starter) throws Exception {
    database.setDefaultIsolation("read committed");
    try (Application application = starter.start(database)) {
      Workload first = application.prepare("first");
      Workload second = application.prepare("second");

      database.setDefaultIsolation("serializable");
      application.renewConnections();
      Requests serializable = Requests.of(first);

      database.setDefaultIsolation("read committed");
      application.renewConnections();
      Requests readCommitted = Requests.of(second);

      first.checkStored(serializable);
      second.checkStored(readCommitted);
      return new Levels(readCommitted, serializable);
    }
  }

  void assertNoFailureAtReadCommitted() {
    assertThat(halcyon.readCommitted().failures()).as("failures at READ COMMITTED").isEmpty();
  }

  /// Asserts that Halcyon failed no more requests at SERIALIZABLE than PostgreSQL, plus a margin
  /// for the chance in both numbers.
  void assertNoMoreFailuresAtSerializable(int margin) {
    assertThat(halcyon.serializable().failures())
        .as("failures at SERIALIZABLE")
        .hasSizeLessThanOrEqualTo(postgres.serializable().failures().size() + margin);
  }

  private static void print(String name, Levels levels) {
    Covered.say(name + " at READ COMMITTED", levels.readCommitted().summary());
    Covered.say(name + " at SERIALIZABLE", levels.serializable().summary());
  }
}
