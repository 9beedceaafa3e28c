package io.halcyon.node.liveness;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.transport.Answer;
import io.halcyon.raftstorage.transport.PeerFailure;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Measures how fast this node's disk and network are, so that the system shard's leader can
/// compare it with the others.
///
/// {@link #reading} is called by one thread at a time; the rest comes from event loops.
public final class Pace implements PeerService {
  /// Apart from the numbers of Raft's messages.
  private static final int SERVICE = 200;

  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final PeerMessage EMPTY = PeerMessage.of(new byte[0]);

  /// How often logs have been forced to disk, and how long that took in all.
  public record Syncs(long count, double nanos) {}

  /// @param syncMicros mean time to force a log to disk since the last reading, or that of a stall;
  ///   0: none was
  /// @param peerMicros time of a message and its answer, for most of the other nodes; 0: not known
  public record Reading(int syncMicros, int peerMicros) {}

  private final PeerTransport peers;
  private final Supplier<Syncs> syncs;
  private final PhysicalClock clock;
  private final Map<NodeId, Round> rounds = new ConcurrentHashMap<>();
  private Syncs last;

  /// A message on its way to a peer, or the last one that was answered.
  private record Round(long sentNanos, long tookNanos, boolean answered) {}

  /// @param syncs reads the totals of all logs
  public Pace(PeerTransport peers, Supplier<Syncs> syncs, PhysicalClock clock) {
    this.peers = peers;
    this.syncs = syncs;
    this.clock = clock;
    this.last = syncs.get();
    peers.serve(SERVICE, this);
  }

  @Override
  public void request(Incarnation from, byte[] body, Answer answer) {
    answer.ok(EMPTY);
  }

  /// Returns what was measured since the last call, and begins to measure anew.
  ///
  /// @param stalled for how long a log has been waiting for the disk: what does not end is in no
  ///   mean
  public synchronized Reading reading(Duration stalled) {
    Syncs now = syncs.get();
    long count = now.count() - last.count();
    double mean = count == 0 ? 0 : (now.nanos() - last.nanos()) / count;
    double micros = Math.max(mean, (double) stalled.toNanos()) / 1e3;
    last = now;
    int peer = peerMicros();
    peers.peers().forEach(this::measure);
    return new Reading((int) Math.min(Integer.MAX_VALUE, Math.ceil(micros)), peer);
  }

  /// The lower median: one slow peer says nothing about this node.
  private int peerMicros() {
    long now = clock.monotonicNanos();
    List<Long> times =
        rounds.entrySet().stream()
            .filter(round -> peers.connected(round.getKey()).isPresent())
            .map(Map.Entry::getValue)
            .map(round ->
                round.answered()
                    ? round.tookNanos()
                    : Math.max(round.tookNanos(), now - round.sentNanos()))
            .sorted()
            .toList();
    return times.isEmpty()
        ? 0
        : (int) Math.min(Integer.MAX_VALUE, times.get((times.size() - 1) / 2) / 1_000);
  }

  private void measure(NodeId peer) {
    Round before = rounds.get(peer);
    if (peers.connected(peer).isEmpty() || (before != null && !before.answered())) {
      return;
    }
    Round sent = new Round(clock.monotonicNanos(), before == null ? 0 : before.tookNanos(), false);
    rounds.put(peer, sent);
    peers.request(
        peer,
        SERVICE,
        EMPTY,
        PATIENCE,
        new ReplyHandler() {
          @Override
          public void received(byte[] body) {
            long took = clock.monotonicNanos() - sent.sentNanos();
            rounds.put(peer, new Round(sent.sentNanos(), took, true));
          }

          @Override
          public void failed(PeerFailure failure) {
            // Whether a peer is there at all is another's business.
            rounds.remove(peer, sent);
          }
        });
  }
}
