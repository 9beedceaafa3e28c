package io.halcyon.node.floor;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.transport.Answer;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Gets the clock of a member that this node does not hear, by way of one that does
/// (docs/internals/clocks-and-leases.md#partial-partitions).
///
/// Two leaders that are cut off from each other, but not from the grantors, both keep their leases;
/// each would hold back its answers for the other (C2) for as long as that lasts. A reading is a
/// lower bound of a clock whoever passes it on.
///
/// A request is a node's id, the answer a reading of that node's clock; 8 bytes each. The asker's
/// own clock gets there with the frames. Thread-safe; never blocks.
public final class ClockRelay implements PeerService {
  /// Apart from the numbers of Raft's messages.
  private static final int SERVICE = 201;

  private static final Duration PATIENCE = Duration.ofSeconds(1);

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

  /// Asks about each member that answers wait for in vain. Called periodically, which is also the
  /// only cure for a question that fails.
  public synchronized void askAround() {
    Set<NodeId> silent = floor.silent();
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
                  PATIENCE)
              .thenAccept(reading -> floor.heard(member, ByteBuffer.wrap(reading).getLong()));
    }
  }

  @Override
  public void request(Incarnation from, byte[] body, Answer answer) {
    long id = body.length == Long.BYTES ? ByteBuffer.wrap(body).getLong() : 0;
    if (id == peers.self().node().value()) {
      answer.ok(message(clock.tick()));
    } else if (id > 0 && peers.connected(new NodeId(id)).isPresent()) {
      pass(new NodeId(id), answer);
    } else {
      answer.fail("no connection to node " + id);
    }
  }

  private void pass(NodeId to, Answer answer) {
    var _ =
        peers
            .request(to, SERVICE, message(to.value()), PATIENCE)
            .whenComplete((reading, failure) -> {
              if (failure == null) {
                answer.ok(PeerMessage.of(reading));
              } else {
                answer.fail(failure.toString());
              }
            });
  }

  private static PeerMessage message(long value) {
    return PeerMessage.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }
}
