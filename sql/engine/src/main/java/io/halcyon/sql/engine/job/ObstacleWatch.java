package io.halcyon.sql.engine.job;

import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.error.SqlError;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notices that a job's owner can no longer use its destination, and stores that as the job's
/// trouble for as long as it lasts. Thread-safe.
final class ObstacleWatch {
  private static final String HUNG = "the job's destination does not respond";

  /// The number of polls, a third of a lease apart, that a check may last.
  private static final int POLLS_MAX = 3;

  private final JobLease lease;
  private final Supplier<@Nullable String> obstacle;
  private volatile boolean found;

  // Guarded by this object's lock.
  private @Nullable Thread checking;
  private int polls;

  /// @param obstacle see {@link JobRunner#obstacle}
  ObstacleWatch(JobLease lease, Supplier<@Nullable String> obstacle) {
    this.lease = lease;
    this.obstacle = obstacle;
  }

  /// Returns whether the last check has found an obstacle, so that the runner must stop.
  boolean hasFound() {
    return found;
  }

  /// Checks on this thread, stores the result, and returns whether there is an obstacle.
  boolean isBlocked() {
    String now = check();
    store(now);
    return now != null;
  }

  /// Begins a check in the background, unless the last one is still running.
  synchronized void poll() {
    try {
      if (checking != null && checking.isAlive()) {
        if (++polls >= POLLS_MAX) {
          store(HUNG);
        }
        return;
      }
      if (checking != null && !found && HUNG.equals(lease.run().trouble())) {
        store(null);
      }
    } catch (JobLease.Lost _) {
      return; // the job's own thread polls for the loss
    }
    polls = 0;
    // A virtual thread would hold its carrier for as long as a mount hangs.
    checking = Thread.ofPlatform().daemon().name("halcyon-job-destination").start(this::check);
  }

  private @Nullable String check() {
    String now;
    try {
      now = obstacle.get();
    } catch (SqlError e) {
      now = e.message();
    }
    found = now != null;
    return now;
  }

  private void store(@Nullable String now) {
    JobRun run = lease.run();
    if (now == null ? run.blocked() : !(run.blocked() && now.equals(run.trouble()))) {
      lease.renew(_ -> now == null ? lease.run().unblocked() : lease.run().blockedBy(now));
    }
  }
}
