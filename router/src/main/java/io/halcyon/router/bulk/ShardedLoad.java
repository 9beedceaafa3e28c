package io.halcyon.router.bulk;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.PairReader;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.dispatch.ShardCalls;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.sql.storage.KeyLoad;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// One load: gathers the keys of each shard into batches, each of them one log entry, and keeps a
/// few batches under way. Owned by one thread.
final class ShardedLoad implements KeyLoad {
  /// A larger batch makes a larger entry, which others in the shard wait behind.
  private static final int BATCH_BYTES = 256 << 10;

  private static final int UNDER_WAY_PER_SHARD = 3;
  private static final int ROUNDS_MAX = 50;

  /// A batch that has not been answered.
  private record Sent(byte[] pairs, long epoch, CompletableFuture<CallResult> answer) {}

  private final BulkAccess loads;
  private final LongSupplier notAfter;
  private final Map<Integer, PairWriter> gathered = new HashMap<>();
  private final Deque<Sent> underWay = new ArrayDeque<>();
  private ShardMap map;
  private int refusals;

  ShardedLoad(BulkAccess loads, LongSupplier notAfter) {
    this.notAfter = notAfter;
    this.loads = loads;
    this.map = loads.mapAfter(0);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    int shard = map.locate(key);
    PairWriter pairs = gathered.computeIfAbsent(shard, _ -> new PairWriter());
    pairs.add(key, value);
    if (pairs.size() >= BATCH_BYTES) {
      send(shard, pairs);
    }
  }

  private void send(int shard, PairWriter pairs) {
    byte[] bytes = pairs.toBytes();
    pairs.clear();
    underWay.add(
        new Sent(bytes, map.epoch(), loads.send(bytes, shard, map.epoch(), notAfter.getAsLong())));
    while (underWay.size() > UNDER_WAY_PER_SHARD * map.ringShards().size()) {
      settle(underWay.remove());
    }
  }

  @Override
  public void finish() {
    while (true) {
      // A copy: what is refused meanwhile may belong to a shard that is new.
      new TreeMap<>(gathered)
          .forEach((shard, pairs) -> {
            if (pairs.count() > 0) {
              send(shard, pairs);
            }
          });
      if (underWay.isEmpty()) {
        return;
      }
      while (!underWay.isEmpty()) {
        settle(underWay.remove());
      }
    }
  }

  private void settle(Sent sent) {
    try {
      var _ = RunningStatement.during(Phase.WRITE, () -> ShardCalls.await(sent.answer));
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.NotOwner)) {
        throw e;
      }
      if (sent.epoch == map.epoch()) {
        awaitNewerMap();
      }
      sortAgain(sent.pairs);
    }
  }

  private void awaitNewerMap() {
    // By a new ring each shard may refuse once what was gathered by the old one.
    if (++refusals > ROUNDS_MAX + gathered.size()) {
      throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
    }
    long before = map.epoch();
    map = loads.mapAfter(refusals);
    if (map.epoch() != before) {
      refusals = 0;
    }
  }

  /// The ring has moved on, and nothing of the batch was written.
  private void sortAgain(byte[] pairs) {
    PairReader pair = new PairReader(pairs);
    while (pair.next()) {
      gathered
          .computeIfAbsent(map.locate(pair.key()), _ -> new PairWriter())
          .add(pair.key(), pair.value());
    }
  }

  @Override
  public void close() {
    gathered.clear();
    underWay.clear();
  }
}
