package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Fetches the clock of an unreachable node through a third node
/// (docs/internals/clocks-and-leases.md#partial-partitions).
///
/// Two leaders that are partitioned from each other, but not from the grantors, both keep their
/// leases. Each would delay its responses for the other's clock (C2) as long as the partition
/// lasts. A reading is a lower bound of a clock, whichever node relays it.
///
/// A request is a node id, and the response is a reading of that node's clock; 8 bytes each. The
/// requester's own clock travels in the frames. Thread-safe; never blocks.
public final class ClockRelay implements PeerService {
  /// The service number; distinct from those of Raft's messages.
  private static final int SERVICE = 201;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final PeerTransport peers;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final RandomGenerator random = Randomness.unseeded();

  public ClockRelay(PeerTransport peers, HlcClock clock, FloorKeeper floor) {
    this.peers = peers;
    this.clock = clock;
    this.floor = floor;
    peers.serve(SERVICE, this);
  }

  /// Requests, through a random peer, the clock of each silent node that delays responses. Called
  /// periodically; a failed request is retried only by the next call.
  public synchronized void requestSilentClocks() {
    Set<NodeId> silent = floor.silentNodes();
    if (silent.isEmpty()) {
      return;
    }
    List<NodeId> others =
        peers.peers().stream()
            .filter(peer -> !silent.contains(peer) && peers.connected(peer).isPresent())
            .toList();
    if (others.isEmpty()) {
      return;
    }
    for (NodeId member : silent) {
      var _ =
          peers
              .request(
                  others.get(random.nextInt(others.size())),
                  SERVICE,
                  message(member.value()),
                  TIMEOUT)
              .thenAccept(
                  reading -> floor.onClockReading(member, ByteBuffer.wrap(reading).getLong()));
    }
  }

  @Override
  public void request(Incarnation from, byte[] body, PeerResponder responder) {
    long id = body.length == Long.BYTES ? ByteBuffer.wrap(body).getLong() : 0;
    if (id == peers.self().node().value()) {
      responder.ok(message(clock.tick()));
    } else if (id > 0 && peers.connected(new NodeId(id)).isPresent()) {
      forward(new NodeId(id), responder);
    } else {
      responder.fail("no connection to node " + id);
    }
  }

  private void forward(NodeId to, PeerResponder responder) {
    var _ =
        peers
            .request(to, SERVICE, message(to.value()), TIMEOUT)
            .whenComplete((reading, failure) -> {
              if (failure == null) {
                responder.ok(PeerMessage.of(reading));
              } else {
                responder.fail(failure.toString());
              }
            });
  }

  private static PeerMessage message(long value) {
    return PeerMessage.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }
}
