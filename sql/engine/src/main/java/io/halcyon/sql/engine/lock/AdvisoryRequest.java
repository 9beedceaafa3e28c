package io.halcyon.sql.engine.lock;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Holder;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One session's request for an advisory lock, and its place in the lock's stored queue.
///
/// A request is granted if its mode conflicts with no other holder and with no waiter ahead of it.
/// It joins the queue at the end. A session that holds the lock already goes ahead of the waiters
/// that wait for it, as in PostgreSQL. A place expires unless its waiter keeps polling.
///
/// Owned by the session's thread.
final class AdvisoryRequest {
  private static final Duration PLACE_LIFE = Duration.ofSeconds(10);
  private static final long PLACE_TICKS = HlcTimestamp.packMillis(PLACE_LIFE.toMillis());
  private static final long PAUSE_MILLIS_MAX = 100;
  private static final long PAUSE_MILLIS_PER_WAITER = 2;

  private final int space;
  private final long number;
  private final long id;
  private final boolean exclusive;
  private boolean waits;
  private boolean skipsQueue;
  // What the last attempt found in its way.
  private List<Holder> holdersInTheWay = List.of();
  private List<Holder> waitersInTheWay = List.of();
  private List<Integer> blockersAtLastPause = List.of();
  private long backoffMillis;

  /// @param id the session's holder id
  AdvisoryRequest(int space, long number, long id, boolean exclusive) {
    this.space = space;
    this.number = number;
    this.id = id;
    this.exclusive = exclusive;
  }

  /// Makes the following attempts keep a place in the queue.
  void startWaiting() {
    waits = true;
  }

  /// Makes the following attempts ignore the waiters ahead.
  void skipQueue() {
    skipsQueue = true;
  }

  /// Takes the lock if it is this request's turn.
  ///
  /// @param leaseTicks for how long the lock is then held
  /// @return the expiry of the lock's lease; 0 if the lock was not taken
  long attempt(ReadsAndWrites transaction, long leaseTicks) {
    AdvisoryLockStore.State state = AdvisoryLockStore.state(transaction, space, number);
    long now = transaction.readTimestamp();
    List<Holder> holders = others(state.holders());
    List<Holder> queue = others(state.queue());
    int place = placeIn(state);
    boolean queued = queue.size() < state.queue().size();
    holdersInTheWay = conflicting(holders);
    waitersInTheWay = skipsQueue ? List.of() : conflicting(queue.subList(0, place));
    if (holdersInTheWay.isEmpty() && waitersInTheWay.isEmpty()) {
      holders.add(new Holder(id, exclusive, now + leaseTicks));
      AdvisoryLockStore.write(transaction, space, number, holders);
      if (queued) {
        writeQueue(transaction, queue);
      }
      return now + leaseTicks;
    }
    if (waits && !(queued && isFresh(state.queue().get(place), now))) {
      queue.add(place, new Holder(id, exclusive, now + PLACE_TICKS));
      writeQueue(transaction, queue);
    }
    return 0;
  }

  /// Returns the number of waiters that are ahead of this request.
  private int placeIn(AdvisoryLockStore.State state) {
    int own = Lists.map(state.queue(), Holder::id).indexOf(id);
    if (own >= 0) {
      return own;
    }
    // A holder asks only to upgrade a shared lock, for which the exclusive waiters wait.
    boolean upgrades = Lists.any(state.holders(), holder -> holder.id() == id);
    int firstBlocked = upgrades ? Lists.map(state.queue(), Holder::exclusive).indexOf(true) : -1;
    return firstBlocked >= 0 ? firstBlocked : state.queue().size();
  }

  private boolean isFresh(Holder place, long now) {
    return place.exclusive() == exclusive && place.until() - now > PLACE_TICKS / 4 * 3;
  }

  private List<Holder> others(List<Holder> entries) {
    return new ArrayList<>(Lists.filter(entries, entry -> entry.id() != id));
  }

  private List<Holder> conflicting(List<Holder> entries) {
    return entries.stream().filter(entry -> exclusive || entry.exclusive()).toList();
  }

  /// Gives up the place in the queue.
  void leaveQueue(ReadsAndWrites transaction) {
    List<Holder> queue = AdvisoryLockStore.state(transaction, space, number).queue();
    List<Holder> rest = others(queue);
    if (rest.size() < queue.size()) {
      writeQueue(transaction, rest);
    }
  }

  private void writeQueue(StorageWrites transaction, List<Holder> queue) {
    AdvisoryLockStore.writeQueue(transaction, space, number, queue, PLACE_LIFE.multipliedBy(2));
  }

  /// Returns the process ids of the holders and waiters that blocked the last attempt.
  List<Integer> blockers() {
    return Stream.concat(holdersInTheWay.stream(), waitersInTheWay.stream())
        .map(Holder::processId)
        .distinct()
        .toList();
  }

  /// Returns whether only the order of the queue blocked the last attempt.
  boolean isBlockedOnlyByWaiters() {
    return holdersInTheWay.isEmpty();
  }

  /// Returns the time until the next attempt. A free lock stays unused until its first waiter
  /// polls, so that time is short near the front of a queue that moves.
  long nextPauseMillis() {
    List<Integer> blockers = blockers();
    backoffMillis =
        blockers.equals(blockersAtLastPause)
            ? Math.min(backoffMillis + 1 + backoffMillis / 4, PAUSE_MILLIS_MAX)
            : 1;
    blockersAtLastPause = blockers;
    return Math.clamp(
        PAUSE_MILLIS_PER_WAITER * waitersInTheWay.size(), backoffMillis, PAUSE_MILLIS_MAX);
  }
}
