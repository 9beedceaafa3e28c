package io.halcyon.node.replica.state;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.node.replica.command.PendingWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A leader's in-memory state for one term. A new leader starts with an empty state, which the
/// low-water mark makes safe (rule C1).
///
/// Entries are proposed by one thread at a time and complete in log order. The queue is guarded by
/// this object's lock.
public final class LeaderState {
  public final long term;
  public final PendingKeys pending;
  public final ClosedTimestampPolicy closedTimestampPolicy = new ClosedTimestampPolicy();
  public final Map<RequestId, PendingWrite> writesById = new ConcurrentHashMap<>();
  private final ArrayDeque<InFlightEntry> inFlight = new ArrayDeque<>();
  private volatile @Nullable InFlightEntry newest;
  private volatile boolean participating;
  // The entry before `newest`.
  private @Nullable InFlightEntry previous;

  public LeaderState(long term, long appliedBefore) {
    this.term = term;
    this.pending = new PendingKeys(appliedBefore);
  }

  /// Registers an entry before its evaluation begins, so that reads can wait for it.
  public synchronized void begin(InFlightEntry entry) {
    inFlight.add(entry);
    previous = newest;
    newest = entry;
  }

  /// Withdraws the newest entry, which is empty. Its waiters still wait for the earlier entries.
  public void abandon(InFlightEntry entry) {
    InFlightEntry before;
    synchronized (this) {
      inFlight.remove(entry);
      before = previous;
      newest = before;
      previous = null;
    }
    if (before == null) {
      entry.markDone();
    } else {
      before.whenDone(entry::markDone);
    }
  }

  /// Fails a write that has no effect and is not in the log.
  public void failUnproposed(PendingWrite write, Failure failure) {
    for (int stripe : write.stripes()) {
      pending.end(stripe, 0);
    }
    write.setStripes(PendingWrite.NO_STRIPES);
    if (write.command().isClientRequest()) {
      writesById.remove(write.command().id(), write);
    }
    write.fail(failure);
  }

  /// Sets whether the participant evaluates (ADR-0012). Called by the shard's executor.
  public void setParticipantActive(boolean now) {
    participating = now;
  }

  /// Returns whether the participant evaluates. A read that gets false after taking its timestamp
  /// needs no record in the timestamp cache: a later participant starts above that timestamp.
  public boolean isParticipantActive() {
    return participating;
  }

  public synchronized int inFlightCount() {
    return inFlight.size();
  }

  /// Returns the newest entry, done or not; null if there has been none.
  public @Nullable InFlightEntry newest() {
    return newest;
  }

  /// Returns a timestamp up to which every write of this leader is applied: below the oldest entry
  /// in flight, or `otherwise`, which must have been read from the clock before this call.
  public synchronized long allAppliedUpTo(long otherwise) {
    InFlightEntry oldest = inFlight.peek();
    return oldest == null ? otherwise : Math.min(otherwise, oldest.after);
  }

  /// Removes and returns the completed entries at the head of the queue, in log order.
  public synchronized List<InFlightEntry> takeCompleted() {
    List<InFlightEntry> completed = new ArrayList<>(1);
    while (!inFlight.isEmpty() && inFlight.element().outcome != null) {
      completed.add(inFlight.remove());
    }
    return completed;
  }
}
