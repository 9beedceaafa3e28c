package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.Ingestion;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// One replica's interface to a shard's replicated log (Raft, Ongaro and Ousterhout 2014), and to
/// the store to which the log is applied.
///
/// Every replica applies entries in log order, each at most once. An entry whose evaluated term
/// differs from the term in which it was appended is applied nowhere (rule S2). The outcome
/// `Applied` means that a quorum has the entry on disk and that this replica's store has applied
/// it.
///
/// Thread-safe. Only {@link #stage} and {@link #close} block. Futures complete on a thread of the
/// log, so their callbacks must be short or move to another thread.
public interface ReplicatedLog extends AutoCloseable {
  /// Proposes an entry built by `EntryWriter`. Entries that one thread proposes are appended in
  /// that order, and several may be in flight. The log takes ownership of the array.
  ///
  /// @return the outcome; the future never completes exceptionally
  CompletableFuture<Outcome> propose(byte[] entry);

  /// Builds an SST file for a load and copies it to the followers. Only the leader may call this,
  /// and it blocks while the file is built. A file that no entry references within two minutes is
  /// deleted.
  ///
  /// @param pairs at least one, in the layout of `PairWriter`
  /// @return the effect to propose, once a quorum has the file on disk; otherwise an exception
  CompletableFuture<Ingestion> stage(byte[] pairs, long timestamp);

  /// The outcome of a proposal.
  sealed interface Outcome {
    /// The entry is committed, and applied on this replica.
    ///
    /// @param term the term in which the entry was evaluated and appended
    record Applied(long term, long index) implements Outcome {}

    /// The entry has no effect on any replica, now or later.
    record Rejected(Failure failure) implements Outcome {}

    /// The entry may or may not be applied, now or later.
    record Unknown(String detail) implements Outcome {}
  }

  /// Returns the replica's current status. Cheap enough to call every second, but not for every
  /// request.
  LogStatus status();

  /// Returns the readiness that {@link #status} reports, without file I/O.
  default boolean ready() {
    return status().ready();
  }

  /// Returns the index of the first entry that is appended but not yet on this replica's disk.
  /// Returns 0 if there is none or the replica has stopped. Does no file I/O.
  default long unsyncedIndex() {
    return 0;
  }

  /// Returns a time on the process's monotonic clock since which no entry of another leader has
  /// arrived, by append or by checkpoint. Empty if unknown.
  default OptionalLong lastArrivalNanos() {
    return OptionalLong.empty();
  }

  /// Returns whether this replica has not yet applied entries that its leader reported as committed
  /// one or two seconds ago. False if unknown.
  default boolean behind() {
    return false;
  }

  /// Returns whether this replica has applied nothing for a long time, although it is {@link
  /// #behind} or knows no leader. False if unknown.
  default boolean stuck() {
    return false;
  }

  /// Returns the current store. Installing a snapshot replaces the store, so call this for every
  /// operation. Expect a `HalcyonException` with `Unavailable` during an install and after {@link
  /// #close}.
  ShardStore store();

  /// Transfers the leadership to `target`. Only the leader may call this. Completes once `target`
  /// leads, or exceptionally with a `HalcyonException`, after which any replica may be the leader.
  CompletableFuture<Void> transferLeadership(NodeId target);

  /// Asks `successor` to start an election immediately. Used by a leader that cannot commit. Unlike
  /// {@link #transferLeadership} it does not depend on this replica's disk: the leader need not be
  /// ready, and its membership need not be committed. Completes once `successor` is a candidate, or
  /// exceptionally with a `HalcyonException`, for example if `successor` lacks an entry.
  default CompletableFuture<Void> resign(NodeId successor) {
    return transferLeadership(successor);
  }

  /// Sets the voters to `members` and the learners to `learners`. Only the leader may call this.
  /// One call may add or remove at most one voter, and a new voter must be a learner that has
  /// caught up. Learners may change freely. Completes once the new configuration is committed, or
  /// exceptionally with a `HalcyonException`, after which the membership is either the old or the
  /// new one.
  CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners);

  /// Stops this replica. Proposals in flight complete as `Unknown`, the store is flushed and
  /// closed, and no listener callback follows. The data remains. Idempotent.
  @Override
  void close();
}
