package io.halcyon.node.replica.state;

import io.halcyon.raftstorage.log.ReplicatedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's in-memory state for one term. A new leader starts with an empty state, which the
/// low-water mark makes safe (rule C1).
///
/// Entries are proposed by one thread at a time and complete in log order. The queue is guarded by
/// this object's lock.
public final class LeaderState {
  public final long term;
  public final ClosedTimestampPolicy closedTimestampPolicy = new ClosedTimestampPolicy();
  private final ArrayDeque<InFlightEntry> inFlight = new ArrayDeque<>();
  private volatile @Nullable InFlightEntry newest;
  private boolean uncertain;

  public LeaderState(long term) {
    this.term = term;
  }

  /// Registers an entry before it is proposed.
  public synchronized void begin(InFlightEntry entry) {
    inFlight.add(entry);

    newest = entry;
  }

  public synchronized int inFlightCount() {
    return inFlight.size();
  }

  /// Returns whether every entry is applied or certain never to be.
  public synchronized boolean isSettled() {
    return inFlight.isEmpty() && !uncertain;
  }

  /// Returns the newest entry, done or not; null if there has been none.
  public @Nullable InFlightEntry newest() {
    return newest;
  }

  /// Removes and returns the completed entries at the head of the queue, in log order.
  public synchronized List<InFlightEntry> takeCompleted() {
    List<InFlightEntry> completed = new ArrayList<>(1);
    while (!inFlight.isEmpty() && inFlight.element().outcome != null) {
      uncertain |= inFlight.element().outcome instanceof ReplicatedLog.Outcome.Unknown;
      completed.add(inFlight.remove());
    }
    return completed;
  }
}
