package io.halcyon.raftstorage.transport;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks which peers lack CPU. A node sends its heartbeats less often only to a peer that is slow
/// too, because only that peer waits longer for them.
///
/// A slow node announces its {@link PhysicalClock#slowdown} in one byte. A node that announces
/// nothing counts as healthy. Thread-safe.
final class PeerSlowdowns implements PeerService {
  /// The service number; distinct from those of Raft's messages.
  static final int SERVICE = 203;

  private static final long INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long VALID_NANOS = 3 * INTERVAL_NANOS;

  private record Announcement(int slowdown, long nanos) {}

  private final PhysicalClock clock;
  private final Map<NodeId, Announcement> received = new ConcurrentHashMap<>();
  private Announcement sent = new Announcement(1, 0); // guarded by this

  PeerSlowdowns(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Returns the lesser of this node's slowdown and the peer's.
  int sharedWith(NodeId peer) {
    int own = clock.slowdown();
    Announcement theirs = own == 1 ? null : received.get(peer);
    return theirs == null || clock.monotonicNanos() - theirs.nanos() > VALID_NANOS
        ? 1
        : Math.min(own, theirs.slowdown());
  }

  /// Announces this node's slowdown periodically while it lasts, and at once when it has halved.
  synchronized void announceIfDue(PeerTransport transport, long nowNanos) {
    int own = clock.slowdown();
    boolean due = sent.slowdown() == 1 || nowNanos - sent.nanos() >= INTERVAL_NANOS;
    if ((own > 1 && due) || 2 * own <= sent.slowdown()) {
      sent = new Announcement(own, nowNanos);
      PeerMessage message = PeerMessage.of(new byte[] {(byte) own});
      for (NodeId peer : transport.peers()) {
        var _ = transport.oneWay(peer, SERVICE, message);
      }
    }
  }

  void forget(NodeId peer) {
    received.remove(peer);
  }

  @Override
  public void oneWay(Incarnation from, byte[] body) {
    if (body.length > 0) {
      received.put(from.node(), new Announcement(Math.max(1, body[0]), clock.monotonicNanos()));
    }
  }

  @Override
  public void request(Incarnation from, byte[] body, PeerResponder responder) {
    responder.fail("a slowdown is announced without a response");
  }
}
