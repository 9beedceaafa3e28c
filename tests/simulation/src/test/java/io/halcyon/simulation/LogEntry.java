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
/// @param term the term it was appended in
record LogEntry(long term, Payload payload) {
  /// What was proposed.
  ///
  /// @param evaluatedTerm the term it was evaluated in (S2)
  /// @param bound the B it carries (C1)
  record Payload(long evaluatedTerm, long bound, Effect effect) {}

  /// What it does to the shard's state.
  sealed interface Effect {
    /// Renews the bound only.
    record Nothing() implements Effect {}

    /// Remembers the outcome of a request and, if it succeeded, writes its answer as a version.
    record Write(String key, Outcome outcome) implements Effect {}

    /// Changes that transactions make.
    record Changes(List<Change> changes) implements Effect {
      public Changes {
        changes = List.copyOf(changes);
      }
    }

    /// Changes what a shard owns, or whose keys it takes in.
    ///
    /// @param locks a page with the locks of the keys that arrive
    record Ruled(OwnershipFence fence, Set<Key> owned, long forgetBefore, @Nullable Value locks)
        implements Effect {
      public Ruled {
        owned = Set.copyOf(owned);
      }
    }

    /// Splits off the second shard; each owns its part of the ring.
    record Split(TxnRing.Version ring) implements Effect {}

    /// The parent's state at a split. It is the first entry of the child's log, so that replication
    /// stands in for a snapshot.
    record Checkpoint(
        TxnRing.Version ring, TxnState.Part part, long mark, Map<Integer, Value> locks)
        implements Effect {}

    /// Ends the purge of some keys, with or without deleting them, and does something else in the
    /// same entry.
    record Purged(Set<Key> keys, Effect along) implements Effect {}

    /// Closes a timestamp.
    record Closed(long timestamp) implements Effect {}

    /// Stores or removes saved locks.
    record Locks(LockHandover.Write write) implements Effect {}

    /// Sets all that belongs to moving keys, as it is in another shard.
    record Taken(TxnState.Part part) implements Effect {}

    /// Replaces the grantors, if their epoch is the one before.
    record SetGrantors(Grantors grantors) implements Effect {}

    /// Registers an incarnation as joining.
    record Register(Incarnation member) implements Effect {}

    /// Activates it.
    record Activate(Incarnation member) implements Effect {}

    /// Declares it down.
    record DeclareDown(List<Incarnation> members) implements Effect {
      public DeclareDown {
        members = List.copyOf(members);
      }
    }
  }

  /// What a request was answered.
  ///
  /// @param shown the timestamp of the version that the answer depends on; 0 for none
  /// @param position where it takes effect: the read's or the write's timestamp
  /// @param answer the value read, written or counted, or found by a comparison that failed
  /// @param success false if a comparison failed
  record Outcome(long requestId, long shown, long position, long answer, boolean success) {}

  /// How a proposal ended at the replica that made it; `applied` false means certainly never.
  record Proposed(boolean applied, long term) {}

  /// Waits for the end of a proposal.
  interface CompletionListener {
    void done(Proposed result);
  }

  /// A proposal that waits at an index.
  record Waiting(LogEntry entry, @Nullable CompletionListener callback) {}
}
