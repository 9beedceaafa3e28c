package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardDropRequest;
import io.halcyon.proto.internal.v1.ShardLoadRequest;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.proto.internal.v1.ShardScanResponse;
import io.halcyon.proto.internal.v1.ShardSizeRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.WritePage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens bulk loads and pushed-down scans, and drops key ranges. Thread-safe; blocks.
public final class BulkAccess {
  /// The maximum number of prefixes that a shard accepts in one size request.
  private static final int PREFIXES_MAX = 1_000;

  /// The timeout of one call including its retries. It covers the time that a shard may be without
  /// a leader.
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  /// The approximate size of a page, unless a single row is larger.
  static final int PAGE_BYTES = 1 << 20;

  /// Limits the prefetched pages of all scans to a sixteenth of the heap.
  private final FairPool prefetchMemory = new FairPool(MemoryPool.ofHeap(16));

  private final FairPool backfillMemory;
  private final FairPool loadMemory;
  private final BlockingShardClient calls;
  private final PhysicalClock clock;
  private final long session = Randomness.identity();
  private final AtomicLong sequence = new AtomicLong();

  /// @param ingestBytesMax the memory limit for the batches of all loads
  public BulkAccess(Dispatcher dispatcher, PhysicalClock clock, long ingestBytesMax) {
    this(dispatcher, clock, ingestBytesMax, MemoryPool.ofHeap(8));
  }

  /// @param backfillMemory the pool for the pages that all backfills hold
  BulkAccess(
      Dispatcher dispatcher, PhysicalClock clock, long ingestBytesMax, MemoryPool backfillMemory) {
    this.backfillMemory = new FairPool(backfillMemory);
    this.loadMemory = new FairPool(MemoryPool.ofHeap(8, ingestBytesMax));
    this.calls = new BlockingShardClient(dispatcher, CALL_TIMEOUT);
    this.clock = clock;
  }

  /// @param notAfter called for each batch; supplies the highest timestamp at which it may be
  ///   written
  public KeyLoad load(LongSupplier notAfter) {
    return new ShardedLoad(this, shareOf(loadMemory), notAfter, false);
  }

  /// Opens a load of distinct keys that other clients may read and write concurrently. Requires
  /// {@link #ingests}.
  public KeyLoad loadVisible(LongSupplier notAfter) {
    return new ShardedLoad(this, shareOf(loadMemory), notAfter, true);
  }

  /// Work that these pools refuse goes on more slowly, so administrators need no more of them.
  private static MemoryPool shareOf(FairPool pool) {
    return pool.shareOf(CurrentTenant.get(), false).pool();
  }

  /// Returns whether large batches are ingested as SST files.
  public boolean ingests() {
    return loadMemory.capacity() >= ShardedLoad.BATCH_FOOTPRINT_BYTES;
  }

  /// Returns the cluster version.
  public int clusterVersion() {
    return ClusterVersions.of(calls.map().state());
  }

  /// Returns whether keys with this prefix and no distribution part may exist.
  public boolean mayHave(byte[] prefix) {
    Call call =
        Call.newBuilder()
            .setShardScan(
                ShardScanRequest.newBuilder()
                    .setStart(ByteString.copyFrom(prefix))
                    .setEnd(
                        ByteString.copyFrom(Objects.requireNonNull(StoredKey.prefixEnd(prefix))))
                    .setLimit(1)
                    .setLimitBytes(PAGE_BYTES)
                    .setKeysOnly(true))
            .build();
    long token = StoredKey.partToken(prefix, new byte[0]);
    ShardScanResponse found =
        calls
            .retryOnRingChange(map ->
                BlockingShardClient.await(
                    calls.send(OpKind.READ_CALL, call, map.ownerOf(token), map.epoch())))
            .getShardScan();
    return found.getItemsCount() > 0 || found.getMore();
  }

  /// Returns the approximate size of the keys with the given prefixes, counting one replica of each
  /// shard.
  public long bytesOf(List<byte[]> prefixes) {
    long bytes = 0;
    for (int from = 0; from < prefixes.size(); from += PREFIXES_MAX) {
      bytes += askSizes(prefixes, from, 0).stream().mapToLong(CallResult::getShardSize).sum();
    }
    return bytes;
  }

  /// See {@link io.halcyon.sql.storage.Storage#liveBytesOf}.
  public long[] liveBytesOf(List<byte[]> prefixes, int blocks) {
    long[] bytes = new long[prefixes.size()];
    for (int from = 0; from < prefixes.size(); from += PREFIXES_MAX) {
      for (CallResult ofShard : askSizes(prefixes, from, blocks)) {
        for (int i = 0; i < ofShard.getShardSizes().getBytesCount(); i++) {
          bytes[from + i] += ofShard.getShardSizes().getBytes(i);
        }
      }
    }
    return bytes;
  }

  /// Asks the shards about as many prefixes from a position on as one request may have.
  private List<CallResult> askSizes(List<byte[]> prefixes, int from, int blocks) {
    List<byte[]> part = prefixes.subList(from, Math.min(prefixes.size(), from + PREFIXES_MAX));
    ShardSizeRequest.Builder request = ShardSizeRequest.newBuilder().setSampleBlocks(blocks);
    part.forEach(prefix -> request.addPrefixes(ByteString.copyFrom(prefix)));
    Call call = Call.newBuilder().setShardSize(request).build();
    return calls.retryOnRingChange(
        map -> sendToAll(OpKind.READ_CALL, call, map.shardsOfPrefixes(part), map));
  }

  private List<CallResult> sendToAll(OpKind kind, Call call, List<Integer> shards, ShardMap map) {
    List<CompletableFuture<CallResult>> answers =
        Lists.map(shards, shard -> calls.send(kind, call, shard, map.epoch()));
    return Lists.map(answers, BlockingShardClient::await);
  }

  /// The key range and timestamp of a scan.
  ///
  /// @param tokens those that keys in the range may have, so that only their shards are read; null
  ///   to read all shards
  /// @param readAt a timestamp at which a transaction has read the range
  /// @param followerRead whether the nearest replica is tried first
  public record Range(
      byte[] start, byte[] end, long @Nullable [] tokens, long readAt, boolean followerRead) {
    // Not compact: javac drops the annotation of an array parameter of a compact constructor.
    public Range(
        byte[] start, byte[] end, long @Nullable [] tokens, long readAt, boolean followerRead) {
      this.start = start;
      this.end = end;
      this.tokens = tokens;
      this.readAt = readAt;
      this.followerRead = followerRead;
    }
  }

  /// Starts a scan in which the shards of a range evaluate a fragment.
  ///
  /// @param writes the transaction's own, in key order; each is sent to the shard of its key
  /// @param reservations supplies, on the scan's thread, the memory reservation for the next page
  /// @param isBulk tells for each page whether the shard should leave it out of its load
  /// @param pusher reads keys in the transaction, which pushes or resolves the intents on them
  public RunningScan scan(
      Range range,
      byte[] fragment,
      List<WritePage.Write> writes,
      TrafficMeter meter,
      Supplier<@Nullable MessageReservation> reservations,
      BooleanSupplier isBulk,
      Consumer<List<byte[]>> pusher) {
    ShardMap map = calls.map();
    long[] tokens = range.tokens();
    List<Integer> shards =
        tokens == null
            ? map.shardsOf(range.start(), range.end())
            : Arrays.stream(tokens).mapToObj(map::ownerOf).distinct().sorted().toList();
    ScanSpec spec =
        new ScanSpec(
            calls,
            range.readAt(),
            range.followerRead(),
            ByteString.copyFrom(fragment),
            writes,
            shards.size(),
            meter,
            shareOf(prefetchMemory),
            shareOf(backfillMemory),
            reservations,
            isBulk,
            pusher);
    return new RunningScan(
        spec, map, shards, ByteString.copyFrom(range.start()), ByteString.copyFrom(range.end()));
  }

  /// Removes all keys of a range within one storage id.
  ///
  /// @throws HalcyonException with `OutOfRange` while any of the keys may be read at `readUntil`,
  ///   or while tokens move; the caller should retry later
  public void drop(byte[] start, byte[] end, long readUntil) {
    Call call =
        Call.newBuilder()
            .setShardDrop(
                ShardDropRequest.newBuilder()
                    .setStart(ByteString.copyFrom(start))
                    .setEnd(ByteString.copyFrom(end))
                    .setReadUntil(readUntil))
            .build();
    ClusterState before = calls.map().state();
    var _ =
        calls.retryOnRingChange(map -> {
          // Every router tries once a minute for as long as the keys may be read. One shard's
          // refusal spares the others.
          List<Integer> shards = map.shardsOfPrefixes(List.of(start));
          var _ = sendToAll(OpKind.WRITE_CALL, call, shards.subList(0, 1), map);
          return sendToAll(OpKind.WRITE_CALL, call, shards.subList(1, shards.size()), map);
        });
    if (before.hasTokenMove()
        || before.hasSplit()
        || before.getLastShard() != calls.map().state().getLastShard()
        || before.getLastTokenMove() != calls.map().state().getLastTokenMove()) {
      throw new HalcyonException(
          new Failure.OutOfRange("copies of the keys may be on their way to another shard"));
    }
  }

  ShardMap mapAfter(int round) {
    return calls.mapAfter(round);
  }

  RequestId nextRequestId() {
    return RequestId.newBuilder()
        .setSession(session)
        .setSequence(sequence.incrementAndGet())
        .setCreatedMillis(clock.millis())
        .build();
  }

  /// Returns whether a request has time left for a retry.
  boolean mayRetry(ShardLoadRequest request) {
    return clock.millis() - request.getRequestId().getCreatedMillis() < CALL_TIMEOUT.toMillis();
  }

  /// Sends a batch of pairs to one shard. Retries of the same request take effect once.
  CompletableFuture<CallResult> send(ShardLoadRequest request, int shard, long epoch) {
    return calls.send(
        OpKind.WRITE_CALL, Call.newBuilder().setShardLoad(request).build(), shard, epoch);
  }
}
