package io.halcyon.node.watch;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.rpc.CallGuard;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One watch on some ranges of one shard. It sends every change with a timestamp in (after,
/// resolved], in order and exactly once.
///
/// Live changes are queued as they are applied. Older changes are read from the store's MVCC
/// history: at the start, and after a slow receiver has made the queue overflow. A change is sent
/// once the shard's resolved timestamp has passed it. Nothing below it can then appear any more,
/// and the floor allows exposing it (C2).
///
/// The changes of one timestamp may exceed one message. They are then sent in key order, and only
/// the last message reports the timestamp as resolved.
///
/// The send loop runs on one thread at a time. The apply thread only queues changes.
public final class ShardWatch {
  private final Replica replica;
  private final FloorKeeper floor;
  private final WatchedKeys watched;
  private final List<Span> spans;
  private final WatchSink sink;
  private final Executor background;
  private final CallGuard guard = CallGuard.current();
  private final AtomicInteger wakeups = new AtomicInteger();
  private final LiveChanges live = new LiveChanges();
  private final WatchPageReservation reservation;
  // The greatest timestamp of the entry that is being applied; owned by the apply thread.
  private long lastApplied;
  // The page being sent, and the number of its changes sent so far. Owned by the send loop.
  private @Nullable ChangePage page;
  private int sentChanges;
  private @Nullable LargeCommit large;
  // Everything at or below this timestamp was sent. Owned by the send loop.
  private long sent;
  // The term in which the watch began; written before `begun`.
  private long term;
  // Whether `sent` has yet to be lowered below the transactions in progress.
  private volatile boolean fromNow;
  private volatile boolean begun;
  private volatile boolean ended;

  ShardWatch(
      Replica replica,
      FloorKeeper floor,
      WatchedKeys watched,
      WatchSink sink,
      WatchPageReservation reservation,
      Executor background) {
    this.reservation = reservation;
    this.replica = replica;
    this.floor = floor;
    this.watched = watched;
    this.spans = watched.spans();
    this.sink = sink;
    this.background = background;
  }

  /// Starts the watch, which must already be registered for live changes.
  void begin(long afterTimestamp) {
    try {
      term = replica.servingTerm();
      long resolved = replica.resolvedTimestamp(spans);
      if (resolved < 0) {
        fail(new Failure.NotLeader(replica.shard(), replica.leaderHint()));
        return;
      }
      // A change applied before this point is in the store; one applied later is queued too.
      long stored = replica.store().maxTimestamp();
      live.beginAbove(stored);
      fromNow = afterTimestamp == 0;
      sent = fromNow ? Math.max(resolved, stored) : afterTimestamp;
      begun = true;
      scheduleSend();
    } catch (HalcyonException e) {
      fail(e.failure());
    }
  }

  void end() {
    ended = true;
    live.close();
    reservation.close();
  }

  WatchedKeys.Watcher watcher() {
    return watched.watcher();
  }

  Purpose purpose() {
    return watched.purpose();
  }

  boolean wants(byte[] key) {
    return watched.contain(key) && replica.owns(key);
  }

  void applied(LiveChange change) {
    live.add(change);
    lastApplied = Math.max(lastApplied, change.change.timestamp());
  }

  /// Records that keys from `first` to `last` were bulk loaded. They are read from the store.
  void loaded(byte[] first, byte[] last, long timestamp) {
    if (watched.overlap(first, last)) {
      live.forgetUpTo(timestamp);
      lastApplied = Math.max(lastApplied, timestamp);
    }
  }

  /// Called after all changes of an entry were passed to {@link #applied}.
  void entryApplied() {
    if (lastApplied > 0) {
      floor.whenPassed(lastApplied, this::scheduleSend);
      lastApplied = 0;
    }
  }

  /// Like {@link #scheduleSend}, but only if a change is unsent or the start timestamp is
  /// undecided.
  void scheduleSendIfPending() {
    if (fromNow || live.bytes() > 0) {
      scheduleSend();
    }
  }

  /// Schedules the send loop on a background thread.
  void scheduleSend() {
    if (begun && !ended && wakeups.getAndIncrement() == 0) {
      background.execute(guard.bind(this::run));
    }
  }

  private void run() {
    int seen;
    do {
      seen = wakeups.get();
      try {
        advance();
        if (page == null) {
          reservation.onIdle();
        } else {
          reservation.onStalled(this::evict);
        }
      } catch (HalcyonException e) {
        fail(e.failure());
      }
    } while (!wakeups.compareAndSet(seen, 0));
  }

  private void advance() {
    long resolved = replica.resolvedTimestamp(spans);
    // In another term, the queue may lack changes that arrived in a checkpoint meanwhile.
    if (resolved < 0 || replica.servingTerm() != term) {
      fail(new Failure.NotLeader(replica.shard(), replica.leaderHint()));
      return;
    }
    if (resolved == 0) {
      return;
    }
    if (fromNow) {
      // Future writes are above all stored versions, except those of transactions in progress.
      sent = Math.min(sent, Math.max(resolved, replica.completeUpTo(spans)));
      fromNow = false;
    }
    while (!ended && sink.ready() && (page != null || sent < resolved)) {
      if (page == null) {
        if (!reservation.reserve(nextPageBytes(), this::scheduleSend)) {
          return;
        }
        page = read(resolved);
        reservation.adjustTo(page);
      }
      ChangePage current = page;
      if (current == null) {
        continue;
      }
      WatchResponse message = message(current);
      // Checked after all reads: if the ownership is unchanged now, it was at the resolved
      // timestamp too.
      Failure moved = replica.checkRange(watched.epoch());
      if (moved != null) {
        fail(moved);
        return;
      }
      sink.send(message);
      reservation.onSent();
      sent = message.getResolvedTimestamp();
      if (sentChanges == current.changes().size()) {
        page = null;
        sentChanges = 0;
      }
    }
  }

  private long nextPageBytes() {
    return sent >= live.from()
        ? Math.min(live.bytes(), LiveChanges.PAGE_BYTES)
        : WatchedKeys.PAGE_BYTES;
  }

  private void evict() {
    fail(
        new Failure.Unavailable(
            "the watch was canceled to free memory because its client stopped reading"));
  }

  /// Returns the next changes; null if the live changes were discarded meanwhile.
  private @Nullable ChangePage read(long resolved) {
    long from = live.from();
    if (sent >= from) {
      return live.take(from, sent, resolved);
    }
    ChangePage stored =
        large != null && large.hasNext()
            ? large.next(replica.store())
            : watched.stored(replica.store(), sent, Math.min(from, resolved));
    if (stored.nextTooLarge()) {
      large = new LargeCommit(watched, stored.completeThrough() + 1);
    }
    // Another shard sends the changes of tokens that have moved away or are still moving here.
    List<Change> own = stored.changes().stream().filter(c -> replica.owns(c.key())).toList();
    return new ChangePage(own, stored.completeThrough());
  }

  /// Returns the next message of a page: all its remaining changes, or as many as fit.
  private WatchResponse message(ChangePage current) {
    List<Change> changes = current.changes();
    WatchResponse.Builder message = WatchResponse.newBuilder();
    int bytes = 0;
    while (sentChanges < changes.size() && bytes < watched.messageBytes()) {
      WatchEvent event = event(changes.get(sentChanges++));
      if (event != null) {
        message.addEvents(event);
        bytes += event.getSerializedSize();
      }
    }
    long through = current.completeThrough();
    if (sentChanges < changes.size()) {
      long last = changes.get(sentChanges - 1).timestamp();
      through = changes.get(sentChanges).timestamp() == last ? last - 1 : last;
    }
    return message.setResolvedTimestamp(through).build();
  }

  /// Converts a change to an event. Returns null for the deletion of an absent key, if the watch
  /// includes replaced values.
  private @Nullable WatchEvent event(Change change) {
    WatchEvent.Builder event =
        WatchEvent.newBuilder()
            .setKind(change.deleted() ? WatchEvent.Kind.DELETE : WatchEvent.Kind.PUT)
            .setKey(ByteString.copyFrom(change.key()))
            .setValue(ByteString.copyFrom(change.value()))
            .setTimestamp(change.timestamp());
    if (watched.replaced()) {
      Version replaced = replica.store().replaced(change.key(), change.timestamp());
      if (replaced != null) {
        event.setReplaced(ByteString.copyFrom(replaced.value()));
      } else if (change.deleted()) {
        return null;
      }
    }
    return event.build();
  }

  private void fail(Failure failure) {
    if (!ended) {
      end();
      sink.fail(failure);
    }
  }
}
