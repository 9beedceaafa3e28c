package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.testkit.DeadlockedDdl;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `CREATE INDEX CONCURRENTLY` and `COMMENT` neither wait for the readers of a table nor abort
/// them. The reader is on another router than the DDL.
@Timeout(120)
@Tag("release")
class ReadersDuringDdlTest {
  private static final String INDEX = "create index concurrently t_v on t (v)";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static TestRouter second;
  private static int schemas;

  private Connection reader;
  private Connection ddl;

  @BeforeAll
  static void start() throws Exception {
    second = CLUSTER.addRouter();
  }

  @BeforeEach
  void connect() throws SQLException {
    schemas++;
    reader = connect(second);
    ddl = connect(CLUSTER.router());
    run(
        ddl,
        """
        create schema s%d;
        create table t (id int primary key, v int constraint positive check (v > 0));
        create table other (id int primary key);
        insert into t values (1, 1), (2, 2);
        insert into other values (0);
        grant select on t to public;
        set lock_timeout = '2s'
        """
            .formatted(schemas));
  }

  private static Connection connect(TestRouter router) throws SQLException {
    return router.connect("currentSchema=s" + schemas);
  }

  /// Reads what the reader will write, so that it cannot commit at its snapshot, before the DDL.
  private void pushReadersCommit() throws SQLException {
    run(ddl, "table other");
  }

  @AfterEach
  void disconnect() throws SQLException {
    reader.close();
    ddl.close();
  }

  @ParameterizedTest
  @CsvSource({"serializable, 2", "repeatable read, 2", "read committed, 2", "read committed, 6000"})
  void aReaderContinuesAndCommitsItsOtherWrites(String isolation, int count) throws SQLException {
    run(ddl, "insert into t select i, i from generate_series(3, %d) i".formatted(count));
    run(
        reader,
        "begin isolation level " + isolation,
        "insert into other select id from t where id = 1");

    run(ddl, INDEX, "comment on table t is 'a'", "comment on column t.v is 'b'");
    assertThat(rows(reader, "select id from t left join other using (id) where v = 2"))
        .containsExactly("2");
    run(ddl, "comment on index t_v is 'c'", "comment on constraint positive on t is 'd'");
    pushReadersCommit();
    run(reader, "commit");

    assertThat(rows(ddl, "select id from other order by id")).containsExactly("0", "1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "read committed"})
  void aReaderThatWritesAfterwardsMaintainsTheNewIndex(String isolation) throws SQLException {
    run(reader, "begin isolation level " + isolation, "table t");
    run(ddl, INDEX);

    run(reader, "insert into t values (3, 3)", "update t set v = 9 where id = 1", "commit");

    run(ddl, "select bt_index_check('t_v')");
    assertThat(rows(ddl, "select id from t where v in (3, 9) order by v"))
        .containsExactly("3", "1");
  }

  @Test
  void aFixedSnapshotCannotWriteWithoutTheNewIndex() throws SQLException {
    run(reader, "begin isolation level repeatable read", "table t");
    run(ddl, INDEX);

    failsWith("40001", () -> run(reader, "insert into t values (3, 3)", "commit"));
  }

  @Test
  void ddlWaitsForAWriterThatHasRunDdl() throws SQLException {
    run(reader, "begin", "create sequence q", "table t", "insert into t values (3, 3)");
    run(ddl, "set lock_timeout = 100");

    failsWith("55P03", () -> run(ddl, INDEX));
    run(reader, "commit");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"insert into t values (3, 3)", "select from t for update", "lock table t"})
  void concurrentIndexBuildsAndCommentsWaitForWritersAndOtherDdl(String work) throws SQLException {
    run(reader, "begin", "table t", work);
    run(ddl, "set lock_timeout = 100");

    failsWith("55P03", () -> run(ddl, INDEX));
    failsWith("55P03", () -> run(ddl, "comment on table t is 'a'"));
    run(reader, "commit");
  }

  @ParameterizedTest
  @CsvSource({
    "table t, AccessShareLock, access exclusive",
    "lock table t, AccessExclusiveLock, access share"
  })
  void aTableLockIsListedAndFailsNowait(String work, String held, String wanted)
      throws SQLException {
    run(reader, "begin", work);

    assertThat(
            rows(
                reader,
                "select mode from pg_locks where relation = 't'::regclass and granted and pid = pg_backend_pid()"))
        .containsExactly(held);
    run(ddl, "reset lock_timeout", "begin");
    failsWith("55P03", () -> run(ddl, "lock table t in " + wanted + " mode nowait"));
  }

  @ParameterizedTest
  @CsvSource({
    "revoke select on t from public, table t",
    "lock table t, commit",
    "drop table t, commit"
  })
  void aCommentHidesNoOtherChangeFromAReader(String change, String next) throws SQLException {
    String role = "reader" + schemas;
    run(
        ddl,
        "create role " + role,
        "grant usage on schema s%d to %s".formatted(schemas, role),
        "grant all on other to " + role);
    run(reader, "set role " + role);
    run(reader, "begin isolation level read committed", "insert into other select id from t");
    run(ddl, "reset lock_timeout");
    DeadlockedDdl.commit(
        ddl,
        "comment on table t is 'a'; " + change,
        reader,
        "select from other where id = 0 for update");
    pushReadersCommit();

    failsWith("40001", () -> run(reader, next));
  }
}
