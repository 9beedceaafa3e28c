package io.halcyon.router.fake;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.version.Finalization;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.core.wire.PairReader;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardExportResponse;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.proto.internal.v1.ShardLoadRequest;
import io.halcyon.proto.internal.v1.ShardScanResponse;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An in-memory cluster. Every node has a replica of every shard, and one replica leads. The nodes
/// share the data, so a leader change loses nothing. Thread-safe.
public final class FakeCluster {
  /// A node's response.
  public sealed interface Answer {
    record Ok(byte[] body) implements Answer {}

    record Failed(Failure failure) implements Answer {}
  }

  /// The number of admin requests to reject because the system shard has no leader.
  public final AtomicInteger ordersBeforeElection = new AtomicInteger();

  /// Called for each load request that reaches its leader; may throw.
  public volatile Consumer<ShardLoadRequest> beforeLoad = _ -> {};

  /// Called for each drop request that reaches its leader; may throw.
  public volatile Runnable beforeDrop = () -> {};

  /// Called with each shard's piece of a scan.
  public volatile Consumer<ShardScanResponse> afterScan = _ -> {};

  /// Evaluates a page of a fragment at a shard.
  public volatile BiFunction<Integer, ShardFragmentRequest, ShardFragmentResponse> fragments =
      (_, _) -> ShardFragmentResponse.getDefaultInstance();

  /// Keys with intents of crashed routers. Reading a key removes it from this set.
  public final Set<ByteString> abandoned = ConcurrentHashMap.newKeySet();

  private final int nodes;
  private final Map<Integer, FakeShard> shards = new HashMap<>();
  private final Map<Integer, Long> leaders = new HashMap<>();
  private final Map<Integer, Long> epochs = new HashMap<>();
  private final Map<Long, String> addresses = new TreeMap<>();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final Map<Long, Integer> asked = new HashMap<>();
  private Ring ring;
  private long version = 1;
  private boolean hints = true;

  public FakeCluster(int nodes, int shardCount) {
    this.nodes = nodes;
    TreeMap<ShardId, Integer> weights = new TreeMap<>();
    for (int shard = 1; shard <= shardCount; shard++) {
      weights.put(new ShardId(shard), 16);
      shards.put(shard, new FakeShard(clock::incrementAndGet));
      leaders.put(shard, (long) (shard % nodes) + 1);
    }
    shards.put(0, new FakeShard(clock::incrementAndGet));
    leaders.put(0, 1L);
    ring = Ring.initial(weights);
    for (long node = 1; node <= nodes; node++) {
      addresses.put(node, "127.0.0.1:" + (10_000 + node));
    }
  }

  /// Returns the cluster state that routers receive.
  public synchronized ClusterState state() {
    ClusterState.Builder state =
        ClusterState.newBuilder()
            .setClusterId("fake")
            .setLevel(Finalization.AFTER)
            .setVersion(version);
    addresses.forEach((node, address) ->
        state.addNodes(
            NodeRecord.newBuilder()
                .setId(node)
                .setLiveness(NodeRecord.Liveness.ACTIVE)
                .setRpcAddress(address)));
    for (int shard : shards.keySet()) {
      // No fake shard keeps its old tokens after a ring change.
      ShardRecord.Builder record =
          ShardRecord.newBuilder().setId(shard).setOwnedEpoch(ring.epoch().value());
      for (long node = 1; node <= nodes; node++) {
        record.addReplicas(ReplicaRecord.newBuilder().setNode(node));
      }
      state.addShards(record);
    }
    RingRecord.Builder record = RingRecord.newBuilder().setEpoch(ring.epoch().value());
    for (int entry = 0; entry < ring.size(); entry++) {
      record.addTokens(ring.token(entry)).addShards(ring.shard(entry).value());
    }
    return state.setRing(record).build();
  }

  public synchronized void address(long node, String address) {
    addresses.put(node, address);
    version++;
  }

  public synchronized void lead(int shard, long node) {
    leaders.put(shard, node);
  }

  /// Caps the ring epoch that a shard knows. The shard rejects requests with a later epoch.
  public synchronized void knows(int shard, long epoch) {
    epochs.put(shard, epoch);
  }

  public synchronized long leader(int shard) {
    return leaders.getOrDefault(shard, 0L);
  }

  /// Sets whether `NotLeader` includes a leader hint.
  public synchronized void hints(boolean named) {
    hints = named;
  }

  /// Adds a shard and advances the ring. Existing data is not moved.
  public synchronized void addShard(int shard) {
    ring = ring.withShard(new ShardId(shard), 1);
    shards.put(shard, new FakeShard(clock::incrementAndGet));
    leaders.put(shard, 1L);
    version++;
  }

  public synchronized int shardOf(byte[] storedKey) {
    return ring.ownerIdOf(StoredKey.token(storedKey));
  }

  /// Returns the number of writes that all shards have applied.
  public synchronized int applied() {
    return shards.values().stream().mapToInt(shard -> shard.applied).sum();
  }

  /// Returns the number of operations that a node has received.
  public synchronized int asked(long node) {
    return asked.getOrDefault(node, 0);
  }

  public synchronized long now() {
    return clock.get();
  }

  public synchronized void put(byte[] storedKey, String value) {
    shard(shardOf(storedKey))
        .write(
            ByteString.copyFrom(storedKey),
            ByteString.copyFromUtf8(value),
            clock.incrementAndGet());
  }

  public synchronized Optional<String> get(byte[] storedKey) {
    KeyValue found = shard(shardOf(storedKey)).read(ByteString.copyFrom(storedKey), Long.MAX_VALUE);
    return Optional.ofNullable(found).map(item -> item.getValue().toStringUtf8());
  }

  /// Returns a shard's changes of a key or prefix above a timestamp.
  public synchronized List<WatchEvent> changes(int shard, WatchShardRequest request, long after) {
    return shard(shard).changes.stream()
        .filter(change -> change.getTimestamp() > after)
        .filter(change ->
            request.getFedPrefixesList().stream().anyMatch(change.getKey()::startsWith)
                || (request.getPrefix()
                    ? change.getKey().startsWith(request.getKey())
                    : change.getKey().equals(request.getKey())))
        .filter(change -> request.getRangeEnd().isEmpty() || isInRange(change.getKey(), request))
        .toList();
  }

  private static boolean isInRange(ByteString key, WatchShardRequest request) {
    var order = ByteString.unsignedLexicographicalComparator();
    return order.compare(key, request.getRangeStart()) >= 0
        && order.compare(key, request.getRangeEnd()) < 0;
  }

  /// Returns all changes above a timestamp, in order.
  public synchronized List<WatchEvent> changes(long after) {
    return shards.values().stream()
        .flatMap(shard -> shard.changes.stream())
        .filter(change -> change.getTimestamp() > after)
        .sorted(Comparator.comparingLong(WatchEvent::getTimestamp))
        .toList();
  }

  public synchronized long epoch() {
    return ring.epoch().value();
  }

  public synchronized List<Long> nodes() {
    return List.copyOf(addresses.keySet());
  }

  public synchronized long tick() {
    return clock.incrementAndGet();
  }

  private FakeShard shard(int shard) {
    FakeShard known = shards.get(shard);
    if (known == null) {
      throw new HalcyonException(new Failure.Unavailable("no replica of " + shard));
    }
    return known;
  }

  /// Serves an operation on a node.
  public synchronized Answer execute(long node, OpRequest request) {
    asked.merge(node, 1, Integer::sum);
    try {
      Failure misrouted = misrouted(node, request);
      return misrouted != null
          ? new Answer.Failed(misrouted)
          : new Answer.Ok(serve(shard(request.shard()), request));
    } catch (HalcyonException e) {
      return new Answer.Failed(e.failure());
    } catch (InvalidProtocolBufferException e) {
      return new Answer.Failed(new Failure.Invalid("malformed"));
    }
  }

  private @Nullable Failure misrouted(long node, OpRequest request) {
    long leader = leader(request.shard());
    if (leader != node) {
      return new Failure.NotLeader(
          new ShardId(request.shard()), hints && leader != 0 ? new NodeId(leader) : null);
    }
    long known =
        Math.min(ring.epoch().value(), epochs.getOrDefault(request.shard(), Long.MAX_VALUE));
    if (request.epoch() != known) {
      return new Failure.NotOwner(new ShardId(request.shard()), new Epoch(known));
    }
    return null;
  }

  private byte[] serve(FakeShard shard, OpRequest request) throws InvalidProtocolBufferException {
    return switch (request.kind()) {
      case GET -> get(shard, request);
      case PUT ->
          once(
              shard,
              request.requestId(),
              () -> {
                long at = clock.incrementAndGet();
                shard.write(
                    ByteString.copyFrom(request.key()),
                    ByteString.copyFrom(
                        request.buffer(), request.valueOffset(), request.valueLength()),
                    at);
                return OpBodyCodec.putResult(at);
              });
      case DELETE ->
          once(
              shard,
              request.requestId(),
              () -> {
                long at = clock.incrementAndGet();
                boolean existed = shard.write(ByteString.copyFrom(request.key()), null, at);
                return OpBodyCodec.deleteResult(at, existed);
              });
      case READ_CALL, WRITE_CALL -> call(shard, request);
      case BOUND_WRITE -> serve(shard, request.unbound());
      case FOLLOWER_READ ->
          throw new HalcyonException(new Failure.Unsupported("no follower reads here"));
      case TXN_CALL -> throw new HalcyonException(new Failure.Unsupported("no transactions here"));
    };
  }

  private byte[] get(FakeShard shard, OpRequest request) {
    long at = request.readAt() == 0 ? clock.incrementAndGet() : request.readAt();
    KeyValue found = shard.read(ByteString.copyFrom(request.key()), at);
    return found == null
        ? OpBodyCodec.getResult(at, 0, 0, new byte[0])
        : OpBodyCodec.getResult(at, found.getTimestamp(), 0, found.getValue().toByteArray());
  }

  private byte[] call(FakeShard shard, OpRequest request) throws InvalidProtocolBufferException {
    Call call = Call.parseFrom(request.body());
    call.getShardMultiGet().getKeysList().forEach(abandoned::remove);
    return switch (call.getKindCase()) {
      case INCREMENT ->
          once(
              shard,
              id(call.getIncrement().getRequestId()),
              () -> bytes(shard.increment(call.getIncrement())));
      case BATCH ->
          once(
              shard, id(call.getBatch().getRequestId()), () -> bytes(shard.batch(call.getBatch())));
      case CONDITIONAL ->
          once(
              shard,
              id(call.getConditional().getRequestId()),
              () -> bytes(shard.conditional(call.getConditional())));
      case SHARD_SCAN -> {
        CallResult piece = shard.scan(call.getShardScan());
        afterScan.accept(piece.getShardScan());
        yield bytes(piece);
      }
      case SHARD_MULTI_GET -> bytes(shard.multiGet(call.getShardMultiGet()));
      // Export tests need only whether a shard responds and which intents block it.
      case SHARD_EXPORT ->
          bytes(
              CallResult.newBuilder()
                  .setShardExport(
                      ShardExportResponse.newBuilder()
                          .setResolved(abandoned.isEmpty())
                          .addAllBlocking(abandoned))
                  .build());
      case SHARD_LOAD -> {
        beforeLoad.accept(call.getShardLoad());
        yield load(request.shard(), call.getShardLoad().getPairs().toByteArray());
      }
      case SHARD_FRAGMENT ->
          bytes(
              CallResult.newBuilder()
                  .setShardFragment(fragments.apply(request.shard(), call.getShardFragment()))
                  .build());
      case SHARD_DROP -> {
        beforeDrop.run();
        yield bytes(CallResult.getDefaultInstance());
      }
      case MULTI_GET, SCAN, SHARD_SIZE, KIND_NOT_SET ->
          throw new HalcyonException(new Failure.Invalid("not for nodes: " + call.getKindCase()));
    };
  }

  private byte[] load(int shard, byte[] pairs) {
    for (PairReader pair = new PairReader(pairs); pair.next(); ) {
      if (shardOf(pair.key()) != shard) {
        throw new HalcyonException(new Failure.NotOwner(new ShardId(shard), ring.epoch()));
      }
    }
    for (PairReader pair = new PairReader(pairs); pair.next(); ) {
      put(pair.key(), new String(pair.value(), StandardCharsets.UTF_8));
    }
    return bytes(CallResult.getDefaultInstance());
  }

  private static byte[] bytes(CallResult result) {
    return result.toByteArray();
  }

  private static RequestId id(io.halcyon.proto.v1.RequestId id) {
    return new RequestId(id.getSession(), id.getSequence(), id.getCreatedMillis());
  }

  private interface Work {
    byte[] run();
  }

  private static byte[] once(FakeShard shard, RequestId id, Work work) {
    if (id.session() == 0) {
      throw new HalcyonException(new Failure.Invalid("a write without request id"));
    }
    byte[] before = shard.outcome(id);
    if (before != null) {
      return before;
    }
    byte[] outcome = work.run();
    shard.remember(id, outcome);
    return outcome;
  }
}
