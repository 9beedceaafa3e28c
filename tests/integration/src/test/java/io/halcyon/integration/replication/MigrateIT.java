package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.StepListener;
import io.halcyon.cli.migrate.replication.Switchover;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import io.halcyon.integration.replication.PrivatePostgres.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `halcyon migrate` between a PostgreSQL that asks for a password and a cluster, with a database
/// for each test.
@Tag("environment")
class MigrateIT {
  private static final String PASSWORD = "it's a \\ secret";
  private static final String ORDER =
      "insert into public.orders (region, customer, total) values (1, 1, 1)";
  private static final String OWN = " where database = current_database() and not temporary";
  private static final Map<Version, PrivatePostgres> SERVERS = new EnumMap<>(Version.class);

  @TempDir static Path directory;

  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3);

  private Version version = Version.V15;
  private String name = "";

  @BeforeAll
  static void startServers() throws IOException {
    Files.writeString(directory.resolve("password"), PASSWORD + "\n");
    for (Version each : Version.values()) {
      PrivatePostgres postgres = PrivatePostgres.start(each);
      SERVERS.put(each, postgres);
      postgres.execute(
          "postgres",
          "create role mover superuser login password " + Sql.literal(PASSWORD),
          "alter system set wal_retrieve_retry_interval = '50ms'",
          "alter system set timezone = 'Asia/Kolkata'",
          "select pg_reload_conf()");
    }
  }

  @AfterAll
  static void stopServers() {
    SERVERS.values().forEach(PrivatePostgres::close);
  }

  @Test
  void theCheckListsEveryObstacleAndChangesNothing() throws IOException {
    create(
        Version.NEWEST,
        "obstacles",
        """
        set extension_control_path = %s; create extension postgis; reset extension_control_path;
        create table places (id int primary key, outline geometry);
        create table parent (id int primary key); create table child () inherits (parent);
        create rule keep as on delete to parent do instead nothing; create extension pgstattuple;
        create function native(text) returns record as '$libdir/pgstattuple', 'pgstattuple' language c;
        create unlogged table cache (id int primary key); select lo_create(0);
        create table doubled (n int, twice int generated always as (2 * n) stored);
        alter table doubled replica identity full;
        create table skewed (kind int, id int, primary key (kind, id)) partition by range (id);
        create table skewed_all partition of skewed default;
        insert into skewed select 1, generate_series(1, 2000);
        create table "To do" (done boolean, id int, primary key (done, id))
        """
            .formatted(Sql.literal(mockPostgis().toString())));

    Run start = migrate("start");

    assertThat(start.code()).isEqualTo(1);
    assertThat(start.out())
        .contains("public.child: table: INHERITS", "public.child: it has no usable replica")
        .contains("Use one table or declarative partitioning")
        .contains("public.parent keep: rule", "pgstattuple: extension", "public.native(text)")
        .contains("postgis: extension", "public.places.outline: column of type public.geometry")
        .contains(
            "large objects",
            "--exclude 'rows of public.cache'",
            "public.doubled: it has no usable replica")
        .contains("--shard-key public.skewed=kind,id", "--shard-key 'public.To do=done,id'");
    assertThat(query(Side.SOURCE, "select pubname from pg_publication")).isEmpty();
    assertThat(query(Side.SOURCE, "select 1 from pg_namespace where nspname ~ 'halcyon'"))
        .isEmpty();
    assertThatThrownBy(() -> open(Side.TARGET)).hasMessageContaining("does not exist");
  }

  @Test
  void aCutoverNoticesDdlAndStopsEveryKindOfWriter() throws IOException {
    start(Version.V15, "Writers-1");
    assertRefusesWrites(Side.TARGET);
    execute(
        Side.SOURCE,
        "create table public.late as select 1 as id; alter table public.late add primary key (id)");
    assertThat(migrate("cutover").err()).contains("relation public.late is missing in Halcyon");
    execute(Side.TARGET, "create table public.late (id int primary key)");
    succeed("start", "--accept-schema-changes");
    succeed("verify");

    execute(Side.SOURCE, "begin; " + ORDER + "; prepare transaction 'undecided'");
    // A comparison of the rows would wait for the open transactions.
    assertThat(migrate("cutover", "--skip-verify").err())
        .contains("'undecided'", "still takes the writes");
    execute(Side.SOURCE, "commit prepared 'undecided'");
    try (Database idle = open(Side.SOURCE);
        Database writing = open(Side.SOURCE)) {
      writing.execute("begin; " + ORDER);
      succeed("cutover", "--skip-verify");
      assertThatThrownBy(() -> writing.execute("commit")).isInstanceOf(MigrationException.class);
      assertThatThrownBy(() -> idle.execute("set session_replication_role = replica; " + ORDER))
          .hasMessageContaining("moved to Halcyon");
    }
    execute(Side.TARGET, ORDER);
    assertThat(succeed("verify")).contains("no differences");
    assertThat(query(Side.SOURCE, "select count(*) from public.orders")).containsExactly("1202");
    succeed("finish");
    assertRefusesWrites(Side.SOURCE);
    assertThat(query(Side.TARGET, "select slot_name from pg_replication_slots" + OWN)).isEmpty();

    execute(Side.TARGET, ORDER);
    succeed("abandon", "--without-target");
    assertThat(
            query(Side.SOURCE, ORDER + " returning id = (select max(id) + 1 from public.orders)"))
        .containsExactly("t");
  }

  @Test
  void startCopiesRolesAndSettingsAndResumesAfterAFailedStep() {
    create(
        Version.V15,
        "settings",
        """
        create role clerk login password 'secret'; create schema clerk authorization clerk;
        create table clerk.parents (id int primary key);
        create table clerk.orphans (id int primary key references clerk.parents);
        grant select, insert on clerk.parents to clerk;
        set session_replication_role = replica; insert into clerk.orphans values (1);
        select set_config('search_path', '"A b", public;alter/**/role/**/clerk/**/superuser', false);
        alter role clerk set search_path from current
        """);

    assertThat(migrate("start").err()).contains("--exclude 'clerk.orphans orphans_id_fkey'");
    succeed("start", "--exclude", "clerk.orphans orphans_id_fkey");

    String role = "select rolsuper::text || rolpassword from pg_authid where rolname = 'clerk'";
    assertThat(query(Side.TARGET, role)).isEqualTo(query(Side.SOURCE, role));
    assertThat(query(Side.TARGET, "select unnest(setconfig) from pg_db_role_setting"))
        .contains("default_transaction_isolation=read committed", "TimeZone=Asia/Kolkata")
        .contains("search_path=\"A b\", \"public;alter/**/role/**/clerk/**/superuser\"");
    assertThatThrownBy(
            () -> execute(Side.TARGET, "set role clerk; insert into clerk.parents values (1)"))
        .hasMessageContaining("takes no writes");
    assertThat(succeed("status")).contains("following");
    succeed("abandon");
  }

  @Test
  void aSwitchRefreshesTheViewsThatTheOldSideHasRefreshed() {
    create(
        Version.V15,
        "views",
        """
        create table price (id int primary key, n int); insert into price values (1, 10);
        create view between_them as select n from price;
        create materialized view doubled as select 2 * n as n from between_them;
        create materialized view list as table price; create unique index on list (id);
        create or replace view between_them as select n from list;
        create materialized view year_end as table price; create index on year_end (n);
        create materialized view late as table price with no data
        """);
    succeed("start");
    String change =
        "update public.price set n = %d; refresh materialized view concurrently public.list;"
            + " refresh materialized view public.doubled; refresh materialized view public.late";
    String views =
        "select concat_ws(' ', l.n, d.n, e.n, y.n)"
            + " from public.list l, public.doubled d, public.late e, public.year_end y";

    execute(Side.SOURCE, change.formatted(20));
    execute(Side.SOURCE, "vacuum full public.year_end");
    succeed("cutover");
    assertThat(query(Side.TARGET, views)).containsExactly("20 40 20 10");

    execute(Side.TARGET, change.formatted(30));
    execute(Side.TARGET, "reindex table public.year_end");
    succeed("rollback");
    assertThat(query(Side.SOURCE, views)).containsExactly("30 60 30 10");
    succeed("abandon");
  }

  @Test
  @Tag("release")
  void anInterruptedSwitchCanGoEitherWay() throws IOException {
    start(Version.NEWEST, "interrupted");
    int orders = 1200;
    for (String step : List.of("waiting for the last", "starting the stream")) {
      for (Side to : List.of(Side.TARGET, Side.SOURCE)) {
        for (Side resumed : List.of(to.other(), to)) {
          interrupt(to, step);
          assertRefusesWrites(Side.SOURCE);
          assertRefusesWrites(Side.TARGET);
          succeed(resumed == Side.TARGET ? "cutover" : "rollback");
          execute(resumed, ORDER);
          orders++;
          assertRefusesWrites(resumed.other());
        }
      }
    }
    // A cutover that has opened Halcyon, and not recorded that.
    succeed("cutover");
    execute(Side.SOURCE, "update halcyon_migration.state set phase = 'CUTOVER_DRAINED'");
    execute(Side.TARGET, ORDER);
    succeed("rollback");

    interrupt(Side.TARGET, "waiting for the last");
    Run withoutHalcyon = run(List.of("rollback", "--target", uri(Side.TARGET) + "_lost"));
    assertThat(withoutHalcyon.code()).as("%s", withoutHalcyon).isZero();
    execute(Side.SOURCE, ORDER);

    assertThat(succeed("verify")).contains("no differences");
    assertThat(query(Side.SOURCE, "select count(distinct id) from public.orders"))
        .containsExactly("" + (orders + 2));
    execute(
        Side.TARGET,
        "set session_replication_role = replica; update public.orders set total = 0 where id = 7");
    assertThat(migrate("verify").out()).contains("(region, id)=(1, 7)", "differs in total");
    succeed("abandon");
    for (Side side : Side.values()) {
      assertThat(query(side, "select slot_name from pg_replication_slots" + OWN)).isEmpty();
    }
  }

  /// Returns a directory from which PostgreSQL can install an extension with the name of PostGIS.
  private static Path mockPostgis() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path files = Files.createDirectory(directory.resolve("extension"));
    Files.writeString(files.resolve("postgis.control"), "default_version = '1'\n");
    Files.writeString(files.resolve("postgis--1.sql"), "create domain geometry as bytea;\n");
    return directory;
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
      assertThatThrownBy(new Switchover(migration, to, Duration.ofMinutes(1), null, killer)::run)
          .hasMessage("killed");
    }
  }

  private void assertRefusesWrites(Side side) {
    assertThatThrownBy(() -> execute(side, ORDER))
        .isInstanceOfSatisfying(MigrationException.class, e -> assertThat(e.is("25006")).isTrue());
  }

  private void start(Version source, String database) throws IOException {
    create(source, database, Files.readString(Path.of("src", "test", "resources", "migrated.sql")));
    succeed(
        "start",
        "--shard-key",
        "public.orders=region,id",
        "--shard-key",
        "public.readings=sensor,day");
  }

  private PrivatePostgres postgres() {
    return Objects.requireNonNull(SERVERS.get(version));
  }

  private void create(Version source, String database, String schema) {
    version = source;
    name = database;
    postgres().execute("postgres", "create database " + Sql.name(name));
    postgres().execute(name, schema);
  }

  private void execute(Side side, String sql) {
    try (Database database = open(side)) {
      database.execute(sql);
    }
  }

  private List<String> query(Side side, String sql) {
    try (Database database = open(side)) {
      return database.texts(sql);
    }
  }

  private Database open(Side side) {
    return Database.open(address(side));
  }

  private Address address(Side side) {
    return Address.parse(side, uri(side)).withPassword(side == Side.SOURCE ? PASSWORD : "");
  }

  private String uri(Side side) {
    return side == Side.SOURCE
        ? "postgresql://mover@127.0.0.1:" + postgres().port() + "/" + name
        : "postgresql://halcyon@" + CLUSTER.routerPostgresAddress() + "/" + name;
  }

  private Run run(List<String> arguments) {
    List<String> words = new ArrayList<>(arguments);
    words.addAll(List.of("--source", uri(Side.SOURCE)));
    words.addAll(List.of("--source-password-file", directory.resolve("password").toString()));
    if (List.of("check", "start").contains(arguments.getFirst())) {
      words.addAll(List.of("--pg-dump", postgres().program("pg_dump").toString()));
    }
    return MigrateCommands.run(words);
  }

  private Run migrate(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("--target", uri(Side.TARGET)));
    return run(words);
  }

  private String succeed(String... arguments) {
    Run run = migrate(arguments);
    assertThat(run.code()).as("%s", run).isZero();
    return run.out();
  }
}
