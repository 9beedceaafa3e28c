package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.StepListener;
import io.halcyon.cli.migrate.replication.Switchover;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `halcyon migrate` between a PostgreSQL and a cluster, with a database for each test.
@Tag("environment")
class MigrateIT {
  private static final String ORDER =
      "insert into public.orders (region, customer, total) values (1, 1, 1)";

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static PrivatePostgres postgres;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static EmbeddedCluster cluster;

  private String name = "";

  @BeforeAll
  static void startServers() throws IOException {
    postgres = PrivatePostgres.start(PrivatePostgres.Version.V15);
    cluster = Halcyon.cluster(1).start();
  }

  @AfterAll
  static void stopServers() {
    cluster.close();
    postgres.close();
  }

  @Test
  void theCheckListsEveryObstacleAndStartPublishesNothing() {
    create(
        "obstacles",
        """
        create table parent (id int primary key); create table child () inherits (parent);
        create rule keep as on delete to parent do instead nothing; create extension pgstattuple;
        create unlogged table cache (id int primary key); select lo_create(0);
        create table skewed (kind int, id int, primary key (kind, id));
        insert into skewed select 1, generate_series(1, 2000)
        """);

    Run start = migrate("start");

    assertThat(start.code()).isEqualTo(1);
    assertThat(start.out())
        .contains("public.child: table:", "public.child: it has no replica identity")
        .contains("public.parent keep", "pgstattuple", "large objects", "public.cache")
        .contains("--shard-key public.skewed=kind,id");
    assertThat(postgres.query(name, "select pubname from pg_publication")).isEmpty();
    assertThat(postgres.query(name, "select 1 from pg_namespace where nspname ~ 'halcyon'"))
        .isEmpty();
  }

  @Test
  void aCutoverNoticesDdlAndStopsEveryKindOfWriter() throws IOException {
    start("writers");
    assertRefusesWrites(Side.TARGET);
    execute(
        Side.SOURCE,
        "create table public.late as select 1 as id; alter table public.late add primary key (id)");
    assertThat(migrate("cutover").err()).contains("relation public.late was created");
    execute(Side.TARGET, "create table public.late (id int primary key)");
    succeed("start", "--accept-schema-changes");

    execute(Side.SOURCE, "begin; " + ORDER + "; prepare transaction 'undecided'");
    assertThat(migrate("cutover", "--timeout", "3s").err())
        .contains("'undecided'", "still takes the writes");
    execute(Side.SOURCE, "commit prepared 'undecided'");
    try (Database idle = open(Side.SOURCE);
        Database writing = open(Side.SOURCE)) {
      writing.execute("begin; " + ORDER);
      succeed("cutover");
      assertThatThrownBy(() -> writing.execute("commit")).isInstanceOf(MigrationException.class);
      assertThatThrownBy(() -> idle.execute("set session_replication_role = replica; " + ORDER))
          .hasMessageContaining("moved to Halcyon");
    }
    execute(Side.TARGET, ORDER);
    assertThat(succeed("verify")).contains("no differences");
    assertThat(postgres.query(name, "select count(*) from orders")).containsExactly("1202");
    succeed("finish");
    assertRefusesWrites(Side.SOURCE);
  }

  @Test
  void anInterruptedSwitchCanGoEitherWay() throws IOException {
    start("interrupted");
    int orders = 1200;
    for (String step :
        List.of("stopping the writes", "waiting for the last", "starting the stream")) {
      for (Side to : List.of(Side.TARGET, Side.SOURCE)) {
        for (Side resumed : List.of(to.other(), to)) {
          interrupt(to, step);
          succeed(resumed == Side.TARGET ? "cutover" : "rollback");
          execute(resumed, ORDER);
          orders++;
          assertRefusesWrites(resumed.other());
        }
      }
    }

    assertThat(succeed("verify")).contains("no differences");
    assertThat(postgres.query(name, "select count(distinct id) from orders"))
        .containsExactly("" + orders);
    execute(
        Side.TARGET,
        "set session_replication_role = replica; update public.orders set total = 0 where id = 7");
    assertThat(migrate("verify").out()).contains("(region, id)=(1, 7)", "differs in total");
    succeed("abandon");
    assertThat(
            postgres.query(
                name, "select 1 from pg_replication_slots where database = current_database()"))
        .isEmpty();
  }

  private void interrupt(Side to, String step) {
    StepListener killer =
        new StepListener() {
          @Override
          public void step(String description) {
            if (description.startsWith(step)) {
              throw new IllegalStateException("killed");
            }
          }

          @Override
          public void rows(long count, double fraction) {}
        };
    Address source = address(Side.SOURCE);
    Address target = address(Side.TARGET);
    try (Migration migration = Migration.lock(new Addresses(source, target, source, target))) {
      assertThatThrownBy(new Switchover(migration, to, Duration.ofMinutes(1), killer)::run)
          .hasMessage("killed");
    }
  }

  private void assertRefusesWrites(Side side) {
    assertThatThrownBy(() -> execute(side, ORDER))
        .isInstanceOfSatisfying(MigrationException.class, e -> assertThat(e.is("25006")).isTrue());
  }

  private void start(String database) throws IOException {
    create(database, Files.readString(Path.of("src", "test", "resources", "migrated.sql")));
    succeed("start", "--shard-key", "public.orders=region,id");
  }

  private void create(String database, String schema) {
    name = database;
    postgres.execute("postgres", "create database " + name);
    postgres.execute(name, schema);
  }

  private void execute(Side side, String sql) {
    try (Database database = open(side)) {
      database.execute(sql);
    }
  }

  private Database open(Side side) {
    return Database.open(address(side));
  }

  private Address address(Side side) {
    return Address.parse(side, uri(side));
  }

  private String uri(Side side) {
    return side == Side.SOURCE
        ? "postgresql://postgres@127.0.0.1:" + postgres.port() + "/" + name
        : "postgresql://halcyon@" + cluster.routerPostgresAddress() + "/" + name;
  }

  private Run migrate(String... arguments) {
    List<String> words = new ArrayList<>(List.of("migrate"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--source", uri(Side.SOURCE), "--target", uri(Side.TARGET)));
    return Run.halcyon(words);
  }

  private String succeed(String... arguments) {
    Run run = migrate(arguments);
    assertThat(run.code()).as("%s", run).isZero();
    return run.out();
  }
}
