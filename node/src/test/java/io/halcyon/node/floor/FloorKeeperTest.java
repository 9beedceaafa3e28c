package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.testing.TestFloors;
import io.halcyon.txn.floor.QuorumFloor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Rule C2: answers are held back until every holder of a lease was heard of.
class FloorKeeperTest {
  private static final Incarnation SELF = new Incarnation(new NodeId(1), 1);
  private static final Incarnation SECOND = new Incarnation(new NodeId(2), 1);
  private static final Incarnation THIRD = new Incarnation(new NodeId(3), 1);

  private final HlcClock clock = new HlcClock(new FakeClock(), ClockConfig.DEFAULT, HlcBound.NONE);
  private final QuorumFloor floor = TestFloors.grantingTo(SELF.node(), List.of());
  private final List<Set<NodeId>> asked = new ArrayList<>();
  private final List<String> answers = new ArrayList<>();
  private final FloorKeeper keeper =
      new FloorKeeper(floor, clock, (members, _) -> asked.add(members));

  private void holders(Incarnation... members) {
    floor.ownHolders(Arrays.stream(members).map(Incarnation::node).toList());
  }

  @Test
  void aloneNothingIsHeldBack() {
    keeper.whenPassed(clock.now(), () -> answers.add("a"));
    assertThat(answers).containsExactly("a");
    assertThat(asked).isEmpty();
  }

  @Test
  void anAnswerWaitsForTheLastMember() {
    holders(SECOND, THIRD);
    long ts = clock.now();
    keeper.whenPassed(ts, () -> answers.add("a"));
    assertThat(asked).containsExactly(Set.of(SECOND.node(), THIRD.node()));
    assertThat(keeper.onClockReading(SECOND.node(), ts)).isTrue();
    assertThat(keeper.onClockReading(THIRD.node(), ts - 1)).isTrue();
    assertThat(answers).isEmpty();
    assertThat(keeper.waiterCount()).isEqualTo(1);
    assertThat(keeper.onClockReading(THIRD.node(), ts)).isTrue();
    assertThat(answers).containsExactly("a");
    assertThat(keeper.waiterCount()).isZero();
  }

  @Test
  void answersGoInTheOrderOfTheirTimestamps() {
    holders(SECOND);
    long first = clock.now();
    long second = clock.now();
    long third = clock.now();
    keeper.whenPassed(third, () -> answers.add("third"));
    keeper.whenPassed(first, () -> answers.add("first"));
    keeper.whenPassed(second, () -> answers.add("second"));
    keeper.onClockReading(SECOND.node(), second);
    assertThat(answers).containsExactly("first", "second");
    keeper.onClockReading(SECOND.node(), third);
    assertThat(answers).containsExactly("first", "second", "third");
  }

  @Test
  void oneselfIsAMember() {
    long ahead = HlcTimestamp.packMillis(FakeClock.START_MILLIS + 5);
    keeper.whenPassed(ahead, () -> answers.add("a"));
    keeper.whenPassed(ahead + 10, () -> answers.add("b"));
    assertThat(answers).isEmpty();
    holders(SECOND);
    keeper.onClockReading(SECOND.node(), ahead);
    assertThat(answers).containsExactly("a");
    holders();
    keeper.wake();
    assertThat(answers).containsExactly("a");
    clock.merge(ahead + 10);
    keeper.wake();
    assertThat(answers).containsExactly("a", "b");
  }

  @Test
  void whoeverLeavesHoldsNothingBack() {
    holders(SECOND, THIRD);
    long ts = clock.now();
    keeper.whenPassed(ts, () -> answers.add("a"));
    keeper.onClockReading(SECOND.node(), ts);
    holders(SECOND);
    keeper.wake();
    assertThat(answers).containsExactly("a");
  }

  @Test
  void aClockTooFarAheadIsRefusedAndCountsForNothing() {
    holders(SECOND);
    long ts = clock.now();
    keeper.whenPassed(ts, () -> answers.add("a"));
    long far = HlcTimestamp.packMillis(FakeClock.START_MILLIS + 60_000);
    assertThat(keeper.onClockReading(SECOND.node(), far)).isFalse();
    assertThat(answers).isEmpty();
    assertThat(clock.peek()).isEqualTo(ts);
  }

  @Test
  void aReminderAsksThoseThatAreStillMissing() {
    holders(SECOND, THIRD);
    keeper.retryClockRequests();
    assertThat(asked).isEmpty();
    long ts = clock.now();
    keeper.whenPassed(ts, () -> answers.add("a"));
    keeper.onClockReading(SECOND.node(), ts);
    asked.clear();
    keeper.retryClockRequests();
    assertThat(asked).containsExactly(Set.of(THIRD.node()));
    keeper.onClockReading(THIRD.node(), ts);
    asked.clear();
    keeper.retryClockRequests();
    assertThat(asked).isEmpty();
  }

  @Test
  void anAnswerMayWaitForAnother() {
    holders(SECOND);
    long first = clock.now();
    long second = clock.now();
    keeper.whenPassed(first, () -> keeper.whenPassed(second, () -> answers.add("nested")));
    keeper.onClockReading(SECOND.node(), first);
    assertThat(answers).isEmpty();
    keeper.onClockReading(SECOND.node(), second);
    assertThat(answers).containsExactly("nested");
  }

  @Test
  void newsFromUnknownNodesOnlyMovesTheClock() {
    long ahead = HlcTimestamp.packMillis(FakeClock.START_MILLIS + 100);
    assertThat(keeper.onClockReading(new NodeId(9), ahead)).isTrue();
    assertThat(clock.peek()).isEqualTo(ahead);
  }

  @Test
  void replicasAreAskedOnlyOnceAnAnswerWaitsForThem() {
    holders(SECOND, THIRD);
    FloorKeeper thrifty =
        new FloorKeeper(
            floor,
            clock,
            new FloorKeeper.ClockRequester() {
              @Override
              public void ask(Set<NodeId> members, long timestamp) {
                asked.add(members);
              }

              @Override
              public boolean replicationReturnsClock(ShardId shard, NodeId node) {
                return node.equals(SECOND.node());
              }
            });
    long ts = clock.now();
    thrifty.onTimestampAssigned(new ShardId(1), ts);
    thrifty.onClockReading(THIRD.node(), ts);
    thrifty.whenPassed(ts, () -> answers.add("a"));
    assertThat(asked).containsExactly(Set.of(THIRD.node()), Set.of(SECOND.node()));
    assertThat(answers).isEmpty();
  }
}
