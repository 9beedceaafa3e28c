package io.halcyon.node.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.wire.OpKind;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.replica.maintenance.IntentSweeper;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txnwire.TxnCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Sends requests of the transaction protocol to the leaders of shards, as a router would. It tries
/// each replica once, and keeps its connections until it is closed.
///
/// Owned by one thread; calls block.
public final class LeaderCalls implements IntentSweeper.Leaders, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ClusterState state;
  private final Ring ring;
  private final EventLoops loops;
  private final HlcExchange hlc;
  private final PhysicalClock clock;
  private final Map<String, FrameConnection> connections = new HashMap<>();

  /// The addresses of each shard's replicas, with the last one that responded at the head.
  private final Map<Integer, Deque<String>> replicas = new HashMap<>();

  /// @param state must have a ring
  public LeaderCalls(ClusterState state, EventLoops loops, HlcClock clock) {
    this.state = state;
    this.ring = RingCodec.parse(state.getRing());
    this.loops = loops;
    this.hlc = HlcExchange.of(clock);
    this.clock = clock.physical();
  }

  @Override
  public Response send(Key key, Request request) {
    int shard = ring.ownerOf(StoredKey.token(key.bytes())).value();
    byte[] body = TxnCodec.encode(request);
    Deque<String> addresses = replicas.computeIfAbsent(shard, this::addresses);
    Failure last = new Failure.Unavailable("no replica of s" + shard + " answers as its leader");
    while (!addresses.isEmpty()) {
      try {
        return TxnCodec.decodeResponse(send(addresses.element(), shard, body).join());
      } catch (CompletionException e) {
        last = Failures.fromException(e);
        addresses.remove();
      }
    }
    throw new HalcyonException(last);
  }

  private Deque<String> addresses(int shard) {
    Set<Long> hosts =
        state.getShardsList().stream()
            .filter(record -> record.getId() == shard)
            .flatMap(record -> record.getReplicasList().stream())
            .map(ReplicaRecord::getNode)
            .collect(Collectors.toSet());
    return state.getNodesList().stream()
        .filter(node -> hosts.contains(node.getId()))
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .map(NodeRecord::getRpcAddress)
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  private CompletableFuture<byte[]> send(String address, int shard, byte[] body) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    FrameConnection connection =
        connections.computeIfAbsent(
            address,
            to ->
                FrameConnection.open(to, PipelineService.SHARDS, FrameConfig.DEFAULT, loops, hlc));
    int millis = (int) TimeUnit.NANOSECONDS.toMillis(clock.stretch(TIMEOUT.toNanos()));
    connection.send(
        OpKind.TXN_CALL,
        shard,
        state.getRing().getEpoch(),
        millis,
        body,
        0,
        body.length,
        new FrameConnection.ReplyHandler() {
          @Override
          public void reply(byte[] result) {
            answer.complete(result);
          }

          @Override
          public void failed(Failure failure, boolean sent) {
            answer.completeExceptionally(new HalcyonException(failure));
          }
        });
    // The event loop enforces the deadline, but stops when the node closes.
    return answer.orTimeout(2L * millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    connections.values().forEach(FrameConnection::close);
  }
}
