package io.halcyon.node.replica;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.read.ExpiredKey;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the versions whose TTL has passed, on the shards that a node leads. It runs batches back
/// to back, one at a time per shard, so that it keeps up with writers.
///
/// Thread-safe.
public final class Expirer {
  private static final Logger log = LoggerFactory.getLogger(Expirer.class);
  private static final int BATCH_KEYS = 1_000;

  /// A full batch of the longest keys would not fit into an entry.
  private static final int BATCH_BYTES = 256 << 10;

  private final PhysicalClock clock;
  private final Executor background;
  private final Set<ShardId> inProgress = ConcurrentHashMap.newKeySet();

  /// @param background reads the store for the batches after the first
  public Expirer(PhysicalClock clock, Executor background) {
    this.clock = clock;
    this.background = background;
  }

  /// Starts deleting the versions that have expired by now, unless the shard's last run is still in
  /// progress. Blocks on the store. Failures are left to the next run.
  public void run(Replica replica) {
    if (inProgress.add(replica.shard())) {
      next(replica, clock.millis());
    }
  }

  private void next(Replica replica, long untilMillis) {
    boolean continues = false;
    try {
      List<ExpiredKey> batch = batch(replica, untilMillis);
      if (!batch.isEmpty()) {
        var _ =
            replica
                .internalWrites()
                .expire(Lists.map(batch, ExpiredKey::key), Lists.map(batch, ExpiredKey::timestamp))
                .thenAcceptAsync(
                    deleted -> onBatchCompleted(replica, untilMillis, deleted), background);
        continues = true;
      }
    } catch (HalcyonException e) {
      // The store is being closed or replaced. It reports corruption itself.
      log.atDebug().addKeyValue("shard", replica.shard()).setCause(e).log("nothing expired");
    } finally {
      if (!continues) {
        inProgress.remove(replica.shard());
      }
    }
  }

  private void onBatchCompleted(Replica replica, long untilMillis, boolean deleted) {
    if (deleted) {
      next(replica, untilMillis);
    } else {
      inProgress.remove(replica.shard());
    }
  }

  private static List<ExpiredKey> batch(Replica replica, long untilMillis) {
    List<ExpiredKey> due = replica.store().expired(untilMillis, BATCH_KEYS, replica::owns);
    int count = 0;
    for (int bytes = 0; count < due.size() && bytes < BATCH_BYTES; count++) {
      bytes += due.get(count).key().length;
    }
    return due.subList(0, count);
  }
}
