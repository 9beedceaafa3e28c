package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.lock.LockHandover;
import io.halcyon.txn.movement.OwnershipFence;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An entry of a Raft log.
///
/// @param term the term in which the entry was appended
record LogEntry(long term, Payload payload) {
  /// The proposed content of an entry.
  ///
  /// @param evaluatedTerm the term in which the leader evaluated it (S2)
  /// @param bound the log bound B that it carries (C1)
  record Payload(long evaluatedTerm, long bound, Effect effect) {}

  /// An entry's effect on the shard's state.
  sealed interface Effect {
    /// Renews the bound only.
    record Nothing() implements Effect {}

    /// Stores the outcome of a request and, if the request succeeded, writes its result as a
    /// version.
    record Write(String key, Outcome outcome) implements Effect {}

    /// Changes that transactions make.
    record Changes(List<Change> changes) implements Effect {
      public Changes {
        changes = List.copyOf(changes);
      }
    }

    /// Changes the keys that a shard owns, or the move session that it admits.
    ///
    /// @param locks a page with the locks of the incoming keys
    record Ruled(OwnershipFence fence, Set<Key> owned, long forgetBefore, @Nullable Value locks)
        implements Effect {
      public Ruled {
        owned = Set.copyOf(owned);
      }
    }

    /// Splits off the second shard. Each half owns its part of the ring.
    record Split(TxnRing.Version ring) implements Effect {}

    /// The parent's state at a split. It is the first entry of the child's log, so that replication
    /// stands in for a snapshot.
    record Checkpoint(
        TxnRing.Version ring, TxnState.Part part, long mark, Map<Integer, Value> locks)
        implements Effect {}

    /// Takes some keys out of those that a split has left, and applies another effect in the same
    /// entry.
    record Purged(Set<Key> keys, Effect along) implements Effect {}

    /// Lets each replica drop the records of some keys whenever it likes.
    record Discarded(Set<Key> keys) implements Effect {}

    /// Deletes the records of `cleared`, and ends the discarding of `keys`.
    record Readmitted(Set<Key> keys, Set<Key> cleared) implements Effect {}

    /// Closes a timestamp.
    record Closed(long timestamp) implements Effect {}

    /// Stores or removes saved locks.
    record Locks(LockHandover.Write write) implements Effect {}

    /// Replaces all records of the moving keys with a copy from another shard.
    record Taken(TxnState.Part part) implements Effect {}

    /// Replaces the grantors, if the new epoch directly follows the current one.
    record SetGrantors(Grantors grantors) implements Effect {}

    /// Registers an incarnation as joining.
    record Register(Incarnation member) implements Effect {}

    /// Activates a joining incarnation.
    record Activate(Incarnation member) implements Effect {}

    /// Declares incarnations down.
    record DeclareDown(List<Incarnation> members) implements Effect {
      public DeclareDown {
        members = List.copyOf(members);
      }
    }
  }

  /// The outcome of a request.
  ///
  /// @param shown the timestamp of the version that the response depends on; 0 for none
  /// @param position the timestamp at which the read or write takes effect
  /// @param answer the value that was read, written or incremented, or that a failed comparison
  ///   found
  /// @param success false if a comparison failed
  record Outcome(long requestId, long shown, long position, long answer, boolean success) {}

  /// The result of a proposal at the proposing replica. If `applied` is false, the proposal never
  /// takes effect.
  record Proposed(boolean applied, long term) {}

  /// The callback for a completed proposal.
  interface CompletionListener {
    void done(Proposed result);
  }

  /// A pending proposal at a log index.
  record Waiting(LogEntry entry, @Nullable CompletionListener callback) {}
}
