package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.raftstorage.transport.PeerIdentity;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.PeerTransportConfig;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.QuorumFloor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Six nodes on the real transport, of which the last reaches only `n1`, the one grantor.
class AggregationServiceTest {
  private static final List<NodeId> NODES =
      LongStream.rangeClosed(1, 6).mapToObj(NodeId::new).toList();
  private static final NodeId GRANTOR = NODES.getFirst();

  private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final FakeClock time = new FakeClock();
  private final List<Member> members = new ArrayList<>();

  /// Runs nothing, so that a stalled thread causes no timeout.
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  private record Member(HlcClock clock, FloorKeeper floor, PeerTransport peers) {}

  @AfterEach
  void stop() {
    members.forEach(member -> member.peers().close());
  }

  @Test
  @Timeout(120)
  void aLeaderGetsItsFloorFromTheAggregator() throws Exception {
    timer.shutdown();
    for (NodeId node : NODES) {
      members.add(start(node));
    }
    Member leader = members.getLast();
    connect(leader, GRANTOR);
    NODES.stream().skip(1).forEach(node -> connect(members.getFirst(), node));
    long written = leader.clock().now();
    var acknowledged = new CountDownLatch(1);

    leader.floor().whenPassed(written, acknowledged::countDown);
    while (!acknowledged.await(100, TimeUnit.MICROSECONDS)) {
      leader.floor().onTimestampAssigned(new ShardId(1), leader.clock().now());
    }

    assertThat(leader.floor().aggregated()).isTrue();
    assertThat(members).allMatch(member -> member.clock().peek() >= written);
  }

  private static void connect(Member from, NodeId to) {
    from.peers().open(to);
    Eventually.holds("a connection to " + to, () -> !from.peers().connected(to).isEmpty());
  }

  private Member start(NodeId id) throws IOException {
    var self = new Incarnation(id, 1);
    var clock = new HlcClock(time, ClockConfig.DEFAULT, HlcBound.NONE);
    var floor = new FloorKeeper(new QuorumFloor(id), clock, (_, _) -> {});
    floor.quorum().adopt(new Grantors(1, List.of(GRANTOR), List.of(), 0));
    floor.quorum().ownHolders(NODES);
    floor.quorum().reported(GRANTOR, 0, NODES);
    var peers =
        PeerTransport.start(
            PeerTransportConfig.DEFAULT,
            new PeerIdentity("test", self),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            peer -> addresses.containsKey(peer) ? List.of(addresses.get(peer)) : List.of(),
            clock::tick,
            (from, hlc) -> floor.onClockReading(from.node(), hlc),
            time);
    addresses.put(id, peers.localAddress());
    AggregationService.start(peers, floor, timer);
    return new Member(clock, floor, peers);
  }
}
