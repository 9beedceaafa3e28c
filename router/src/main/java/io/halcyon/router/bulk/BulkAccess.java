package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Randomness;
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
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.ShardCalls;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.release.Levels;
import io.halcyon.rpc.room.Share;
import io.halcyon.sql.storage.KeyLoad;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens loads and scans, and removes what was loaded. Thread-safe; blocks.
public final class BulkAccess {
  /// A shard refuses to measure more at once.
  private static final int PREFIXES_MAX = 1_000;

  /// Of one call, its retries included: as long as a shard may be without a leader.
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  /// About, of rows that are not larger themselves.
  private static final int PAGE_BYTES = 1 << 20;

  /// For the pages that scans have asked for before they need them: a sixteenth of the heap.
  private final Semaphore pagesAhead;

  /// A batch in flight is kept twice: as a request, and encoded.
  private static final long BATCH_FOOTPRINT_BYTES = 2L * ShardedLoad.INGESTED_BYTES_MAX;

  private final int ingestedBatchesMax;
  private final Semaphore ingestedBatches;
  private final ShardCalls calls;
  private final PhysicalClock clock;
  private final long session = Randomness.identity();
  private final AtomicLong sequence = new AtomicLong();

  /// @param ingestBytesMax memory for the batches of all loads that are to be ingested
  public BulkAccess(Dispatcher dispatcher, PhysicalClock clock, long ingestBytesMax) {
    long ingestBytes = Math.min(ingestBytesMax, Runtime.getRuntime().maxMemory() / 8);
    this.ingestedBatchesMax = Math.toIntExact(ingestBytes / BATCH_FOOTPRINT_BYTES);
    this.ingestedBatches = new Semaphore(ingestedBatchesMax);
    this.pagesAhead =
        new Semaphore(Math.toIntExact(Runtime.getRuntime().maxMemory() / 16 / PAGE_BYTES));
    this.calls = new ShardCalls(dispatcher, CALL_TIMEOUT);
    this.clock = clock;
  }

  /// @param notAfter asked for each batch: the greatest timestamp at which it may be written
  public KeyLoad load(LongSupplier notAfter) {
    return new ShardedLoad(this, notAfter, false);
  }

  /// Opens a load of distinct keys that others may read and write; only if {@link #ingests}.
  public KeyLoad loadVisible() {
    return new ShardedLoad(this, () -> Long.MAX_VALUE, true);
  }

  /// Returns whether large batches are ingested as SST files.
  public boolean ingests() {
    return ingestedBatchesMax > 0 && level() >= Levels.SPLITS;
  }

  /// Reserves the memory of one batch that is to be ingested, if there is any.
  boolean reserveBatch() {
    return ingests() && ingestedBatches.tryAcquire();
  }

  void releaseBatches(int count) {
    ingestedBatches.release(count);
  }

  /// Returns the level of compatibility that the cluster works at.
  public int level() {
    return Levels.of(calls.map().state());
  }

  /// Returns whether there may be keys of a prefix that have no distribution part.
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
            .followingRing(map ->
                ShardCalls.await(
                    calls.ask(OpKind.READ_CALL, call, map.ownerOf(token), map.epoch())))
            .getShardScan();
    return found.getItemsCount() > 0 || found.getMore();
  }

  /// Returns about how many bytes the keys of some prefixes take, in one replica of each shard.
  public long bytesOf(List<byte[]> prefixes) {
    long bytes = 0;
    for (int from = 0; from < prefixes.size(); from += PREFIXES_MAX) {
      ShardSizeRequest.Builder request = ShardSizeRequest.newBuilder();
      prefixes.stream()
          .skip(from)
          .limit(PREFIXES_MAX)
          .map(ByteString::copyFrom)
          .forEach(request::addPrefixes);
      bytes +=
          askAll(OpKind.READ_CALL, Call.newBuilder().setShardSize(request).build(), prefixes)
              .stream()
              .mapToLong(CallResult::getShardSize)
              .sum();
    }
    return bytes;
  }

  private List<CallResult> askAll(OpKind kind, Call call, List<byte[]> prefixes) {
    return calls.followingRing(map -> {
      List<CompletableFuture<CallResult>> answers =
          map.shardsOfPrefixes(prefixes).stream()
              .map(shard -> calls.ask(kind, call, shard, map.epoch()))
              .toList();
      return answers.stream().map(ShardCalls::await).toList();
    });
  }

  /// What a scan reads.
  ///
  /// @param part the distribution part of all keys in it, so that one shard is asked; null to ask
  ///   all
  /// @param readAt a timestamp at which a transaction has read the range
  /// @param followerRead whether the nearest replica is asked first
  public record Range(
      byte[] start, byte[] end, byte @Nullable [] part, long readAt, boolean followerRead) {
    // Not compact: javac drops the annotation of an array parameter of a compact constructor.
    public Range(
        byte[] start, byte[] end, byte @Nullable [] part, long readAt, boolean followerRead) {
      this.start = start;
      this.end = end;
      this.part = part;
      this.readAt = readAt;
      this.followerRead = followerRead;
    }
  }

  /// Has the shards of a range evaluate a fragment.
  ///
  /// @param shares tells the scan's thread what holds the room for the page that it looks at next
  ///
  /// @param pusher reads keys in the transaction, which pushes or resolves the intents on them
  public RunningScan scan(
      Range range,
      byte[] fragment,
      TrafficMeter meter,
      Supplier<@Nullable Share> shares,
      Consumer<List<byte[]>> pusher) {
    ShardMap map = calls.map();
    byte[] part = range.part();
    List<Integer> shards =
        part == null
            ? map.shardsOf(range.start(), range.end())
            : List.of(map.ownerOf(StoredKey.partToken(range.start(), part)));
    return new RunningScan(calls, map, shards, range, fragment, meter, pagesAhead, shares, pusher);
  }

  /// Removes all keys of a range within one storage id.
  ///
  /// @throws HalcyonException with `OutOfRange` as long as one of them may be read at `readUntil`,
  ///   or while tokens move: it is to be done again later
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
    var _ = askAll(OpKind.WRITE_CALL, call, List.of(start));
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

  /// Returns whether a request has time left for another try.
  boolean mayRepeat(ShardLoadRequest request) {
    return clock.millis() - request.getRequestId().getCreatedMillis() < CALL_TIMEOUT.toMillis();
  }

  /// Sends pairs of one shard; tries of the same request take effect once.
  CompletableFuture<CallResult> send(ShardLoadRequest request, int shard, long epoch) {
    return calls.ask(
        OpKind.WRITE_CALL, Call.newBuilder().setShardLoad(request).build(), shard, epoch);
  }
}
