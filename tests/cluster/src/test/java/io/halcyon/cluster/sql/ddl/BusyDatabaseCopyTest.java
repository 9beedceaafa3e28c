package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `CREATE DATABASE … TEMPLATE` beside writers and other copies.
@Timeout(300)
@Tag("slow")
class BusyDatabaseCopyTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Each transfer keeps the sum of both tables, and is logged.
  private static final String TRANSFER =
      """
      with n as (select 1 + floor(random() * 1000)::int as id),
        a as (update near set amount = amount - 1 where id = (table n)),
        b as (update wide set amount = amount + 1 where id = (table n))
      insert into log default values
      """;

  private static final String INVARIANTS =
      """
      select (select sum(amount) from near) + (select sum(amount) from wide),
        (select sum(amount) from wide) - (select count(*) from log),
        nextval('log_id_seq') > (select coalesce(max(id), 0) from log),
        (select count(*) from near), (select count(*) from wide),
        (select count(bt_index_check(indexrelid)) from pg_index where indexrelid > 16384)
      """;

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2);

  private static Connection bank;

  @BeforeAll
  static void start() throws Exception {
    try (DirectSession admin = CLUSTER.directSession()) {
      admin.ok("create database bank");
    }
    bank = connect("bank");
    run(
        bank,
        """
        create table near (id int primary key, amount int); create index on near (amount);
        create table wide (id int primary key, amount int) with (placement = spread); create index on wide (amount);
        create table log (id bigserial primary key);
        insert into near select generate_series(1, 1000), 0; insert into wide table near; analyze
        """);
  }

  @AfterAll
  static void stop() throws SQLException {
    try (var _ = THREADS) {
      bank.close();
    }
  }

  private static Connection connect(String database) throws SQLException {
    return DriverManager.getConnection(CLUSTER.router().databaseUrl(database, "user=halcyon"));
  }

  private static Future<?> copyLater(String name) {
    return THREADS.submit(() -> {
      try (Connection session = CLUSTER.connect()) {
        run(session, "create database %s template bank".formatted(name));
      }
      return true;
    });
  }

  private static void assertConsistent(String database) throws SQLException {
    try (Connection copy = connect(database)) {
      assertThat(rows(copy, INVARIANTS, ",")).as(database).containsExactly("0,0,t,1000,1000,5");
    }
  }

  private static void transfer(Connection session) throws SQLException {
    try {
      run(session, TRANSFER);
    } catch (SQLException e) {
      assertThat(e.getSQLState()).isEqualTo("40001");
    }
  }

  @Test
  void concurrentCopiesOfADatabaseInUseAreConsistent() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    Future<?> writer =
        THREADS.submit(() -> {
          try (Connection session = connect("bank")) {
            while (!done.get()) {
              transfer(session);
            }
          }
          return true;
        });
    try {
      Eventually.holds(
          "transfers", PATIENCE, () -> !rows(bank, "select from log offset 30").isEmpty());
      List<Future<?>> copies = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        copies.add(copyLater("worker" + i));
      }
      for (int i = 0; i < copies.size(); i++) {
        copies.get(i).get();
        assertConsistent("worker" + i);
      }
    } finally {
      done.set(true);
    }
    writer.get();
  }

  @Test
  void aStatementTimeoutCancelsTheJob() throws Exception {
    try (Connection session = connect("halcyon")) {
      run(session, "set job_rows_per_second = 10", "set statement_timeout = '1s'");

      Jdbc.failsWith("57014", () -> run(session, "create database late template bank"));
    }

    assertThat(
            rows(bank, "select from halcyon_jobs where target = 'late' and status <> 'canceled'"))
        .isEmpty();
    assertThat(rows(bank, "select from pg_database where datname = 'late'")).isEmpty();
  }

  @Test
  void aDriverMarksATemplateThroughPgDatabase() throws SQLException {
    run(bank, "create database marked");
    try (PreparedStatement mark =
        bank.prepareStatement("update pg_database set datistemplate = true where datname = ?")) {
      for (String name : List.of("marked", "missing")) {
        mark.setString(1, name);
        mark.addBatch();
      }
      assertThat(mark.executeBatch()).containsExactly(1, 0);
    }

    Jdbc.failsWith("42809", () -> run(bank, "drop database marked"));
  }
}
