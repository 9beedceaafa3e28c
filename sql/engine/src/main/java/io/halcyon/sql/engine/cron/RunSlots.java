package io.halcyon.sql.engine.cron;

import io.halcyon.core.tenant.FairShare;
import java.util.HashMap;
import java.util.Map;

/// Bounds the runs that one process starts. A role gets half of the slots at most, and databases
/// share them fairly, so that no jobs can keep all others from running. Thread-safe.
final class RunSlots {
  static final int RUNS_MAX = 32;
  static final int RUNS_PER_ROLE_MAX = RUNS_MAX / 2;

  private record Key(int schema, long jobId) {}

  // Guarded by this.
  private final Map<Key, Integer> roles = new HashMap<>();

  /// Returns false if there is no free slot, or the schedule has one already.
  ///
  /// @param schema the schema that holds the schedules of a database
  synchronized boolean tryAcquire(int schema, long jobId, int role) {
    long ofDatabase = roles.keySet().stream().filter(key -> key.schema() == schema).count() + 1;
    return FairShare.admits(RUNS_MAX, RUNS_MAX - roles.size() - 1L, ofDatabase, ofDatabase, false)
        && roles.values().stream().filter(each -> each == role).count() < RUNS_PER_ROLE_MAX
        && roles.putIfAbsent(new Key(schema, jobId), role) == null;
  }

  synchronized void release(int schema, long jobId) {
    roles.remove(new Key(schema, jobId));
  }
}
