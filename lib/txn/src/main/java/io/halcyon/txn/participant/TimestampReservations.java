package io.halcyon.txn.participant;

import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps a commit timestamp valid at the anchor while the coordinator refreshes its reads up to it
/// (docs/internals/two-phase-commit.md#reserved-timestamps). Otherwise the closed timestamp and
/// readers would pass it again during every round trip.
///
/// While an attempt has reserved the timestamp c:
///
/// - Other transactions' reads of its keys above c wait, and so do pushes of it above c. Waits thus
///   lead from higher to lower timestamps, and form no cycle.
/// - The shard closes no timestamp at or above c, if the attempt writes here.
/// - The reads of its keys are recorded exactly, so a collision in the timestamp cache cannot push
///   it. For that, this class wraps the cache.
///
/// A reservation promises nothing: the commit computes its timestamp like any other (T1). It may
/// therefore expire, and ends with the term.
final class TimestampReservations implements ReadCache {
  /// An attempt's reservation lasts twice as long as its previous one, at most this many times.
  private static final int DOUBLINGS_MAX = 6;

  private record Reservation(TxnId txn, long at, List<Key> keys, long untilMillis) {}

  private static final class ReservedKey {
    private final Reservation reservation;
    // At or above every read of the key by other transactions.
    private long readAt;

    ReservedKey(Reservation reservation, long readAt) {
      this.reservation = reservation;
      this.readAt = readAt;
    }

    boolean isReservedBy(@Nullable Owner owner) {
      return reservation.txn.owner().equals(owner);
    }
  }

  private final ReadCache cache;
  private final long firstMillis;
  private final Map<TxnId, Reservation> byTxn = new HashMap<>();
  // How often each undecided attempt has reserved a timestamp.
  private final Map<TxnId, Integer> counts = new HashMap<>();
  private final NavigableMap<Key, ReservedKey> byKey = new TreeMap<>();
  // The reserved timestamps of the transactions that write here.
  private final Map<Owner, Long> writers = new HashMap<>();
  // The greatest timestamp that would have been closed without reservations.
  private long deferredClose;

  /// @param firstMillis how long an attempt's first reservation lasts
  TimestampReservations(ReadCache cache, long firstMillis) {
    this.cache = cache;
    this.firstMillis = firstMillis;
  }

  /// Reserves a timestamp for an attempt that holds the locks of its writes, and returns it.
  ///
  /// @param least the lowest timestamp at which the attempt could commit now. An earlier
  ///   reservation at or above it stays, because the coordinator may be refreshing up to there
  /// @param wanted the timestamp to reserve otherwise; at least `least`
  long reserve(TxnId txn, List<Write> writes, long least, long wanted, long nowMillis) {
    Reservation earlier = byTxn.get(txn);
    if (earlier != null) {
      if (earlier.at >= least) {
        return earlier.at;
      }
      remove(earlier);
    }
    List<Key> keys = new ArrayList<>();
    keys.add(TxnRecords.recordKey(txn));
    for (Write write : writes) {
      keys.add(write.key());
      if (!write.keepsKey()) {
        keys.add(Reader.pin(write.key()));
      }
    }
    int doublings = Math.min(counts.merge(txn, 1, Integer::sum) - 1, DOUBLINGS_MAX);
    var reservation = new Reservation(txn, wanted, keys, nowMillis + (firstMillis << doublings));
    byTxn.put(txn, reservation);
    for (Key key : keys) {
      byKey.put(key, new ReservedKey(reservation, cache.latest(key, txn.owner(), least - 1)));
    }
    if (!writes.isEmpty()) {
      writers.put(txn.owner(), wanted);
    }
    return wanted;
  }

  /// Ends the reservation of an attempt that is being decided or has ended.
  void release(TxnId txn) {
    if (!counts.isEmpty() && counts.remove(txn) != null) {
      Reservation reservation = byTxn.get(txn);
      if (reservation != null) {
        remove(reservation);
      }
    }
  }

  /// Ends the reservations whose time is up, and those of silent coordinators.
  void expire(long nowMillis, Predicate<TxnId> isSilent) {
    for (TxnId txn : List.copyOf(counts.keySet())) {
      Reservation reservation = byTxn.get(txn);
      if (isSilent.test(txn)) {
        release(txn);
      } else if (reservation != null && nowMillis >= reservation.untilMillis) {
        remove(reservation);
      }
    }
  }

  private void remove(Reservation reservation) {
    byTxn.remove(reservation.txn);
    writers.remove(reservation.txn.owner(), reservation.at);
    for (Key key : reservation.keys) {
      // A transaction that has taken over the key's lock may have reserved it since.
      byKey.computeIfPresent(
          key, (_, held) -> held.reservation.txn.equals(reservation.txn) ? null : held);
    }
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  /// Returns the wait of a read that would pass another transaction's reserved timestamp. The
  /// caller must not record the read before the wait is over.
  WaitReason admit(Span span, long readAt, @Nullable Owner reader) {
    for (ReservedKey held : within(span)) {
      if (readAt > held.reservation.at && !held.isReservedBy(reader)) {
        return new WaitReason.ForOutcome(held.reservation.txn.request());
      }
    }
    return ParticipantStep.SETTLED;
  }

  /// Returns how much of `wanted` may be closed. Writers without a reservation go above all of it
  /// from now on, so that overlapping reservations cannot hold the closed timestamp back forever.
  long limitClosing(long wanted) {
    long closable = wanted;
    for (long reserved : writers.values()) {
      closable = Math.min(closable, reserved - 1);
    }
    if (closable < wanted) {
      deferredClose = Math.max(deferredClose, wanted);
    }
    return closable;
  }

  /// Returns the timestamp that a transaction must write above, as if it were closed.
  long closedFor(Owner writer) {
    return !writers.isEmpty() && writers.containsKey(writer) ? 0 : deferredClose;
  }

  @Override
  public void recordRead(Key key, long readAt, @Nullable Owner reader) {
    cache.recordRead(key, readAt, reader);
    ReservedKey held = byKey.get(key);
    if (held != null) {
      recordRead(held, readAt, reader);
    }
  }

  @Override
  public void recordRead(Span span, long readAt, @Nullable Owner reader) {
    cache.recordRead(span, readAt, reader);
    for (ReservedKey held : within(span)) {
      recordRead(held, readAt, reader);
    }
  }

  private static void recordRead(ReservedKey held, long readAt, @Nullable Owner reader) {
    if (!held.isReservedBy(reader)) {
      held.readAt = Math.max(held.readAt, readAt);
    }
  }

  @Override
  public long latest(Key key, Owner writer, long atLeast) {
    ReservedKey held = byKey.get(key);
    return held != null && held.isReservedBy(writer)
        ? Math.max(atLeast, held.readAt)
        : cache.latest(key, writer, atLeast);
  }

  private Collection<ReservedKey> within(Span span) {
    Key end = span.end();
    if (byKey.isEmpty() || (end != null && end.compareTo(span.start()) <= 0)) {
      return List.of();
    }
    return (end == null ? byKey.tailMap(span.start()) : byKey.subMap(span.start(), end)).values();
  }
}
