package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.QuorumFloor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the floor's messages in virtual time. Every node but `n1`, the first grantor, leads a
/// shard.
class FloorAggregationTest {
  private static final long MILLI = 1_000_000;
  private static final long HOP_NANOS = 200_000;
  private static final long COMMIT_NANOS = 2 * MILLI;
  private static final int BUSY = 300;
  private static final int GRANTORS = 3;

  private record Event(long nanos, long sequence, Runnable task) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::nanos).thenComparingLong(Event::sequence));
  private final RandomGenerator random = Randomness.seeded(1);
  private final List<Member> members = new ArrayList<>();
  private List<NodeId> holders = List.of();
  private int writesPerSecond;
  private long now;
  private long sequence;
  private long clockFrames;
  private long aggregationMessages;
  private LongSummaryStatistics latencies = new LongSummaryStatistics();

  @ParameterizedTest
  @ValueSource(ints = {9, 30, 100})
  void messagesPerWriteAreBoundedUnderLoad(int nodes) {
    start(nodes, BUSY);
    run(nodes == 9 ? 1_000 : 4_000 / nodes);

    run(100);

    System.out.printf(
        "%d nodes: %.1f floor messages per write, mean %.1f ms, longest %.1f ms%n",
        nodes, messagesPerWrite(), latencies.getAverage() / MILLI, latencies.getMax() / 1e6);
    assertThat(latencies.getCount()).isGreaterThan((long) nodes * BUSY / 14);
    assertThat(messagesPerWrite()).isLessThan(7);
    assertThat(latencies.getMax()).isLessThan(25 * MILLI);
  }

  @ParameterizedTest
  @CsvSource({"300, 0.7", "1000, 0.4"})
  void onNineBusyNodesAggregationSavesMessages(int writesPerLeader, double fractionMax) {
    startWithoutAggregation(9, writesPerLeader);
    run(200);
    double direct = messagesPerWrite();

    members.forEach(Member::aggregate);
    run(1_000);
    run(200);

    System.out.printf(
        "%d writes/s each: %.1f floor messages per write, %.1f without aggregation%n",
        writesPerLeader, messagesPerWrite(), direct);
    assertThat(messagesPerWrite()).isLessThan(fractionMax * direct);
  }

  @Test
  void fiveNodesNeverAggregate() {
    start(5, 10 * BUSY);

    run(300);

    assertThat(clockFrames).isPositive();
    assertThat(aggregationMessages).isZero();
  }

  @Test
  void aggregationEndsWhenTheLoadNoLongerPaysForRounds() {
    start(9, BUSY);
    run(1_000);
    assertThat(leaders()).allMatch(member -> member.floor.aggregated());

    writesPerSecond = 20;
    run(5_000);
    run(1_000);

    assertThat(leaders()).noneMatch(member -> member.floor.aggregated());
    assertThat(latencies.getMax()).isEqualTo(COMMIT_NANOS);
  }

  @Test
  void aSilentAggregatorDelaysWritesOnceAndIsThenAvoided() {
    start(30, BUSY);
    run(200);

    members.getFirst().silent = true;
    run(100);
    assertThat(latencies.getMax()).isBetween(50 * MILLI, 70 * MILLI);

    run(200);
    assertThat(latencies.getMax()).isLessThan(10 * MILLI);
    assertThat(messagesPerWrite()).isLessThan(7);
  }

  @Test
  void aSilentLeaderStillHoldsWritesBack() {
    start(9, BUSY);
    run(1_000);

    members.getLast().silent = true;
    run(100);
    run(400);
    assertThat(latencies.getCount()).isZero();

    members.getLast().silent = false;
    run(200);
    assertThat(latencies.getCount()).isGreaterThan(1_000);
  }

  private void start(int nodes, int rate) {
    startWithoutAggregation(nodes, rate);
    members.forEach(Member::aggregate);
  }

  private void startWithoutAggregation(int nodes, int rate) {
    writesPerSecond = rate;
    List<NodeId> ids = LongStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList();
    holders = ids.subList(1, nodes);
    for (NodeId id : ids) {
      Member member = new Member(id);
      members.add(member);
      member.floor.quorum().adopt(new Grantors(1, ids.subList(0, GRANTORS), List.of(), 0));
      member.floor.quorum().ownHolders(holders);
      ids.subList(0, GRANTORS)
          .forEach(grantor -> member.floor.quorum().reported(grantor, 0, holders));
    }
    leaders().forEach(Member::writeLater);
    leaders().forEach(Member::remind);
  }

  private List<Member> leaders() {
    return members.subList(1, members.size());
  }

  /// Resets the counts and lets time pass.
  private void run(long millis) {
    clockFrames = 0;
    aggregationMessages = 0;
    latencies = new LongSummaryStatistics();
    long end = now + millis * MILLI;
    while (events.element().nanos() < end) {
      Event next = events.remove();
      now = next.nanos();
      next.task().run();
    }
  }

  private double messagesPerWrite() {
    return (clockFrames + aggregationMessages) / (double) latencies.getCount();
  }

  private final class Member
      implements PhysicalClock, FloorKeeper.ClockRequester, FloorAggregator.Host {
    private final NodeId id;
    private final long offsetMillis = 1_000_000L + random.nextInt(20);
    private final HlcClock clock;
    private final FloorKeeper floor;
    private BiConsumer<NodeId, FloorAggregator.Message> receiver = (_, _) -> {};
    private final Map<NodeId, Long> asked = new HashMap<>();
    private boolean silent;

    Member(NodeId id) {
      this.id = id;
      this.clock = new HlcClock(this, ClockConfig.DEFAULT, HlcBound.NONE);
      this.floor = new FloorKeeper(new QuorumFloor(id), clock, this);
    }

    void aggregate() {
      receiver = floor.aggregate(this);
    }

    void writeLater() {
      schedule((long) (random.nextExponential() * 1e9 / writesPerSecond), this::write);
    }

    private void write() {
      long began = now;
      long timestamp = clock.now();
      floor.onTimestampAssigned(new ShardId(1), timestamp);
      // Raft's messages, which are not counted.
      followers().forEach(to -> frame(to, follower -> follower.frame(id, _ -> {})));
      schedule(
          COMMIT_NANOS, () -> floor.whenPassed(timestamp, () -> acknowledged(timestamp, began)));
      writeLater();
    }

    private void acknowledged(long timestamp, long began) {
      assertThat(leaders().stream().allMatch(leader -> leader.clock.peek() >= timestamp))
          .as("C2")
          .isTrue();
      latencies.accept(now - began);
    }

    void remind() {
      floor.retryClockRequests();
      schedule(100 * MILLI, this::remind);
    }

    private List<NodeId> followers() {
      return List.of(
          new NodeId(id.value() % members.size() + 1),
          new NodeId((id.value() + 1) % members.size() + 1));
    }

    private void frame(NodeId to, Consumer<Member> then) {
      Member other = members.get((int) to.value() - 1);
      long hlc = clock.tick();
      if (!silent && !other.silent) {
        schedule(
            HOP_NANOS,
            () -> {
              other.clock.merge(hlc);
              other.floor.quorum().reported(id, hlc, holders);
              other.floor.onClockReading(id, hlc);
              then.accept(other);
            });
      }
    }

    @Override
    public void ask(Set<NodeId> nodes, long timestamp) {
      for (NodeId node : nodes) {
        if (asked.getOrDefault(node, 0L) < timestamp) {
          asked.put(node, clock.tick());
          clockFrames += 2;
          frame(node, other -> other.frame(id, _ -> {}));
        }
      }
    }

    @Override
    public boolean replicationReturnsClock(ShardId shard, NodeId node) {
      return followers().contains(node);
    }

    @Override
    public void requestClocks(Set<NodeId> nodes, long timestamp) {
      ask(nodes, timestamp);
    }

    @Override
    public void send(NodeId to, FloorAggregator.Message message) {
      aggregationMessages++;
      frame(to, other -> other.receiver.accept(id, message));
    }

    @Override
    public boolean connected(NodeId node) {
      return true;
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      events.add(new Event(now + delayNanos, sequence++, task));
    }

    @Override
    public long millis() {
      return offsetMillis + now / MILLI;
    }

    @Override
    public long monotonicNanos() {
      return now;
    }
  }
}
