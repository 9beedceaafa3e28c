package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.sql.InterleavedSessions.Answered;
import io.halcyon.cluster.sql.InterleavedSessions.Outcome;
import io.halcyon.cluster.sql.InterleavedSessions.Step;
import io.halcyon.core.testing.SeededTest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Interleaves random transactions over a cached table, a plain one, their common child and
/// temporary tables, with table locks and savepoints. Only transactions that meet in a table wait
/// for each other or fail, and every deadlock ends.
@Tag("slow")
@Timeout(180)
class InterleavedTableLocksTest {
  private static final int SESSIONS = 3;
  private static final String RATE = "UPDATE rate SET n = n + 1";
  private static final String ACCOUNT = "UPDATE account SET n = n + 1";
  private static final String BOTH = "DO $$ BEGIN " + ACCOUNT + "; " + RATE + "; END $$";

  private static final InterleavedSessions.Tables TABLES =
      new InterleavedSessions.Tables(
          """
          CREATE TABLE rate (id int PRIMARY KEY, n int) WITH (cached = on);
          CREATE TABLE account (id int PRIMARY KEY, n int);
          CREATE TABLE orders (rate int REFERENCES rate, account int REFERENCES account);
          CREATE TABLE quote (n int);
          INSERT INTO rate VALUES (1, 0); INSERT INTO account VALUES (1, 0)
          """,
          "UPDATE rate SET n = 0; UPDATE account SET n = 0",
          "SELECT r.n, a.n FROM rate r, account a");

  private static final List<String> ALONE =
      List.of(BOTH, BOTH, RATE, ACCOUNT, "INSERT INTO orders VALUES (1, 1)");
  private static final List<String> IN_BLOCK =
      List.of(
          RATE,
          RATE,
          RATE,
          ACCOUNT,
          ACCOUNT,
          ACCOUNT,
          "INSERT INTO orders VALUES (1, 1)",
          "INSERT INTO quote SELECT n FROM rate",
          "INSERT INTO scratch SELECT n FROM rate",
          "SELECT count(*) FROM scratch",
          "LOCK TABLE rate IN ROW EXCLUSIVE MODE",
          "LOCK TABLE account IN EXCLUSIVE MODE");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static InterleavedSessions sessions;

  @BeforeAll
  static void connect() throws SQLException {
    sessions =
        new InterleavedSessions(
            CLUSTER.jdbcUrl("halcyon"), TABLES, SESSIONS, CLUSTER.router()::hastenWaits);
  }

  @AfterAll
  static void disconnect() throws SQLException {
    sessions.close();
  }

  @SeededTest(runs = 24)
  void onlyTransactionsThatMeetInATableWaitOrFail(RandomGenerator random) throws Exception {
    boolean readCommitted = random.nextBoolean();
    List<Step> steps =
        InterleavedSessions.interleave(
            IntStream.range(0, SESSIONS).mapToObj(each -> transaction(each, random)).toList(),
            random);
    Outcome outcome = sessions.play(readCommitted ? "read committed" : "serializable", steps);
    Set<Integer> waiters = new TreeSet<>();
    sessions.waitingSteps().forEach(index -> waiters.add(steps.get(index).session()));
    String told =
        "read committed %s, waits %s%s".formatted(readCommitted, sessions.waitingSteps(), outcome);

    assertThat(outcome.lostInAutocommit()).as(told).isEmpty();
    assertThat(outcome.steps().stream().filter(Answered::failed))
        .as(told)
        .allMatch(each -> each.answer().matches("! (40001|40P01|25P02)"))
        .allMatch(each -> !readCommitted || waiters.contains(each.step().session()));
    // Later waits may be indirect, and may delay the steps that release locks.
    sessions.waitingSteps().stream()
        .findFirst()
        .ifPresent(first -> assertThat(meetsAnother(steps, first)).as(told).isTrue());
    assertThat(outcome.rows())
        .as(told)
        .isEqualTo("[%d | %d]".formatted(committed(outcome, RATE), committed(outcome, ACCOUNT)));
  }

  private static List<Step> transaction(int session, RandomGenerator random) {
    if (session == 0) {
      return List.of(new Step(session, ALONE.get(random.nextInt(ALONE.size()))));
    }
    List<String> sql = new ArrayList<>(List.of("BEGIN"));
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      String statement = IN_BLOCK.get(random.nextInt(IN_BLOCK.size()));
      sql.addAll(
          random.nextInt(4) == 0
              ? List.of("SAVEPOINT here", statement, "ROLLBACK TO here")
              : List.of(statement));
    }
    sql.add("COMMIT");
    return sql.stream().map(each -> new Step(session, each)).toList();
  }

  /// Returns whether another session has a lock on a table that a step writes or locks.
  private static boolean meetsAnother(List<Step> steps, int index) {
    Step step = steps.get(index);
    return IntStream.range(0, SESSIONS)
        .filter(other -> other != step.session())
        .anyMatch(other ->
            !Collections.disjoint(tablesOf(step.sql()), held(steps.subList(0, index), other)));
  }

  /// Returns the tables on which a session has locks after some steps, none of which has waited.
  private static Set<String> held(List<Step> steps, int session) {
    List<String> own =
        steps.stream().filter(each -> each.session() == session).map(Step::sql).toList();
    Set<String> tables = new TreeSet<>();
    if (own.contains("BEGIN") && !own.contains("COMMIT")) {
      for (int i = 0; i < own.size(); i++) {
        // The locks of other statements last, since the commit validates what they have read.
        boolean releasable = own.get(i).equals(RATE) || own.get(i).startsWith("LOCK");
        if (!(releasable && isUndone(own, i))) {
          tables.addAll(tablesOf(own.get(i)));
        }
      }
    }
    return tables;
  }

  private static boolean isUndone(List<String> statements, int index) {
    return index + 1 < statements.size() && statements.get(index + 1).startsWith("ROLLBACK TO");
  }

  private static Set<String> tablesOf(String sql) {
    Set<String> tables = new TreeSet<>(List.of("rate", "account"));
    tables.removeIf(
        table -> !sql.contains("orders") && !sql.matches(".*(UPDATE|LOCK TABLE) " + table + " .*"));
    return tables;
  }

  /// Counts the increments that must have lasted.
  private static long committed(Outcome outcome, String increment) {
    return IntStream.range(0, SESSIONS)
        .mapToObj(outcome::of)
        .filter(answers -> answers.stream().noneMatch(Answered::failed))
        .map(answers -> answers.stream().map(each -> each.step().sql()).toList())
        .mapToLong(own ->
            IntStream.range(0, own.size())
                .filter(i -> own.get(i).contains(increment) && !isUndone(own, i))
                .count())
        .sum();
  }
}
