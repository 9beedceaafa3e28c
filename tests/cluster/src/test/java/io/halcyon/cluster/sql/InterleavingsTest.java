package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.sql.InterleavedSessions.Answered;
import io.halcyon.cluster.sql.InterleavedSessions.Outcome;
import io.halcyon.cluster.sql.InterleavedSessions.Step;
import io.halcyon.core.testing.Tier;
import io.halcyon.testkit.Jdbc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Random transactions whose statements take turns in a seeded order.
///
/// The build goes by what PostgreSQL has answered. `bench/differential.sh --interleavings` asks a
/// running one about any seeds, and with `--record` writes its answers.
@Timeout(120)
class InterleavingsTest {
  private static final Path RECORDED =
      Path.of("src/test/resources/io/halcyon/cluster/sql/interleavings.txt");
  private static final String SEED_HEADING = "# seed ";
  private static final InterleavedSessions.Tables TABLES =
      new InterleavedSessions.Tables(
          ConflictingStatements.SCHEMA,
          ConflictingStatements.RESET,
          ConflictingStatements.ALL_ROWS);
  private static final int SESSIONS = 3;
  private static final int RECORDED_SEEDS = 40;
  private static final String READ_COMMITTED = "read committed";
  private static final String SERIALIZABLE = "serializable";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static InterleavedSessions halcyon;
  private static @Nullable InterleavedSessions postgres;

  @BeforeAll
  static void setUp() throws Exception {
    halcyon =
        new InterleavedSessions(
            CLUSTER.jdbcUrl("halcyon"), TABLES, SESSIONS, CLUSTER.router()::hastenWaits);
    Integer port = Integer.getInteger("halcyon.differential.postgres");
    if (port != null) {
      postgres =
          new InterleavedSessions(
              Jdbc.databaseUrl("127.0.0.1:" + port, "postgres", "user=postgres"),
              TABLES,
              SESSIONS,
              () -> {});
    }
    if (Boolean.getBoolean("halcyon.differential.record")) {
      StringBuilder outcomes = new StringBuilder();
      for (int seed = 0; seed < RECORDED_SEEDS; seed++) {
        Outcome outcome = Objects.requireNonNull(postgres).play(READ_COMMITTED, pair(seed));
        outcomes.append(SEED_HEADING).append(seed).append(outcome.bySession()).append('\n');
      }
      Files.writeString(RECORDED, outcomes);
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    if (postgres != null) {
      postgres.close();
    }
    halcyon.close();
  }

  static IntStream seeds() {
    int first = Integer.getInteger("halcyon.differential.seed", 0);
    int count =
        Integer.getInteger("halcyon.differential.queries", Tier.configured().scale(RECORDED_SEEDS));
    return IntStream.range(first, first + Math.max(1, count));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void serializableTransactionsMatchASerialOrder(int seed) throws Exception {
    Outcome outcome = soundOutcome(SERIALIZABLE, seed);

    List<Integer> committed =
        IntStream.range(0, SESSIONS)
            .filter(session -> outcome.of(session).stream().noneMatch(Answered::failed))
            .boxed()
            .toList();
    assertThat(someOrderExplains(outcome, List.of(), committed))
        .as("seed %d%s", seed, outcome)
        .isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void constraintsIndexesAndSumsHoldUnderWeakerIsolations(int seed) throws Exception {
    var _ = soundOutcome(seed % 3 == 0 ? "repeatable read" : READ_COMMITTED, seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void readCommittedMatchesPostgresql(int seed) throws Exception {
    Outcome outcome = halcyon.play(READ_COMMITTED, pair(seed)).bySession();

    if (postgres == null) {
      String recorded = Files.readString(RECORDED).split(SEED_HEADING)[seed + 1];
      assertThat(seed + outcome.toString() + "\n").isEqualTo(recorded);
    } else {
      assertThat(outcome)
          .as("seed %d", seed)
          .isEqualTo(postgres.play(READ_COMMITTED, pair(seed)).bySession());
    }
  }

  private static Outcome soundOutcome(String isolation, int seed) throws Exception {
    Outcome outcome = halcyon.play(isolation, shuffled(seed));
    String told = "seed %d, %s%s".formatted(seed, isolation, outcome);
    assertThat(outcome.lostInAutocommit()).as(told).isEmpty();
    assertThat(halcyon.query(ConflictingStatements.VIOLATIONS)).as(told).isEmpty();
    assertThat(outcome.steps().stream().filter(Answered::failed).map(Answered::answer))
        .as(told)
        .allMatch(state -> state.matches("! (23...|40001|40P01|25P02)"));
    return outcome;
  }

  private static boolean someOrderExplains(
      Outcome outcome, List<Answered> before, List<Integer> left) throws Exception {
    if (left.isEmpty()) {
      return halcyon
          .play(SERIALIZABLE, before.stream().map(Answered::step).toList())
          .equals(new Outcome(before, outcome.rows()));
    }
    for (int next : left) {
      if (someOrderExplains(
          outcome,
          Stream.concat(before.stream(), outcome.of(next).stream()).toList(),
          left.stream().filter(other -> other != next).toList())) {
        return true;
      }
    }
    return false;
  }

  /// Returns a transaction of each session, in any order of their statements.
  private static List<Step> shuffled(int seed) {
    RandomGenerator random = new SplittableRandom(seed);
    List<List<Step>> left = new ArrayList<>();
    for (int session = 0; session < SESSIONS; session++) {
      left.add(transaction(session, random));
    }
    return InterleavedSessions.interleave(left, random);
  }

  private static List<Step> transaction(int session, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      steps.add(new Step(session, ConflictingStatements.any(random)));
    }
    if (steps.size() > 1) {
      if (random.nextInt(4) == 0) {
        int undone = random.nextInt(steps.size());
        steps.add(undone + 1, new Step(session, "ROLLBACK TO here"));
        steps.add(undone, new Step(session, "SAVEPOINT here"));
      }
      steps.addFirst(new Step(session, "BEGIN"));
      steps.add(new Step(session, "COMMIT"));
    }
    return steps;
  }

  /// Returns a block, a statement of another that may have to wait for it, and one after its end.
  private static List<Step> pair(int seed) {
    RandomGenerator random = new SplittableRandom(seed);
    return List.of(
        new Step(0, "BEGIN"),
        new Step(0, ConflictingStatements.ofValues(random)),
        new Step(0, ConflictingStatements.ofValues(random)),
        new Step(0, ConflictingStatements.ofValues(random)),
        new Step(1, "BEGIN"),
        new Step(1, ConflictingStatements.ofValues(random)),
        new Step(0, random.nextInt(8) == 0 ? "ROLLBACK" : "COMMIT"),
        new Step(1, ConflictingStatements.ofValues(random)),
        new Step(1, "COMMIT"));
  }
}
