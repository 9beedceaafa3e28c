package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.testing.TestFloors;
import io.halcyon.raftstorage.transport.PeerIdentity;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.PeerTransportConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClockRelayTest {
  private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final FakeClock time = new FakeClock();

  private record Member(HlcClock clock, FloorKeeper floor, PeerTransport peers, ClockRelay relay)
      implements AutoCloseable {
    @Override
    public void close() {
      peers.close();
    }
  }

  /// Of three in a row, each of which reaches its neighbours only.
  private Member start(int id) throws IOException {
    var self = new Incarnation(new NodeId(id), 1);
    var clock = new HlcClock(time, ClockConfig.DEFAULT, HlcBound.NONE);
    var quorum =
        TestFloors.grantingTo(self.node(), List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
    var floor = new FloorKeeper(quorum, clock, (_, _) -> {});
    var peers =
        PeerTransport.start(
            PeerTransportConfig.DEFAULT,
            new PeerIdentity("test", self),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            peer -> addresses.containsKey(peer) ? List.of(addresses.get(peer)) : List.of(),
            clock::tick,
            (from, hlc) -> floor.onClockReading(from.node(), hlc),
            SystemClock.INSTANCE);
    addresses.put(self.node(), peers.localAddress());
    for (int other = 1; other <= 3; other++) {
      if (Math.abs(other - id) == 1) {
        peers.open(new NodeId(other));
      }
    }
    return new Member(clock, floor, peers, new ClockRelay(peers, clock, floor));
  }

  @Test
  @Timeout(60)
  void c2HoldsAndAnswersGoOnAcrossABridge() throws Exception {
    try (Member near = start(1);
        Member _ = start(2);
        Member far = start(3)) {
      near.clock().merge(HlcTimestamp.packMillis(time.millis() + 300));
      long written = near.clock().now();
      var answered = new CountDownLatch(1);
      near.floor().whenPassed(written, answered::countDown);
      while (!answered.await(20, TimeUnit.MILLISECONDS)) {
        near.relay().requestSilentClocks();
      }
      assertThat(far.clock().peek()).isGreaterThanOrEqualTo(written);
    }
  }
}
