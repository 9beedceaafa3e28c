package io.halcyon.node.liveness;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.transport.PeerFailure;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Measures this node's disk and network latency, so that the system shard's leader can compare it
/// with that of other nodes.
///
/// {@link #reading} is called by one thread at a time; the other methods run on event loops.
public final class NodeLatencySampler implements PeerService {
  /// The service number; distinct from those of Raft's messages.
  private static final int SERVICE = 200;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final PeerMessage EMPTY = PeerMessage.of(new byte[0]);

  /// The number and total duration of log fsyncs.
  public record Syncs(long count, double nanos) {}

  /// @param syncMicros the mean duration of a log fsync since the last reading, or the duration of
  ///   a stall; 0 if there was no fsync
  /// @param peerMicros the median round-trip time to the other nodes; 0 if unknown
  public record Reading(int syncMicros, int peerMicros) {}

  private final PeerTransport peers;
  private final Supplier<Syncs> syncs;
  private final PhysicalClock clock;
  private final Map<NodeId, Probe> probes = new ConcurrentHashMap<>();
  private Syncs last;

  /// The probe that is in flight to a peer, or the last one that completed.
  private record Probe(long sentNanos, long tookNanos, boolean completed) {}

  /// @param syncs reads the totals of all logs
  public NodeLatencySampler(PeerTransport peers, Supplier<Syncs> syncs, PhysicalClock clock) {
    this.peers = peers;
    this.syncs = syncs;
    this.clock = clock;
    this.last = syncs.get();
    peers.serve(SERVICE, this);
  }

  @Override
  public void request(Incarnation from, byte[] body, PeerResponder responder) {
    responder.ok(EMPTY);
  }

  /// Returns the measurements since the last call, and starts new ones.
  ///
  /// @param stalled how long a log has been waiting for the disk; the mean does not include an
  ///   unfinished fsync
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

  /// Returns the lower median, so that one slow peer does not make this node look slow.
  private int peerMicros() {
    long now = clock.monotonicNanos();
    List<Long> times =
        probes.entrySet().stream()
            .filter(round -> peers.connected(round.getKey()).isPresent())
            .map(Map.Entry::getValue)
            .map(round ->
                round.completed()
                    ? round.tookNanos()
                    : Math.max(round.tookNanos(), now - round.sentNanos()))
            .sorted()
            .toList();
    return times.isEmpty()
        ? 0
        : (int) Math.min(Integer.MAX_VALUE, times.get((times.size() - 1) / 2) / 1_000);
  }

  private void measure(NodeId peer) {
    Probe before = probes.get(peer);
    if (peers.connected(peer).isEmpty() || (before != null && !before.completed())) {
      return;
    }
    Probe sent = new Probe(clock.monotonicNanos(), before == null ? 0 : before.tookNanos(), false);
    probes.put(peer, sent);
    peers.request(
        peer,
        SERVICE,
        EMPTY,
        TIMEOUT,
        new ReplyHandler() {
          @Override
          public void received(byte[] body) {
            long took = clock.monotonicNanos() - sent.sentNanos();
            probes.put(peer, new Probe(sent.sentNanos(), took, true));
          }

          @Override
          public void failed(PeerFailure failure) {
            // Detecting a dead peer is not this class's job.
            probes.remove(peer, sent);
          }
        });
  }
}
