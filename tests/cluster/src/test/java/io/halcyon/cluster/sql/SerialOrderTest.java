package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.sql.InterleavedSessions.Answered;
import io.halcyon.cluster.sql.InterleavedSessions.Outcome;
import io.halcyon.cluster.sql.InterleavedSessions.Step;
import io.halcyon.core.testing.SeededTest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Interleaves two to four random serializable transactions of {@link DrawingStatements}. Some
/// serial order of those that commit must give what their clients saw and what was stored, from the
/// same sequence values and clock readings. In that order, no transaction that has read a table may
/// have kept a value that is older than one in that table. As in PostgreSQL, a start time may be
/// older than those that others took before the transaction's first statement.
@Tag("slow")
@Timeout(120)
class SerialOrderTest {
  private static final String SERIALIZABLE = "serializable";
  private static final int SESSIONS_MAX = 4;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static InterleavedSessions sessions;

  /// What one step has stored.
  private record Drawn(DrawingStatements.Source source, long value) {}

  /// @param drawn by the number of the step
  private record Run(Outcome outcome, Map<Integer, Drawn> drawn) {
    Stream<Long> values(int session, DrawingStatements.Source source) {
      return values(outcome.of(session).stream(), source);
    }

    /// Returns the values of another session that a session's own must not precede.
    Stream<Long> earlierValues(int other, int session, DrawingStatements.Source source) {
      List<Answered> own = outcome.of(session);
      int first =
          own.stream()
              .filter(each -> !each.step().sql().matches("BEGIN|SAVEPOINT.*"))
              .mapToInt(outcome.steps()::indexOf)
              .findFirst()
              .orElseThrow();
      List<Answered> theirs = outcome.of(other);
      return values(
          theirs.stream()
              .filter(each ->
                  switch (source) {
                    case TRANSACTION_START -> outcome.steps().indexOf(theirs.getFirst()) > first;
                    case STATEMENT_START -> outcome.steps().indexOf(each) > first;
                    default -> true;
                  }),
          source);
    }

    private Stream<Long> values(Stream<Answered> steps, DrawingStatements.Source source) {
      return steps
          .flatMapToInt(each -> DrawingStatements.numberOf(each.step().sql()).stream())
          .mapToObj(drawn::get)
          .filter(each -> each != null && each.source() == source)
          .map(Drawn::value);
    }
  }

  @BeforeAll
  static void connect() throws SQLException {
    sessions =
        new InterleavedSessions(
            CLUSTER.jdbcUrl("halcyon"),
            DrawingStatements.TABLES,
            SESSIONS_MAX,
            CLUSTER.router()::hastenWaits);
  }

  @AfterAll
  static void disconnect() throws SQLException {
    sessions.close();
  }

  @SeededTest(runs = 160)
  void someSerialOrderExplainsResultsAndKeptValues(RandomGenerator random) throws Exception {
    List<List<Step>> transactions =
        DrawingStatements.transactions(random.nextInt(2, SESSIONS_MAX + 1), random);

    Outcome outcome =
        sessions.play(SERIALIZABLE, InterleavedSessions.interleave(transactions, random));

    assertThat(outcome.steps().stream().filter(Answered::failed).map(Answered::answer))
        .as("%s", outcome)
        .allMatch(state -> state.matches("! (40001|40P01|25P02)"));
    assertThat(outcome.lostInAutocommit()).as("%s", outcome).isEmpty();
    // The order of the last steps is the likeliest, and is tried first.
    List<Integer> committed =
        IntStream.range(0, transactions.size())
            .filter(session -> outcome.of(session).stream().noneMatch(Answered::failed))
            .boxed()
            .sorted(
                Comparator.comparingInt(
                    session -> outcome.steps().indexOf(outcome.of(session).getLast())))
            .toList();
    assertThat(someOrderExplains(new Run(outcome, storedValues()), List.of(), committed))
        .as("%s", outcome)
        .isTrue();
  }

  private static Map<Integer, Drawn> storedValues() throws SQLException {
    Map<Integer, Drawn> drawn = new HashMap<>();
    for (DrawingStatements.Source source : DrawingStatements.Source.values()) {
      for (String row : sessions.query(source.storedValues())) {
        String[] fields = row.split("\\|");
        drawn.put(Integer.valueOf(fields[0]), new Drawn(source, Long.parseLong(fields[1])));
      }
    }
    return drawn;
  }

  private static boolean someOrderExplains(Run run, List<Integer> before, List<Integer> left)
      throws Exception {
    if (left.isEmpty()) {
      return givesSameOutcome(run, before);
    }
    for (int next : left) {
      if (keepsNoOlderValue(run, next, before)
          && someOrderExplains(
              run,
              Stream.concat(before.stream(), Stream.of(next)).toList(),
              left.stream().filter(other -> other != next).toList())) {
        return true;
      }
    }
    return false;
  }

  private static boolean keepsNoOlderValue(Run run, int session, List<Integer> before) {
    return Stream.of(DrawingStatements.Source.values())
        .filter(source ->
            run.outcome().of(session).stream().anyMatch(each -> source.isReadBy(each.step().sql())))
        .allMatch(source -> {
          long newestRead =
              before.stream()
                  .flatMap(other -> run.earlierValues(other, session, source))
                  .reduce(0L, Math::max);
          return run.values(session, source).allMatch(own -> own >= newestRead);
        });
  }

  private static boolean givesSameOutcome(Run run, List<Integer> order) throws Exception {
    List<Step> steps = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (Answered each :
        order.stream().flatMap(session -> run.outcome().of(session).stream()).toList()) {
      Step step = each.step();
      String sql = step.sql();
      OptionalInt number = DrawingStatements.numberOf(sql);
      if (number.isPresent()) {
        // A value that was rolled back only has to differ from the others.
        Drawn drawn = run.drawn().get(number.getAsInt());
        long value = drawn == null ? 1_000 + number.getAsInt() : drawn.value();
        steps.add(new Step(step.session(), DrawingStatements.setNextId(value)));
        expected.add("[t]");
        sql = DrawingStatements.withValue(sql, value);
      }
      steps.add(new Step(step.session(), sql, step.guarded()));
      expected.add(each.answer());
    }
    Outcome serial = sessions.play(SERIALIZABLE, steps);
    return serial.steps().stream().map(Answered::answer).toList().equals(expected)
        && Objects.equals(serial.rows(), run.outcome().rows());
  }
}
