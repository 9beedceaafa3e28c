package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.integration.replication.PrivatePostgres.Version;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `halcyon migrate` as a role that only owns the tables and may replicate, as on a managed
/// service.
@Tag("environment")
class MigrationWithoutSuperuserIT {
  private static final String ORDER = "insert into public.orders (total) values (1)";
  private static final String COUNT = "select count(distinct id) from public.orders";

  @TempDir static Path directory;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void startCluster() throws IOException {
    Files.writeString(directory.resolve("password"), "secret\n");
    // PostgreSQL lets a plain role subscribe only to a server that asks for a password.
    cluster = Halcyon.cluster(1).tls().start();
    cluster.client().sql().update("alter role halcyon password 'secret'");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  @Tag("release")
  void aRoleThatCannotSubscribeCutsOverWithoutAWayBack() throws SQLException {
    try (PrivatePostgres postgres = PrivatePostgres.start(Version.V15)) {
      Shop shop = Shop.create(postgres, "one_way");
      postgres.execute(
          shop.name(),
          """
          alter role one_way noreplication; revoke create on database one_way from one_way;
          create table others (id int primary key); create table shapes (p polygon, id int primary key);
          alter table shapes owner to one_way;
          alter table orders enable row level security, force row level security
          """);
      assertThat(shop.migrate("check").out().lines().filter(line -> line.startsWith("error")))
          .satisfiesExactly(
              line -> assertThat(line).contains("may not replicate"),
              line -> assertThat(line).contains("may not create"),
              line -> assertThat(line).contains("does not own", "public.others"),
              line -> assertThat(line).contains("hides rows", "public.orders"),
              line -> assertThat(line).contains("polygon"));
      postgres.execute(
          shop.name(),
          """
          alter role one_way replication bypassrls; grant create on database one_way to one_way;
          drop table shapes
          """);

      assertThat(shop.succeed("start", "--exclude=public.others"))
          .contains("passwords: ", "--without-rollback");
      try (Database target = shop.openTarget()) {
        target.execute("alter role one_way password 'another'");
      }
      postgres.execute(shop.name(), ORDER);
      assertThat(shop.migrate("cutover").err()).contains("--without-rollback", "still takes");
      try (Connection superuser = postgres.connect(shop.name());
          Statement writer = superuser.createStatement()) {
        writer.execute("begin; " + ORDER);
        assertThat(shop.migrate("cutover", "--without-rollback", "--timeout=4s").err())
            .contains("still takes")
            .doesNotContain("superuser");
        writer.execute("commit");
      }
      assertThat(shop.succeed("cutover", "--without-rollback")).contains("does not follow");
      shop.succeed("cutover", "--without-rollback");

      assertThatThrownBy(() -> postgres.execute(shop.name(), ORDER))
          .hasMessageContaining("moved to Halcyon");
      assertThat(shop.inTarget(ORDER + " returning id")).containsExactly("4");
      assertThat(shop.inTarget(COUNT)).containsExactly("4");
      assertThat(shop.migrate("rollback").code()).isEqualTo(1);
      String slots = "select slot_name from pg_replication_slots where not temporary";
      assertThat(postgres.query(shop.name(), slots)).isEmpty();
      assertThat(shop.inTarget(slots)).isEmpty();
    }
  }

  @Test
  void aRoleThatMaySubscribeCanRollBack() {
    try (PrivatePostgres postgres = PrivatePostgres.start(Version.NEWEST)) {
      Shop shop = Shop.create(postgres, "both_ways");
      postgres.execute(
          shop.name(),
          "grant pg_create_subscription to both_ways",
          "alter system set wal_retrieve_retry_interval = '50ms'",
          "select pg_reload_conf()");

      // As users run it, with a real cluster for the trial.
      List<String> start = shop.words("start");
      start.addFirst("migrate");
      Run started = Run.halcyon(start);
      assertThat(started.code()).as("%s", started).isZero();
      assertThat(started.out()).doesNotContain("--without-rollback");
      shop.succeed("cutover");
      assertThat(shop.inTarget(ORDER + " returning id")).containsExactly("2");
      shop.succeed("rollback");

      postgres.execute(shop.name(), ORDER);
      assertThat(postgres.query(shop.name(), COUNT)).containsExactly("3");
      assertThat(shop.succeed("verify")).contains("no differences");
      shop.succeed("abandon");
    }
  }

  /// A database, and its owner of the same name.
  private record Shop(PrivatePostgres postgres, String name) {
    static Shop create(PrivatePostgres postgres, String name) {
      postgres.execute(
          "postgres",
          "create role %s login replication password 'secret'".formatted(name),
          "create database %s owner %1$s".formatted(name));
      postgres.execute(
          name,
          "set role " + name,
          "create table orders (id serial primary key, total int)",
          ORDER);
      return new Shop(postgres, name);
    }

    private String target() {
      return "postgresql://halcyon@"
          + cluster.routerPostgresAddress()
          + "/"
          + name
          + "?sslmode=require";
    }

    Database openTarget() {
      return Database.open(Address.parse(Side.TARGET, target()).withPassword("secret"));
    }

    List<String> inTarget(String query) {
      try (Database target = openTarget()) {
        return target.texts(query);
      }
    }

    Run migrate(String... arguments) {
      return MigrateCommands.run(words(arguments));
    }

    List<String> words(String... arguments) {
      List<String> words = new ArrayList<>(List.of(arguments));
      words.add("--source=postgresql://%s@127.0.0.1:%d/%1$s".formatted(name, postgres.port()));
      words.add("--source-password-file=" + directory.resolve("password"));
      words.add("--target-password-file=" + directory.resolve("password"));
      words.add("--target=" + target());
      if (List.of("check", "start").contains(arguments[0])) {
        words.add("--pg-dump=" + postgres.program("pg_dump"));
      }
      return words;
    }

    String succeed(String... arguments) {
      Run run = migrate(arguments);
      assertThat(run.code()).as("%s", run).isZero();
      return run.out();
    }
  }
}
