package io.halcyon.router.bulk;

import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.wire.PairReader;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardLoadRequest;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.sql.storage.KeyLoad;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// One bulk load. It buffers each shard's keys into batches and keeps a few batches in flight.
///
/// A small batch becomes a log entry, and a large one is ingested as an SST file
/// (docs/internals/ingestion.md). All batches count in the router's pool. When that is full, the
/// oldest are sent early, so more shards mean smaller batches and not more memory. Owned by one
/// thread.
final class ShardedLoad implements KeyLoad {
  /// A larger batch makes a larger log entry, which delays the shard's other writes.
  private static final int LOGGED_BYTES = 256 << 10;

  /// Within the nodes' limits for one call.
  static final int INGESTED_BYTES_MAX = (2 << 20) - 1024;

  /// A batch takes up to twice its size: first in a buffer that doubles, then as a request and in
  /// encoded form.
  private static final int COPIES = 2;

  static final long BATCH_FOOTPRINT_BYTES = (long) COPIES * INGESTED_BYTES_MAX;

  /// What a load may reserve even in a full pool: enough to keep a shard's log busy, and that for
  /// only a few shards.
  private static final long GUARANTEED_SHARD_BYTES = 2 << 20;

  private static final int GUARANTEED_SHARDS_MAX = 8;

  /// The reservation changes in steps, because all loads share the pool's counter.
  private static final long STEP_BYTES = 64 << 10;

  private static final int VISIBLE_KEYS_MAX = 10_000;
  private static final int IN_FLIGHT_PER_SHARD = 3;
  private static final int ROUNDS_MAX = 50;

  private static final class Batch {
    private final PairWriter pairs = new PairWriter();
    private boolean ingest;
  }

  private record Sent(
      ShardLoadRequest request, int shard, long epoch, CompletableFuture<CallResult> answer) {}

  private final BulkAccess loads;
  private final MemoryPool pool;
  private final MemoryReservation memory;
  private final LongSupplier notAfter;
  private final boolean visible;
  // By shard, the oldest first.
  private final SequencedMap<Integer, Batch> gathered = new LinkedHashMap<>();
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  // The shards that have had keys; only one for a colocated table.
  private final BitSet targets = new BitSet();

  /// The pairs of batches that were rejected because their shards no longer own them.
  private final Deque<byte[]> refused = new ArrayDeque<>();

  private ShardMap map;
  private long gatheredBytes;
  private long inFlightBytes;
  private int refusals;
  private boolean shortRuns;

  /// @param visible whether other clients may read and write the keys concurrently
  ShardedLoad(BulkAccess loads, MemoryPool pool, LongSupplier notAfter, boolean visible) {
    this.notAfter = notAfter;
    this.loads = loads;
    this.pool = pool;
    this.memory = pool.newReservation();
    this.visible = visible;
    this.map = loads.mapAfter(0);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    gather(key, value);
    gatherRefused();
  }

  @Override
  public void expectShortRuns() {
    shortRuns = true;
  }

  private void gather(byte[] key, byte[] value) {
    int shard = map.locate(key);
    Batch batch = gathered.computeIfAbsent(shard, _ -> new Batch());
    PairWriter pairs = batch.pairs;
    if (batch.ingest
        && pairs.size() + PairWriter.HEADER_BYTES + key.length + value.length
            > INGESTED_BYTES_MAX) {
      send(shard);
      gather(key, value);
      return;
    }
    int before = pairs.size();
    pairs.add(key, value);
    gatheredBytes += pairs.size() - before;
    targets.set(shard);
    boolean full = visible && pairs.count() == VISIBLE_KEYS_MAX;
    if (!batch.ingest && pairs.size() >= LOGGED_BYTES) {
      batch.ingest = !shortRuns && loads.ingests() && hasRoomToIngest();
      full |= !batch.ingest;
    }
    if (full) {
      send(shard);
    }
    if (footprint() > memory.bytes()) {
      makeRoom();
    }
  }

  /// Returns whether the other loads leave this one the memory of a whole file.
  private boolean hasRoomToIngest() {
    long missing = BATCH_FOOTPRINT_BYTES - memory.bytes();
    return missing <= 0 || pool.fits(missing);
  }

  private long footprint() {
    return COPIES * (gatheredBytes + inFlightBytes);
  }

  /// Sends this load's batches and waits for them until it fits; never waits for other loads. About
  /// a third of its bytes stay in flight, so that gathering and writing overlap.
  private void makeRoom() {
    while (!tryReserve()) {
      if (2 * inFlightBytes < gatheredBytes) {
        send(gathered.sequencedKeySet().getFirst());
      } else {
        settle(inFlight.remove());
      }
    }
  }

  private boolean tryReserve() {
    long guaranteed =
        GUARANTEED_SHARD_BYTES * Math.min(targets.cardinality(), GUARANTEED_SHARDS_MAX);
    return memory.tryResize(Math.ceilDiv(footprint(), STEP_BYTES) * STEP_BYTES, guaranteed);
  }

  private void send(int shard) {
    Batch batch = Objects.requireNonNull(gathered.remove(shard));
    ShardLoadRequest request =
        ShardLoadRequest.newBuilder()
            .setRequestId(loads.nextRequestId())
            .setNotAfter(notAfter.getAsLong())
            .setPairs(UnsafeByteOperations.unsafeWrap(batch.pairs.toBytes()))
            .setIngest(batch.ingest)
            .setVisible(visible)
            .build();
    gatheredBytes -= batch.pairs.size();
    inFlightBytes += batch.pairs.size();
    send(request, shard);
    while (inFlight.size() > IN_FLIGHT_PER_SHARD * targets.cardinality()
        || (!inFlight.isEmpty() && inFlight.element().answer.isDone())) {
      settle(inFlight.remove());
    }
  }

  private void send(ShardLoadRequest request, int shard) {
    inFlight.add(new Sent(request, shard, map.epoch(), loads.send(request, shard, map.epoch())));
  }

  @Override
  public void finish() {
    do {
      gatherRefused();
      new TreeSet<>(gathered.keySet()).forEach(this::send);
      while (!inFlight.isEmpty()) {
        settle(inFlight.remove());
      }
    } while (!refused.isEmpty());
  }

  private void settle(Sent sent) {
    try {
      var _ = RunningStatement.during(Phase.WRITE, () -> BlockingShardClient.await(sent.answer));
    } catch (HalcyonException e) {
      // A split or a token move has interrupted an attempt. A retry with the same request id finds
      // its outcome.
      boolean uncertain = e.failure() instanceof Failure.Ambiguous && loads.mayRetry(sent.request);
      if (!uncertain && !(e.failure() instanceof Failure.NotOwner)) {
        throw e;
      }
      if (sent.epoch == map.epoch()) {
        awaitNewerMap();
      }
      if (uncertain) {
        send(sent.request, sent.shard);
        return;
      }
      refused.add(sent.request.getPairs().toByteArray());
    }
    inFlightBytes -= sent.request.getPairs().size();
    memory.forceResize(Math.min(memory.bytes(), footprint()));
  }

  private void awaitNewerMap() {
    // After a ring change, each shard may reject one batch that was built with the old ring.
    if (++refusals > ROUNDS_MAX + map.ringShards().size()) {
      throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
    }
    long before = map.epoch();
    map = loads.mapAfter(refusals);
    if (map.epoch() != before) {
      refusals = 0;
    }
  }

  private void gatherRefused() {
    while (!refused.isEmpty()) {
      for (PairReader pair = new PairReader(refused.remove()); pair.next(); ) {
        gather(pair.key(), pair.value());
      }
    }
  }

  @Override
  public void close() {
    gathered.clear();
    inFlight.clear();
    refused.clear();
    gatheredBytes = 0;
    inFlightBytes = 0;
    memory.releaseAll();
  }
}
