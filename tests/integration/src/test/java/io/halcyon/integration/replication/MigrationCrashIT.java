package io.halcyon.integration.replication;

import static io.halcyon.integration.replication.MigratedDatabase.SILENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.migrate.check.MigrationCheck;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.Ending;
import io.halcyon.cli.migrate.replication.InitialCopy;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.Switchover;
import io.halcyon.cli.migrate.schema.PgDump;
import io.halcyon.cli.migrate.schema.SchemaChoices;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Crashes each command of `halcyon migrate` after each of its changes, and runs it again.
@Tag("environment")
@Tag("release")
@SuppressWarnings("NullAway.Init") // set before all tests
class MigrationCrashIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String SCHEMA =
      "create table t (id serial primary key, n int); create index on t (n); insert into t default values";

  private static MigratedDatabase database;
  private static EmbeddedCluster cluster;
  private static SchemaPlan plan;

  private int rows = 1;

  @BeforeAll
  static void startServers() throws IOException {
    PrivatePostgres postgres = PrivatePostgres.start(PrivatePostgres.Version.V15);
    postgres.execute(
        "postgres",
        "alter system set wal_retrieve_retry_interval = '50ms'",
        "select pg_reload_conf()");
    cluster = Halcyon.cluster(1).shards(1).start();
    database =
        new MigratedDatabase(postgres, cluster.routerPostgresAddress(), "crashed").create(SCHEMA);
    try (Database target = Database.openDefault(database.address(Side.TARGET))) {
      // With no role to create, one plan serves every migration.
      target.execute(
          "create role postgres superuser createrole createdb login replication bypassrls");
    }
    SchemaChoices choices =
        new SchemaChoices(new PgDump(postgres.program("pg_dump").toString()), Set.of(), Map.of());
    plan = MigrationCheck.run(database.addresses(), choices, MigrateCommands::trial, SILENT).plan();
  }

  @AfterAll
  static void stopServers() {
    database.postgres().close();
    cluster.close();
  }

  @AfterEach
  void createAgain() {
    for (Side side : Side.values()) {
      try (Database server = Database.openDefault(database.address(side))) {
        assertThat(
                server.texts(
                    "select slot_name from pg_replication_slots union all select subname from pg_subscription"
                        + " union all select rolname from pg_roles where rolname ~ 'migration'"))
            .isEmpty();
        server.execute("drop database if exists crashed with (force)");
      }
    }
    database.create(SCHEMA);
    rows = 1;
  }

  @Test
  void aCutoverOrRollbackCanBeRepeated() throws IOException {
    switchThereAndBack(false);
  }

  @Test
  void aCutoverOrRollbackCanBeReversed() throws IOException {
    switchThereAndBack(true);
  }

  private void switchThereAndBack(boolean reverse) throws IOException {
    start(database.addresses());
    int changes = 0;
    for (boolean crashed = true; crashed; ) {
      crashed = false;
      changes++;
      for (Side to : List.of(Side.TARGET, Side.SOURCE)) {
        String last = crash(changes, addresses -> switchTo(addresses, to));
        crashed |= !last.isEmpty();
        assertThat(writers()).as("after %s", last).hasSizeLessThan(2);
        for (Side next : reverse ? List.of(to.other(), to) : List.of(to)) {
          switchTo(database.addresses(), next);
          assertThat(writers()).as("after %s", last).containsExactly(next);
        }
      }
    }
    assertThat(changes).isGreaterThan(15);
    assertNothingLost();
    abandon(database.addresses());
  }

  @Test
  void startAndAbandonCanBeRepeated() throws IOException {
    int changes = 0;
    for (boolean crashed = true; crashed; createAgain()) {
      crashed = !crash(++changes, this::start).isEmpty();
      start(database.addresses());
      assertThat(writers()).containsExactly(Side.SOURCE);
      assertNothingLost();
      String last = crash(changes, this::abandon);
      crashed |= !last.isEmpty();
      if (!last.isEmpty() && !last.startsWith("drop schema")) {
        abandon(database.addresses());
      }
      assertThat(writers()).as("after %s", last).containsExactly(Side.SOURCE);
      assertThat(
              database.query(Side.SOURCE, "select 1 from pg_namespace where nspname ~ 'halcyon'"))
          .isEmpty();
    }
    assertThat(changes).isGreaterThan(10);
  }

  @Test
  void finishCanBeRepeated() throws IOException {
    int changes = 0;
    for (boolean crashed = true; crashed; createAgain()) {
      start(database.addresses());
      switchTo(database.addresses(), Side.TARGET);
      String last = crash(++changes, this::finish);
      crashed = !last.isEmpty();
      finish(database.addresses());
      assertThat(writers()).as("after %s", last).containsExactly(Side.TARGET);
      assertThat(
              database.query(Side.TARGET, "select 1 from pg_namespace where nspname ~ 'halcyon'"))
          .isEmpty();
    }
    assertThat(changes).isGreaterThan(8);
  }

  @Test
  void aCutoverWithoutRollbackCanBeRepeated() throws IOException {
    int changes = 0;
    for (boolean crashed = true; crashed; createAgain()) {
      start(database.addresses());
      String last = crash(++changes, this::cutOverWithoutRollback);
      crashed = !last.isEmpty();
      assertThat(writers()).as("after %s", last).hasSizeLessThan(2);
      cutOverWithoutRollback(database.addresses());
      assertThat(writers()).as("after %s", last).containsExactly(Side.TARGET);
      assertThat(database.query(Side.TARGET, "select id from public.t")).hasSize(rows);
    }
    assertThat(changes).isGreaterThan(15);
  }

  /// Returns the command's last statement; empty if it has fewer changes, and has succeeded.
  private static String crash(int changes, Consumer<Addresses> command) throws IOException {
    try (CrashingProxy proxy = new CrashingProxy(changes)) {
      try {
        command.accept(database.addresses(proxy));
      } catch (MigrationException e) {
        if (proxy.last().isEmpty()) {
          throw e;
        }
      }
      return proxy.last();
    }
  }

  /// Returns the sides that accept a new row.
  private List<Side> writers() {
    List<Side> writers = new ArrayList<>();
    for (Side side : Side.values()) {
      try {
        database.execute(side, "insert into public.t default values");
        writers.add(side);
        rows++;
      } catch (MigrationException e) {
        assertThat(e.is("25006")).as("%s", e).isTrue();
      }
    }
    return writers;
  }

  private void assertNothingLost() {
    database.succeed("status", "--timeout", "2m");
    for (Side side : Side.values()) {
      assertThat(database.query(side, "select id from public.t")).hasSize(rows);
    }
  }

  private void start(Addresses addresses) {
    new InitialCopy(addresses, TIMEOUT, SILENT).run(Set.of(), () -> plan, false, Set.of());
  }

  private void switchTo(Addresses addresses, Side to) {
    try (Migration migration = Migration.lock(addresses)) {
      new Switchover(migration, to, TIMEOUT, null, SILENT).run();
    }
  }

  private void cutOverWithoutRollback(Addresses addresses) {
    try (Migration migration = Migration.lock(addresses)) {
      new Switchover(migration, Side.TARGET, TIMEOUT, null, SILENT).runWithoutRollback();
    }
  }

  private void finish(Addresses addresses) {
    try (Migration migration = Migration.lock(addresses)) {
      Ending.finish(migration);
    }
  }

  private void abandon(Addresses addresses) {
    try (Migration migration = Migration.lock(addresses)) {
      Ending.abandon(migration, false);
    }
  }
}
