package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Write;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// DDL in the database `busy` leaves the database `quiet` its catalog lease on both routers, and
/// changes of shared objects still reach it at once.
@Timeout(600)
@Tag("slow")
class LeaseClassesTest {

  /// Spans several renewals of the leases.
  private static final Duration LOOP = Duration.ofSeconds(4);

  private static final List<String> DDL =
      List.of(
          "create table loop (id int primary key)",
          "grant select on loop to guest",
          "alter table loop add v int",
          "insert into rate select count(*) + 1 from rate",
          "truncate loop",
          "revoke select on loop from guest",
          "drop table loop");

  private static final AtomicInteger IDS = new AtomicInteger(1);

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2);

  private static TestRouter second;

  @BeforeAll
  static void start() throws Exception {
    second = CLUSTER.addRouter();
    try (Connection admin = CLUSTER.connect()) {
      run(
          admin,
          "create role guest; create role staff; create role landlord; create role tenant",
          "create database busy owner landlord",
          "create database quiet owner tenant");
      assertThat(
              rows(
                  admin,
                  "select distinct lease_class from halcyon_database_placement where datname <> 'halcyon'"))
          .hasSize(2);
    }
    try (Connection busy = connect(second, "busy", "landlord");
        Connection quiet = connect(second, "quiet", "tenant")) {
      run(busy, "create table rate (id int primary key) with (cached = on)");
      run(
          quiet,
          """
          create table item (id int primary key, price int) with (cached = on);
          create table line (id int primary key, item int references item, n int default 0);
          create table tag (id int primary key);
          insert into item values (1, 10); insert into line values (1, 1); insert into tag values (1)
          """);
    }
  }

  private static Connection connect(TestRouter router, String database, String role)
      throws SQLException {
    Connection connection = DriverManager.getConnection(router.databaseUrl(database));
    run(connection, "set role " + role);
    return connection;
  }

  private static void work(Connection quiet) throws SQLException {
    int id = IDS.incrementAndGet();
    assertThat(rows(quiet, "select price from item where id = 1")).containsExactly("10");
    assertThat(rows(quiet, "select item from line where id = 1")).containsExactly("1");
    run(quiet, "insert into line values (%d, 1)".formatted(id));
    run(quiet, "insert into tag values (%d)".formatted(id));
    run(quiet, "update line set n = n + 1 where id = " + id);
    failsWith("23505", () -> run(quiet, "insert into tag values (1)"));
    for (String level : List.of("read committed", "repeatable read", "serializable")) {
      run(
          quiet,
          "begin isolation level " + level,
          "select from line join item on item.id = item where line.id = 1",
          "update line set n = n + 1 where id = " + id,
          "commit");
    }
  }

  /// Returns the requests for the catalog's keys that some work on a router sends.
  private static List<Request> catalogRequests(TestRouter router, Costs.Work work)
      throws Exception {
    List<Request> sent = new CopyOnWriteArrayList<>();
    router
        .process()
        .observe(request -> {
          sent.add(request);
          return _ -> {};
        });
    try {
      work.run();
    } finally {
      router.process().observe(RequestObserver.NONE);
    }
    assertThat(sent).isNotEmpty();
    return sent.stream()
        .filter(each -> keys(each).anyMatch(LeaseClassesTest::isOfCatalog))
        .toList();
  }

  private static Stream<Key> keys(Request request) {
    return switch (request) {
      case Request.Read read -> read.spans().stream().map(Span::start);
      case Request.Lock lock -> lock.keys().stream();
      case Request.Refresh refresh -> refresh.checks().stream().map(each -> each.span().start());
      case Request.Prepare prepare -> prepare.writes().stream().map(Write::key);
      case Request.CommitOnePhase commit ->
          Stream.concat(
              commit.writes().stream().map(Write::key),
              commit.checks().stream().map(each -> each.span().start()));
      default -> Stream.empty();
    };
  }

  private static boolean isOfCatalog(Key key) {
    int table = StoredKey.SQL_PREFIX_BYTES - Short.BYTES;
    return Arrays.mismatch(CatalogStore.versionKey(), key.bytes()) >= table
        || Arrays.equals(CatalogStore.versionKey(), key.bytes());
  }

  @Test
  void aLoopOfDdlCostsAnotherDatabaseNoRequestToTheCatalog() throws Exception {
    TestRouter first = CLUSTER.router();
    try (Connection busy = connect(second, "busy", "landlord");
        Connection remote = connect(first, "quiet", "tenant");
        Connection local = connect(second, "quiet", "tenant");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      first.awaitCatalogLease("quiet");
      second.awaitCatalogLease("quiet");
      AtomicBoolean over = new AtomicBoolean();
      AtomicInteger rounds = new AtomicInteger();
      List<Request> ofLocal = new CopyOnWriteArrayList<>();
      // An observer sees all sessions of its router, so the local work alternates with the DDL.
      Future<?> loop =
          threads.submit(() -> {
            while (!over.get()) {
              assertThat(catalogRequests(second, () -> run(busy, DDL.toArray(String[]::new))))
                  .isNotEmpty();
              ofLocal.addAll(catalogRequests(second, () -> work(local)));
              rounds.incrementAndGet();
            }
            return true;
          });
      long end = CLUSTER.clock().monotonicNanos() + LOOP.toNanos();

      List<Request> ofRemote;
      try {
        ofRemote =
            catalogRequests(
                first,
                () -> {
                  while (!loop.isDone()
                      && (rounds.get() < 3 || CLUSTER.clock().monotonicNanos() < end)) {
                    work(remote);
                  }
                });
      } finally {
        over.set(true);
      }
      loop.get();

      assertThat(ofRemote.size()).as("on the other router").isZero();
      assertThat(ofLocal.size()).as("on the router of the DDL").isZero();
    }
  }

  /// The lease of `quiet` stays at a version that lacks the changes.
  @Test
  void reportsAndCopiesSeeTheChangesOfOtherDatabasesAtOnce() throws Exception {
    try (Connection quiet = connect(CLUSTER.router(), "quiet", "none")) {
      run(quiet, "create database model");
      CLUSTER.router().awaitCatalogLease("quiet");
      try (Connection model = connect(second, "model", "none")) {
        run(model, "create subscription s connection '' publication p with (connect = false)");
        assertThat(rows(quiet, "select datname from halcyon_subscriptions"))
            .containsExactly("model");
        run(model, "alter subscription s set (slot_name = none)", "drop subscription s");
        assertThat(rows(quiet, "select datname from halcyon_subscriptions")).isEmpty();
        run(model, "create table late (id int primary key); insert into late values (7)");
      }

      run(quiet, "create database copied template model");

      try (Connection copied = connect(second, "copied", "none")) {
        assertThat(rows(copied, "table late")).containsExactly("7");
      }
    }
  }

  @Test
  void aRevocationInOneDatabaseTakesEffectInAnotherBeforeItIsAcknowledged() throws Exception {
    try (Connection busy = connect(second, "busy", "none");
        Connection owner = connect(CLUSTER.router(), "quiet", "tenant");
        Connection guest = connect(CLUSTER.router(), "quiet", "guest")) {
      run(owner, "grant select on item to staff");
      run(busy, "grant staff to guest");
      CLUSTER.router().awaitCatalogLease("quiet");
      assertThat(rows(guest, "select price from item")).containsExactly("10");

      run(busy, "revoke staff from guest");

      failsWith("42501", () -> rows(guest, "select price from item"));
    }
  }
}
