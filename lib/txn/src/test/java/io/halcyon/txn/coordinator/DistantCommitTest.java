package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.readAt;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A commit without a conflict succeeds in a few round trips, however long they take. All times are
/// those of the fake cluster's clock.
class DistantCommitTest {
  private static final long CLOSING_LAG_MILLIS = 50;
  private static final List<String> SHARDS = List.of("a", "b", "c");

  /// A transaction that writes `a1`, and the round trips that its commit may take.
  enum Shape {
    ONE_SHARD(1),
    BLIND(2),
    READS_ANOTHER_SHARD(3),
    SCANS_ALL_SHARDS(5),
    LOCKS_ON_ANOTHER_SHARD(4),
    KEY_SHARE_ON_ANOTHER_SHARD(4),
    OUTLIVES_ITS_ASSUMPTION(3),
    SPILLED(8);

    final int roundTrips;

    Shape(int roundTrips) {
      this.roundTrips = roundTrips;
    }
  }

  enum Neighbour {
    WATCH,
    READER_OF_THE_ROWS,
    SCANNER,
    WRITER_OF_OTHER_ROWS,
    ALL
  }

  private final FakeCluster cluster =
      new FakeCluster(CoordinatorConfig.DEFAULT, ParticipantConfig.DEFAULT);
  private final List<Session> neighbours = new ArrayList<>();
  private long resolvedLagMax;

  DistantCommitTest() {}

  static Stream<Arguments> combinations() {
    return Stream.of(Shape.values())
        .flatMap(shape ->
            Stream.of(Neighbour.values()).map(neighbour -> Arguments.of(shape, neighbour)));
  }

  @ParameterizedTest
  @MethodSource("combinations")
  void commitsAtEveryLevelWithoutRestart(Shape shape, Neighbour neighbour) {
    start(neighbour);
    for (Isolation isolation : Isolation.values()) {
      for (int roundTrip : new int[] {100, 300}) {
        Session txn = cluster.begin(isolation).withRoundTrip(roundTrip);
        TxnCommand commit = run(txn, shape);
        long began = cluster.millis();

        assertThat(txn.await(commit))
            .as("%s at %d ms", isolation, roundTrip)
            .isInstanceOf(TxnResult.Committed.class);

        assertThat((cluster.millis() - began) / roundTrip).isLessThanOrEqualTo(shape.roundTrips);
        cluster.pass(4L * roundTrip);
      }
    }
    assertThat(neighbours)
        .extracting(Session::last)
        .noneMatch(result ->
            result instanceof TxnResult.MustRestart || result instanceof TxnResult.Failed);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 3_000})
  void aReservationGrowsUntilItOutlastsTheRefresh(int roundTrip) {
    start(Neighbour.WATCH);
    Session txn = cluster.begin(Isolation.SERIALIZABLE).withRoundTrip(roundTrip);

    assertThat(txn.await(run(txn, Shape.READS_ANOTHER_SHARD)))
        .isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sent(Request.Commit.class)).isLessThanOrEqualTo(4);
  }

  @Test
  void aCommitThatNobodyPushesTakesNoExtraRequest() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE).withRoundTrip(300);
    TxnCommand commit = run(txn, Shape.READS_ANOTHER_SHARD);
    int before = txn.sentInAll();

    assertThat(txn.await(commit)).isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sentInAll() - before).isEqualTo(1);
  }

  @Test
  void readsOfOtherKeysThatCollideInTheTimestampCacheDoNotPushAReservedCommit() {
    TxnCommand others =
        get(IntStream.range(0, 200).mapToObj(i -> "a-other" + i).toArray(String[]::new));
    every(50, () -> cluster.begin(Isolation.SERIALIZABLE).say(others));
    Session txn = cluster.begin(Isolation.SERIALIZABLE).withRoundTrip(300);
    txn.await(get("b1"));
    IntStream.range(0, 100).forEach(i -> txn.await(put("a" + i, "x")));

    assertThat(txn.await(commit())).isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sent(Request.Commit.class)).isEqualTo(1);
  }

  @Test
  void pushesForAValidationStayValidWhileTimestampsAreClosed() {
    Session pending = cluster.begin(Isolation.SERIALIZABLE);
    pending.say(put("a2", "x"));
    pending.say(put("b2", "x"));
    pending.dieBefore(Request.Commit.class);
    Session txn = cluster.begin(Isolation.SERIALIZABLE).withRoundTrip(300);
    txn.await(get("b2"));
    txn.await(put("b1", "x"));
    pending.say(commit());
    start(Neighbour.WATCH);

    assertThat(txn.await(commit())).isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sent(Request.CommitOnePhase.class)).isEqualTo(3);
  }

  @Test
  void overlappingReservationsDelayAWatchByOneRefresh() {
    List<Session> open = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Session txn = cluster.begin(Isolation.SERIALIZABLE);
      txn.say(get("b1"));
      txn.say(put("a" + i, "x"));
      open.add(txn.withRoundTrip(300));
    }
    start(Neighbour.WATCH);

    for (Session txn : open) {
      txn.say(commit());
      cluster.pass(200);
    }
    cluster.pass(1_000);

    assertThat(open).extracting(Session::last).hasOnlyElementsOfType(TxnResult.Committed.class);
    assertThat(resolvedLagMax).isLessThanOrEqualTo(2 * 300 + CLOSING_LAG_MILLIS + 20);
  }

  @Test
  void aReaderAboveTheReservedTimestampSeesTheCommit() {
    Session txn = reserved();
    Session reader = cluster.begin(Isolation.SERIALIZABLE);

    assertThat(reader.say(get("a1"))).isNull();
    assertThat(rows(cluster.begin(Isolation.SERIALIZABLE).say(get("a2")))).containsExactly("a2=-");
    cluster.pass(1_000);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(rows(reader.last())).containsExactly("a1=x");
  }

  @Test
  void theReservationOfADeadRouterExpires() {
    reserved().dieAfter(0);
    Session reader = cluster.begin(Isolation.SERIALIZABLE);
    reader.say(get("a1"));

    cluster.pass(1_300);

    assertThat(rows(reader.last())).containsExactly("a1=-");
    assertThat(cluster.shardOf("a").resolvedLagMillis()).isEqualTo(CLOSING_LAG_MILLIS);
  }

  @Test
  void aRealConflictStillFailsAndEndsTheReservation() {
    Session txn = reserved("b1");
    Session reader = cluster.begin(Isolation.SERIALIZABLE);
    reader.say(get("a1"));

    cluster.pass(800);

    assertThat(txn.last())
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            lost -> assertThat(lost.conflict().kind()).isEqualTo(Conflict.Kind.READ_CHANGED));
    assertThat(rows(reader.last())).containsExactly("a1=-");
  }

  @Test
  void ofTwoReservedCommitsThatReadEachOthersWritesTheEarlierSucceeds() {
    start(Neighbour.WATCH);
    Session first = cluster.begin(Isolation.SERIALIZABLE);
    Session second = cluster.begin(Isolation.SERIALIZABLE);
    first.say(get("b1"));
    first.say(put("a1", "x"));
    second.say(get("a1"));
    second.say(put("b1", "x"));
    cluster.pass(200);

    first.withRoundTrip(300).say(commit());
    cluster.pass(50);
    second.withRoundTrip(300).say(commit());
    cluster.pass(1_200);

    assertThat(first.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(second.last()).isInstanceOf(TxnResult.MustRestart.class);
  }

  /// Returns a transaction that has read `b1`, and whose write of `a1` has just been refused.
  ///
  /// @param overwritten the keys that others write after its read
  private Session reserved(String... overwritten) {
    start(Neighbour.WATCH);
    Session txn = cluster.begin(Isolation.SERIALIZABLE).withRoundTrip(300);
    TxnCommand commit = run(txn, Shape.READS_ANOTHER_SHARD);
    List.of(overwritten).forEach(key -> cluster.put(key, "another's"));
    txn.say(commit);
    cluster.pass(160);
    return txn;
  }

  /// Runs a transaction up to its commit, and returns that command.
  private static TxnCommand run(Session txn, Shape shape) {
    TxnCommand commit = commit();
    switch (shape) {
      case ONE_SHARD -> txn.await(get("a1", "a2"));
      case BLIND -> txn.await(put("a1", "x"));
      case READS_ANOTHER_SHARD -> txn.await(get("b1"));
      case SCANS_ALL_SHARDS, SPILLED -> txn.await(scan());
      case LOCKS_ON_ANOTHER_SHARD, KEY_SHARE_ON_ANOTHER_SHARD -> {
        txn.await(lock("a1", LockMode.EXCLUSIVE));
        txn.await(
            lock(
                "b1",
                shape == Shape.LOCKS_ON_ANOTHER_SHARD ? LockMode.SHARED : LockMode.KEY_SHARED));
      }
      case OUTLIVES_ITS_ASSUMPTION -> {
        var assumed = new Request.Check(Span.point(Key.of("c9")), readAt(txn.await(get("a1"))));
        commit = new TxnCommand.Commit(Value.EMPTY, false, Long.MAX_VALUE, List.of(assumed));
      }
    }
    txn.await(put("a1", "x"));
    if (shape == Shape.BLIND || shape == Shape.SCANS_ALL_SHARDS || shape == Shape.SPILLED) {
      txn.await(put("b1", "x"));
    }
    if (shape == Shape.SPILLED) {
      IntStream.range(0, 150).forEach(i -> txn.await(put(SHARDS.get(i % 3) + "5" + i, "x")));
      txn.spill();
    }
    return commit;
  }

  private static TxnCommand lock(String key, LockMode mode) {
    return new TxnCommand.Lock(List.of(Key.of(key)), mode, Request.WaitPolicy.WAIT);
  }

  /// Scans all shards, but not `a-other`.
  private static TxnCommand scan() {
    return new TxnCommand.Scan(new Span(Key.of("a0"), Key.of("c9")), 1_000, false);
  }

  private void start(Neighbour neighbour) {
    switch (neighbour) {
      case WATCH ->
          cluster.everyTick(() -> {
            for (String name : SHARDS) {
              FakeShard shard = cluster.shardOf(name);
              shard.closeTimestamp(CLOSING_LAG_MILLIS);
              resolvedLagMax = Math.max(resolvedLagMax, shard.resolvedLagMillis());
            }
          });
      case READER_OF_THE_ROWS -> every(70, () -> neighbour().say(get("a1", "b1")));
      case SCANNER -> every(90, () -> neighbour().say(scan()));
      case WRITER_OF_OTHER_ROWS ->
          every(
              80,
              () -> {
                Session writer = neighbour();
                writer.say(put("a-other", "y"));
                writer.say(commit());
              });
      case ALL ->
          Stream.of(Neighbour.values()).filter(one -> one != Neighbour.ALL).forEach(this::start);
    }
    cluster.pass(100);
  }

  private Session neighbour() {
    neighbours.add(cluster.begin(Isolation.SERIALIZABLE));
    return neighbours.getLast();
  }

  private void every(long millis, Runnable action) {
    cluster.everyTick(() -> {
      if (cluster.millis() % millis == 0) {
        action.run();
      }
    });
  }
}
