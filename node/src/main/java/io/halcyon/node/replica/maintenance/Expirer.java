package io.halcyon.node.replica.maintenance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.raftstorage.engine.read.ExpiredKey;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the versions whose TTL has passed, at a shard's leader. It runs batches back to back,
/// one at a time, so that it keeps up with writers.
///
/// Thread-safe.
public final class Expirer {
  private static final Logger log = LoggerFactory.getLogger(Expirer.class);
  private static final int BATCH_KEYS = 1_000;

  /// A full batch of the longest keys would not fit into an entry.
  private static final int BATCH_BYTES = 256 << 10;

  private final ReplicaData data;
  private final InternalWrites internalWrites;
  private final PhysicalClock clock;
  private final AtomicBoolean inProgress = new AtomicBoolean();

  public Expirer(ReplicaData data, InternalWrites internalWrites, PhysicalClock clock) {
    this.data = data;
    this.internalWrites = internalWrites;
    this.clock = clock;
  }

  /// Starts deleting the versions that have expired by now, unless the shard's last run is still in
  /// progress. Blocks on the store. Failures are left to the next run.
  ///
  /// @param background reads the store for the batches after the first
  public void run(Executor background) {
    if (inProgress.compareAndSet(false, true)) {
      next(background, clock.millis());
    }
  }

  private void next(Executor background, long untilMillis) {
    boolean continues = false;
    try {
      List<ExpiredKey> batch = batch(untilMillis);
      if (!batch.isEmpty()) {
        var _ =
            internalWrites
                .expire(Lists.map(batch, ExpiredKey::key), Lists.map(batch, ExpiredKey::timestamp))
                .thenAcceptAsync(
                    deleted -> onBatchCompleted(background, untilMillis, deleted), background);
        continues = true;
      }
    } catch (HalcyonException e) {
      // The store is being closed or replaced. It reports corruption itself.
      log.atDebug().addKeyValue("shard", data.shard()).setCause(e).log("nothing expired");
    } finally {
      if (!continues) {
        inProgress.set(false);
      }
    }
  }

  private void onBatchCompleted(Executor background, long untilMillis, boolean deleted) {
    if (deleted) {
      next(background, untilMillis);
    } else {
      inProgress.set(false);
    }
  }

  private List<ExpiredKey> batch(long untilMillis) {
    List<ExpiredKey> due = data.store().expired(untilMillis, BATCH_KEYS, data::owns);
    int count = 0;
    for (int bytes = 0; count < due.size() && bytes < BATCH_BYTES; count++) {
      bytes += due.get(count).key().length;
    }
    return due.subList(0, count);
  }
}
