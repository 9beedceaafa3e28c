package io.halcyon.integration.sql;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.DeadlockedDdl;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.SharedCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests open transactions against concurrent DDL: which side waits, continues or gets a
/// serialization failure (ADR 48).
///
/// Uses one node, because metadata locks are lost when their shard's leader changes.
@Tag("release")
class TransactionsDuringDdlIT {
  private static final String LOST = "40001";
  private static final String LOCK_TIMEOUT = "55P03";
  private static final String LOCK_ROW = "select from b where id = 1 for update";

  /// More rows than an index build handles inside a transaction.
  private static final int MANY = 6_000;

  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(1).spreadTables();

  private static int schemas;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private Connection block;
  private Connection changer;
  private Connection third;

  @BeforeEach
  void connect() throws SQLException {
    String schema = "s" + schemas++;
    block = connect(schema);
    changer = connect(schema);
    third = connect(schema);
    run(
        changer,
        """
        create schema %s;
        create table a (id int primary key, v int);
        create table b (id int primary key, v int);
        insert into a values (1, 1), (2, 2);
        insert into b values (1, 1), (2, 2)
        """
            .formatted(schema));
  }

  private static Connection connect(String schema) throws SQLException {
    Connection connection = CLUSTER.connect();
    run(connection, "set search_path = " + schema);
    return connection;
  }

  @AfterEach
  void disconnect() throws SQLException {
    block.close();
    changer.close();
    third.close();
    threads.close();
  }

  /// Returns the rows, with blanks between values and commas between rows.
  private static String ask(Connection connection, String sql) throws SQLException {
    return String.join(", ", Jdbc.rows(connection, sql, " "));
  }

  private static void assertFails(String state, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
  }

  private Future<?> later(Connection connection, String sql) {
    return threads.submit(() -> {
      run(connection, sql);
      return true;
    });
  }

  /// Returns once the DDL waits for a table's metadata lock, so that new transactions queue behind
  /// it.
  private void awaitChangeAt(String table, Future<?> change) throws Exception {
    run(third, "set lock_timeout = 1");
    while (true) {
      assertThat(change).isNotDone();
      try {
        run(third, "delete from " + table + " where id = -1");
      } catch (SQLException e) {
        assertThat(e.getSQLState()).isEqualTo(LOCK_TIMEOUT);
        run(third, "reset lock_timeout");
        return;
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void ddlOnOtherTablesDoesNotAffectATransaction(String isolation) throws SQLException {
    run(block, "begin isolation level " + isolation + "; update a set v = 10 where id = 1");
    run(changer, "create table c (id int primary key)");
    run(changer, "alter table b alter v type bigint");
    run(changer, "drop table c");
    run(block, "insert into a values (3, 30)");
    run(block, "commit");
    assertThat(ask(third, "select * from a order by id")).isEqualTo("1 10, 2 2, 3 30");
  }

  @Test
  void aWaitingWriterDoesNotKeepDdlFromLockingOutReadersToo() throws Exception {
    run(changer, "begin; create index on a (v)");
    Future<?> write = later(block, "update a set v = 0");
    Eventually.holds(
        "the writer waits",
        () ->
            !ask(third, "select 1 from pg_locks where not granted and relation = 'a'::regclass")
                .isEmpty());
    run(changer, "set local lock_timeout = '1min'", "alter table a add extra int", "commit");
    write.get();
    assertThat(ask(third, "select sum(v) from a")).isEqualTo("0");
  }

  @Test
  void ddlWaitsForATransactionThatHasUsedItsTable() throws Exception {
    run(block, "begin; insert into a values (3, 3)");
    Future<?> change = later(changer, "alter table a alter v type text using 'v' || v");
    awaitChangeAt("a", change);
    // The waiting DDL lets other transactions pass.
    run(third, "update a set v = 20 where id = 2");
    run(block, "insert into a values (4, 4); commit");
    change.get();
    assertThat(ask(third, "select v from a order by id")).isEqualTo("v1, v20, v3, v4");
  }

  @Test
  void ddlWaitsForAnIdleTransactionWhoseLeaseExpires() throws SQLException {
    // Long enough for the router to reacquire a catalog lease after the last DDL.
    for (long end = System.nanoTime() + 2_500_000_000L; System.nanoTime() < end; ) {
      run(third, "select * from b");
    }
    run(block, "begin; insert into a values (3, 3)");
    run(changer, "set lock_timeout = 3000");
    assertFails(LOCK_TIMEOUT, () -> run(changer, "drop table a"));
    run(block, "commit");
    assertThat(ask(third, "select count(*) from a")).isEqualTo("3");
  }

  @Test
  void lockTimeoutAndCancelEndTheWaitOfDdl() throws Exception {
    run(block, "begin; select * from a");
    run(changer, "set lock_timeout = 100");
    assertFails(LOCK_TIMEOUT, () -> run(changer, "drop table a"));
    run(changer, "reset lock_timeout; set statement_timeout = 300");
    assertFails("57014", () -> run(changer, "truncate a"));
    run(block, "insert into a values (3, 3); commit");
    assertThat(ask(third, "select count(*) from a")).isEqualTo("3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "read committed"})
  void aTransactionCanUseATableAlteredSinceItBegan(String isolation) throws SQLException {
    run(block, "begin isolation level " + isolation + "; update a set v = 10 where id = 1");
    run(changer, "alter table b alter v type text, add column w int default 7");
    run(changer, "create unique index on b (v)");
    assertThat(ask(block, "update b set v = v || '!' where id = 1 returning *"))
        .isEqualTo("1 1! 7");
    run(block, "commit");
    assertThat(ask(third, "select id from b where v = '1!'")).isEqualTo("1");
  }

  @Test
  void aSnapshotOlderThanATableRewriteCannotReadTheTable() throws SQLException {
    run(block, "begin isolation level repeatable read; select * from a");
    run(changer, "alter table b alter v type text");
    assertFails(LOST, () -> run(block, "select * from b"));
  }

  @Test
  void readCommittedSeesATableThatWasMadeSinceItBegan() throws SQLException {
    run(block, "begin isolation level read committed; update a set v = 10 where id = 1");
    run(changer, "create table c as select 5 as five");
    assertThat(ask(block, "select * from c")).isEqualTo("5");
    run(block, "commit");
  }

  @Test
  void ddlInADeadlockCommitsAndTheOpenTransactionFails() throws SQLException {
    run(block, "begin; insert into a values (3, 1)");
    DeadlockedDdl.commit(changer, "create unique index on a (v)", block, LOCK_ROW);
    assertFails(LOST, () -> run(block, "commit"));
    assertThat(ask(third, "select id from a where v = 1")).isEqualTo("1");
  }

  @Test
  void deletingAParentFailsIfAForeignKeyWasAddedConcurrently() throws SQLException {
    run(block, "begin isolation level repeatable read; delete from a where v = 1");
    DeadlockedDdl.commit(changer, "create table c (a int references a)", block, LOCK_ROW);
    run(third, "set lock_timeout = 50");
    assertFails(LOCK_TIMEOUT, () -> run(third, "insert into c values (1)"));
    // Without this read, the delete could be serialized before the foreign key, and commit.
    assertThat(ask(third, "select v from a where id = 1")).isEqualTo("1");
    assertFails(LOST, () -> run(block, "commit"));
  }

  @Test
  void aDeadlockBetweenDdlAndATransactionIsResolved() throws Exception {
    run(changer, "begin; alter table a add column w int; select * from a");
    run(block, "begin; update b set v = 10 where id = 1");
    Future<?> atGate = later(block, "update a set v = 10 where id = 1; commit");
    Future<?> atRow = later(changer, "select * from b where id = 1 for update; commit");
    atGate.get();
    assertThatThrownBy(atRow::get).hasMessageContaining("could not serialize");
    assertThat(ask(third, "select * from a where id = 1")).isEqualTo("1 10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "begin; %s; update a set v = v where v = 7; commit"})
  void anIndexContainsRowsWrittenDuringItsBuild(String form) throws Exception {
    run(changer, "insert into a select i, i from generate_series(3, %d) i".formatted(MANY));
    run(block, "begin; update a set v = -1 where id = 1");
    Future<?> build =
        later(
            changer, form.formatted("create unique index a_v on a (v) include (id) where v <> 5"));
    awaitChangeAt("a", build);
    // Unique values move between rows. Rows are inserted and deleted, and enter and leave the
    // partial index.
    run(third, "update a set v = v + 1 where id >= 1000");
    run(third, "delete from a where id between 100 and 199");
    run(block, "update a set v = 1 where id = 2; update a set v = 2 where id = 5");
    run(block, "update a set v = 5 where id = 6; insert into a values (0, 6); commit");
    build.get();
    run(third, "select bt_index_check('a_v')");
    String byIndex = "select id, v from a where v <> 5 and v between -5 and 100000 order by v";
    assertThat(ask(third, "explain " + byIndex)).contains("a_v");
    assertThat(ask(third, byIndex))
        .isEqualTo(ask(third, "select id, v from a where v + 0 <> 5 order by v + 0"))
        .startsWith("1 -1, 2 1, 5 2, 3 3, 4 4, 0 6, 7 7");
  }

  @Test
  void aDuplicateThatComesWhileAUniqueIndexIsBuiltFailsTheBuild() throws Exception {
    run(changer, "insert into a select i, i from generate_series(3, %d) i".formatted(MANY));
    run(block, "begin; insert into a values (0, 77)");
    Future<?> build = later(changer, "create unique index a_v on a (v)");
    awaitChangeAt("a", build);
    run(block, "commit");
    assertThatThrownBy(build::get).hasMessageContaining("Key (v)=(77) is duplicated");
    assertThat(ask(third, "select count(*) from a where v = 77")).isEqualTo("2");
  }

  @Test
  @Timeout(60)
  void aTransactionWhoseDdlFailedDoesNotWaitForItsOwnMetadataLock() throws SQLException {
    run(block, "set lock_timeout = '10s'");
    run(block, "begin; select * from a; savepoint s");
    DeadlockedDdl.commit(changer, "alter table a add z int", block, LOCK_ROW);
    assertFails(LOST, () -> run(block, "create index on a (v)"));
    run(block, "rollback to s");

    assertFails(LOST, () -> run(block, "insert into a values (3, 3); commit"));
  }

  @Test
  void aTemporaryTableDoesNotBypassALock() throws SQLException {
    run(changer, "begin; lock table a");
    run(block, "begin; create temp table t (i int); set lock_timeout = 300");

    assertFails(LOCK_TIMEOUT, () -> run(block, "insert into a values (3, 3)"));
  }

  @Test
  void ddlWaitsForATransactionThatHasCreatedATemporaryTable() throws SQLException {
    run(block, "begin; insert into a values (3, 3); create temp table t (i int)");
    run(changer, "set lock_timeout = 300");

    assertFails(LOCK_TIMEOUT, () -> run(changer, "alter table a add z int"));
    run(block, "commit");
  }
}
