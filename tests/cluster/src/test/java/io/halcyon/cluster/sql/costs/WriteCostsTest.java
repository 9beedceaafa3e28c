package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.Gate;
import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The round trips and proposals of writes on three shards, without contention.

@Timeout(300)
class WriteCostsTest {
  private static final int BATCH = 100;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static Costs costs;
  private Connection sql;

  @BeforeAll
  static void start() throws Exception {
    costs = CLUSTER.costs();
    try (Connection setup = CLUSTER.connect()) {
      run(
          setup,
          """
          create table counter (id int primary key, n int not null check (n < 1000), tag text unique);
          create table account (id int primary key, n int, version int);
          create table author (id int primary key);
          create table topic (id int primary key);
          create table post (id int primary key, author int references author, topic int references topic);
          create table event (id serial primary key);
          create table teller (id int primary key, n int) with (placement = spread);
          create table history (teller int, note text) with (placement = spread);
          insert into teller select g, 0 from generate_series(1, 15) g;
          insert into history values (0, '');
          create sequence busy;
          insert into counter select g, 0, g from generate_series(1, 3) g;
          insert into account select g, 0, 0 from generate_series(1, 200) g;
          insert into author values (1);
          insert into topic values (2)
          """);
    }
  }

  @BeforeEach
  void open() throws SQLException {
    sql = CLUSTER.connect();
  }

  @AfterEach
  void close() throws SQLException {
    sql.close();
  }

  private static void assertCost(Costs.Work work, Predicate<Costs.Cost> expected) throws Exception {
    assertThat(costs.measure(work)).matches(expected);
  }

  private void takes(int roundTrips, String isolation, Costs.Work work) throws Exception {
    assertCost(
        () -> {
          run(sql, "begin isolation level " + isolation);
          work.run();
          run(sql, "rollback");
        },
        cost -> cost.roundTrips() <= roundTrips);
  }

  @Test
  void anIncrementByKeyIsOneRequest() throws Exception {
    int[] count = {0};
    try (PreparedStatement update =
        sql.prepareStatement("update account set n = n + 1 where id = ?")) {
      update.setInt(1, 200);
      assertCost(() -> count[0] += update.executeUpdate(), cost -> cost.requests() == 1);
    }
    assertCost(
        () ->
            assertThat(rows(sql, "update account set n = n + 1 where id = 200 returning id, -n"))
                .containsExactly("200|-" + ++count[0]),
        cost -> cost.requests() == 1 && cost.proposals() == 1);
    assertCost(
        () -> run(sql, "update counter set n = n - 1 where id = 3"), cost -> cost.requests() == 1);
  }

  @ParameterizedTest
  @CsvSource({
    "n + 1000, id, 23514",
    "n + null, id, 23502",
    "1 / n, id, 22012",
    "n + 1, 1 / (n - 1), 22012"
  })
  void anUpdateThatFailsAtTheLeaderHasItsUsualError(String value, String returned, String state)
      throws SQLException {
    failsWith(
        state,
        () ->
            run(
                sql,
                "update counter set n = %s where id = 1 returning %s".formatted(value, returned)));
    assertThat(rows(sql, "select n from counter where id = 1")).containsExactly("0");
  }

  @Test
  void anIncrementWaitsForAShareLockButNotForAKeyShareLock() throws SQLException {
    String update = "update counter set n = n + 1 where id = 2 returning n";
    try (Connection holder = CLUSTER.connect()) {
      run(
          holder,
          "begin isolation level read committed",
          "select from counter where id = 2 for key share");
      assertThat(rows(sql, update)).containsExactly("1");
      run(holder, "select from counter where id = 2 for share");
      run(sql, "set lock_timeout = 100");
      failsWith("55P03", () -> run(sql, update));
    }
  }

  @Test
  void aSerialInsertIsOneProposalAmortised() throws Exception {
    // A sequence is logged ahead only once it is busy.
    for (int i = 0; i < BATCH; i++) {
      run(sql, "select nextval('event_id_seq')");
    }
    assertCost(
        () -> {
          for (int i = 0; i < BATCH; i++) {
            run(sql, "insert into event default values");
          }
        },
        cost -> cost.proposals() <= BATCH + 3 && cost.roundTrips() <= 2 * BATCH + 3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          serializable; insert into counter values (i, 0, i)
          serializable; insert into event default values
          serializable; insert into post values (i, 1, 2)
          repeatable read; insert into post values (i, 1, 2)
          """)
  void theInsertsOfARoutineShareTheirRequests(String isolation, String insert) throws Exception {
    takes(
        50,
        isolation,
        () -> run(sql, "do 'begin for i in 1001..1300 loop %s; end loop; end'".formatted(insert)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          select setval('busy', 5); nextval('busy') = 6
          alter sequence busy restart with 7; nextval('busy') = 7
          select 1; (select last_value from busy) - currval('busy') between 0 and 1024
          """)
  void aSequenceThatIsLoggedAheadCanBeSetAndRead(String statement, String holds)
      throws SQLException {
    for (int i = 0; i < 30; i++) {
      run(sql, "select nextval('busy')");
    }
    run(sql, statement);
    assertThat(rows(sql, "select " + holds)).containsExactly("t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void onlyTheFirstStatementOnALockedRowWaitsForItsShard(String isolation) throws Exception {
    // The delete tells the shard that the key is freed, but does not wait for the response.
    Predicate<ShardCall> freeing =
        call -> call.request().orElse(null) instanceof Request.Lock lock && lock.removes();
    try (Gate _ = CLUSTER.network().holdResponses(freeing)) {
      takes(
          1,
          isolation,
          () -> {
            run(
                sql,
                "select * from account where id = 101 for update",
                "select * from account where id = 101",
                "update account set n = n + 1 where id = 101",
                "update account set n = n + 1 where id = 101");
            assertThat(rows(sql, "delete from account where id = 101 returning n"))
                .containsExactly("2");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void aStatementThatLocksARowByKeyIsOneRequest(String isolation) throws Exception {
    List<String> statements =
        List.of(
            "update account set n = n + 1 where id = ?",
            "delete from account where id = ?",
            "select * from account where id = ? for update",
            "select n + 1 from account where id = ? order by id limit 1 for no key update",
            "select * from account where id = ? for share",
            "select * from account where id = ? for update nowait",
            "select * from account where id = ? for update skip locked");
    assertCost(
        () -> {
          run(sql, "begin isolation level " + isolation);
          int id = 110;
          for (String statement : statements) {
            try (PreparedStatement prepared = sql.prepareStatement(statement)) {
              prepared.setInt(1, id++);
              prepared.execute();
            }
          }
          run(sql, "rollback");
        },
        cost ->
            cost.requests() == statements.size()
                && cost.calls().stream().allMatch(Request.Lock.class::isInstance));
  }

  @Test
  void readCommittedMissesARowInOneRequest() throws Exception {
    assertCost(
        () ->
            run(
                sql,
                "begin isolation level read committed",
                "update account set n = 1 where id = -1",
                "rollback"),
        cost -> cost.requests() == 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update account set n = 1 where id = 120 and version = 7",
        "delete from account where id = 120 and n < 0",
        "select from account where id = 120 and n < 0 for update",
        "select from account where id = 120 limit 0 for update",
        "select from account a, topic t where a.id = 120 and t.id < a.n for update of a",
        "update account a set n = 1 from topic t where a.id = 120 and t.id < a.n",
        "declare c cursor for select * from account where id = 120 for update; select 1"
      })
  void aRowThatIsNotReturnedIsNeverLocked(String statement) throws Exception {
    assertCost(
        () -> run(sql, "begin isolation level read committed", statement, "rollback"),
        cost -> cost.calls().stream().noneMatch(Request.Lock.class::isInstance));
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read"})
  void aRowIsReadOnceInASnapshot(String isolation) throws Exception {
    takes(
        1,
        isolation,
        () ->
            run(
                sql,
                "select n from account where id = 102",
                "select * from account where id = 102"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "read committed"})
  void anInsertChecksItsKeyAndItsParentsTogether(String isolation) throws Exception {
    takes(
        2,
        isolation,
        () -> run(sql, "insert into post values (1, 1, 2)", "insert into post values (2, 1, 2)"));
  }

  /// The unique keys of these rows lie on several shards.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void anInsertLocksItsKeysInTheRoundTripThatReadsThem(String isolation) throws Exception {
    String insert = "insert into counter select g, 0, g from generate_series(11, 30) g";
    for (String statement :
        List.of(
            insert,
            insert + " on conflict do nothing",
            "insert into account values (0, 0, 0) on conflict (id) do update set n = 1")) {
      takes(1, isolation, () -> run(sql, statement));
    }
  }

  /// A random key would be on the row's shard in a third of these transactions.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void aRowWithoutAPrimaryKeyAddsNoShardToACommit(String isolation) throws Exception {
    for (int id = 1; id <= 15; id++) {
      String[] statements = {
        "begin isolation level " + isolation,
        "update teller set n = n + 1 where id = " + id,
        "insert into history values (%d, '%s')".formatted(id, isolation),
        "insert into history select %d, '%s' from generate_series(1, 3)".formatted(id, isolation),
        "commit"
      };
      assertThat(costs.measure(() -> run(sql, statements)).calls())
          .isNotEmpty()
          .noneMatch(Request.Prepare.class::isInstance);
    }
    assertThat(
            rows(
                sql,
                "select count(*), count(distinct ctid) from history where note = '%s'"
                    .formatted(isolation)))
        .containsExactly("60|60");
  }

  @Test
  void theRowsOfALargeStatementStayEven() throws Exception {
    Costs.Cost cost =
        costs.measure(() ->
            run(
                sql,
                "begin",
                "update teller set n = n + 1 where id = 1",
                "insert into history select 1, 'large' from generate_series(1, 1500)",
                "commit"));
    assertThat(cost.calls())
        .filteredOn(Request.Prepare.class::isInstance)
        .hasSizeGreaterThanOrEqualTo(2)
        .allSatisfy(call -> assertThat(((Request.Prepare) call).writes()).hasSizeBetween(350, 650));
  }

  private int[] batch(String statement) throws SQLException {
    try (PreparedStatement prepared = sql.prepareStatement(statement)) {
      for (int id = 1; id <= BATCH; id++) {
        prepared.setInt(1, id);
        prepared.addBatch();
      }
      return prepared.executeBatch();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void aBatchTakesOneRoundTripAfterItsFirstStatement(String isolation) throws Exception {
    for (String statement :
        List.of(
            "update account set n = n + 1 where id = ?",
            "update account set version = 1 where id = ? and version = 0",
            "delete from account where id = ?")) {
      takes(3, isolation, () -> assertThat(batch(statement)).hasSize(BATCH).containsOnly(1));
    }
  }

  @Test
  void anAutocommitBatchAddsTheTwoPhasesOfItsCommit() throws Exception {
    assertCost(
        () -> assertThat(batch("update account set n = n + 1 where id = ?")).containsOnly(1),
        cost -> cost.roundTrips() <= 4);
  }

  @Test
  void aBatchKeepsNoLockOnARowThatItDoesNotChange() throws SQLException {
    run(sql, "begin");
    assertThat(batch("update account set n = 0 where id = ? and version < 0")).containsOnly(0);
    try (Connection other = CLUSTER.connect()) {
      assertThat(rows(other, "select id from account where id <= 100 for update")).hasSize(BATCH);
    }
  }
}
