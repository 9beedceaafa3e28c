package io.halcyon.raftstorage.engine;

import io.halcyon.raftstorage.engine.maintenance.GarbageCollector;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.util.concurrent.locks.ReentrantLock;

/// The garbage collection of a store: raises the GC horizon, and drops what lies below it. Threads
/// and failures are as for {@link ShardStore}.
public final class StoreGc {
  private final StoreGate gate;
  private final StoreWriter writer;
  private final GcHorizon horizon;
  private final GarbageCollector garbage;

  /// Held while raising the GC horizon or dropping data.
  private final ReentrantLock garbageLock = new ReentrantLock();

  StoreGc(Database database, StoreWriter writer, GcHorizon horizon, GarbageCollector garbage) {
    this.gate = database.gate();
    this.writer = writer;
    this.horizon = horizon;
    this.garbage = garbage;
  }

  /// Estimates the size of the versions that a GC horizon keeps by staying at `fromTs` instead of
  /// rising to `horizonTs`.
  public long historyBytes(long fromTs, long horizonTs) {
    return gate.call(() -> garbage.historyBytes(fromTs, horizonTs));
  }

  /// Raises the GC horizon, below which reads are refused. The next flush makes it durable.
  public void raiseHorizon(long horizonTs) {
    garbageLock.lock();
    try {
      gate.enter();
      try {
        if (horizonTs > horizon.get()) {
          garbage.raise(horizonTs);
        }
      } finally {
        gate.leave();
      }
    } finally {
      garbageLock.unlock();
    }
  }

  /// Drops versions superseded before `horizonTs` and outcomes of requests created before
  /// `outcomesBeforeMillis`, in whole buckets of about 66 s. This is local to the replica, which
  /// from now on refuses reads below the horizon, even after a restart. May flush.
  ///
  /// Once the log has set a deduplication horizon ({@link ShardStore#forgottenBeforeMillis}), that
  /// horizon decides which outcomes are dropped, and the argument is ignored. A new leader must
  /// find every outcome that its predecessor still had.
  public void collectGarbage(long horizonTs, long outcomesBeforeMillis) {
    garbageLock.lock();
    try {
      gate.enter();
      try {
        if (horizonTs > horizon.get()) {
          garbage.raise(horizonTs);
        }
        if (garbage.hasHistoryBelow(horizon.get())) {
          writer.flush();
          garbage.dropHistory(horizon.get());
        }
        long dedupHorizon = writer.forgottenBeforeMillis();
        garbage.dropOutcomes(dedupHorizon > 0 ? dedupHorizon : outcomesBeforeMillis);
        garbage.dropRemembered(dedupHorizon);
      } finally {
        gate.leave();
      }
    } finally {
      garbageLock.unlock();
    }
  }
}
