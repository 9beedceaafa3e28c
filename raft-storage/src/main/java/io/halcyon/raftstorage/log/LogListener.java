package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import org.jspecify.annotations.Nullable;

/// Callbacks from a log to its replica. They run on the log's threads, so they must be short and
/// must not throw. A callback that throws stops the replica, as a failed store does.
///
/// {@link #applied} runs on the apply thread in log order. The leadership callbacks run one at a
/// time, and are not ordered with {@link #applied}. The replica leads from {@link #leaderReady}
/// until {@link #leadershipLost}.
public interface LogListener {
  /// Called when the store is open: once before any other callback, and again whenever a checkpoint
  /// has replaced the store. The store's existing content is not reported through {@link #applied}.
  /// Runs on the apply thread or, the first time, on the thread that opens the log.
  void restored(ShardStore store);

  /// Called after an entry was applied to the store. Not called for entries without effect (no-ops,
  /// configurations, entries of a stale term), nor for entries that the store had before a restart.
  ///
  /// @param entry valid only during the call
  void applied(long term, long index, EntryReader entry);

  /// Called when this replica leads `term` and has applied all entries of earlier terms. Proposals
  /// evaluated in `term` are accepted from now on.
  void leaderReady(long term);

  /// Called when this replica is no longer the leader. The call may be late, so rule C1 must not
  /// rely on it.
  void leadershipLost();

  /// Called when the known leader changes. `leader` is null if there is none.
  void leaderChanged(@Nullable NodeId leader, long term);

  /// Returns whether the shard began with another shard's data. A replica with an empty store then
  /// votes, but does not stand for election.
  default boolean inheritsData() {
    return false;
  }

  /// Called after each fsync of the log, with its duration. Runs on the log writer thread, so it
  /// must be very cheap.
  default void synced(long nanos) {}

  /// Called when the log has stopped itself; its files remain. This is the last callback and runs
  /// at most once. A log that is reopened on the same files has its own listener.
  ///
  /// @param failure `Corrupted` if stored data is damaged, and the replica must be rebuilt from the
  ///   others. `Unavailable` if a disk write failed or Raft closed the log, and the same files can
  ///   be reopened. `Internal` for a bug. See also {@link ApplyFailures}
  void failed(Failure failure);
}
