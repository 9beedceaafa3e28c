package io.halcyon.integration.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Write;
import java.sql.Connection;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// DDL in the database `busy` leaves the database `quiet` its catalog lease on both routers, and
/// changes of shared objects still reach it at once.
@Timeout(600)
class LeaseClassesIT {
  private static final Duration WAIT = Duration.ofMinutes(2);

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

  private static EmbeddedCluster cluster;
  private static Router second;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(2).readyWithin(Duration.ofMinutes(5)).start();
    second =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(
                    cluster.ports().nodes().stream()
                        .map(node -> "127.0.0.1:" + node.rpc())
                        .toList())
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    try (Connection admin = Jdbc.connect(cluster)) {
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

  @AfterAll
  static void stop() {
    second.close();
    cluster.close();
  }

  private static Connection connect(Router router, String database, String role)
      throws SQLException {
    Connection connection = Jdbc.connectToDatabase(router.postgresAddress(), database);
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
  private static List<Request> catalogRequests(Router router, Costs.Work work) throws Exception {
    List<Request> sent = new CopyOnWriteArrayList<>();
    router.observe(request -> {
      sent.add(request);
      return _ -> {};
    });
    try {
      work.run();
    } finally {
      router.observe(RequestObserver.NONE);
    }
    assertThat(sent).isNotEmpty();
    return sent.stream().filter(each -> keys(each).anyMatch(LeaseClassesIT::isOfCatalog)).toList();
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

  private static void awaitLease(Router router, Connection quiet) throws Exception {
    Eventually.matches(
        "a lease", WAIT, () -> catalogRequests(router, () -> work(quiet)), List::isEmpty);
  }

  @Test
  void aLoopOfDdlCostsAnotherDatabaseNoRequestToTheCatalog() throws Exception {
    Router first = cluster.router();
    try (Connection busy = connect(second, "busy", "landlord");
        Connection remote = connect(first, "quiet", "tenant");
        Connection local = connect(second, "quiet", "tenant");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      awaitLease(first, remote);
      awaitLease(second, local);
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
      long begun = System.nanoTime();

      List<Request> ofRemote;
      try {
        ofRemote =
            catalogRequests(
                first,
                () -> {
                  while (!loop.isDone()
                      && (rounds.get() < 3 || System.nanoTime() - begun < LOOP.toNanos())) {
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
    try (Connection quiet = connect(cluster.router(), "quiet", "none")) {
      run(quiet, "create database model");
      awaitLease(cluster.router(), quiet);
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
        Connection owner = connect(cluster.router(), "quiet", "tenant");
        Connection guest = connect(cluster.router(), "quiet", "guest")) {
      run(owner, "grant select on item to staff");
      run(busy, "grant staff to guest");
      awaitLease(cluster.router(), owner);
      assertThat(rows(guest, "select price from item")).containsExactly("10");

      run(busy, "revoke staff from guest");

      failsWith("42501", () -> rows(guest, "select price from item"));
    }
  }
}
