package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Reads and locks keys on all their shards in one round trip. It neither waits for locks nor
/// retries. A command that needs a missed key requests it again.
final class PrefetchTask {
  private final Desk desk;
  private final Attempt attempt;
  private int open;

  PrefetchTask(Desk desk) {
    this.desk = desk;
    this.attempt = desk.attempt();
  }

  void start(Turn turn, Statement.Prefetch prefetch) {
    if (desk.routing().keepsRows() && !attempt.superseded()) {
      read(turn, prefetch.reads());
      lock(turn, prefetch);
    }
    finishIfDone(turn);
  }

  private void read(Turn turn, List<Key> keys) {
    List<Key> wanted =
        Lists.filter(keys, key -> !attempt.writes().contains(key) && attempt.held(key) == null);
    for (List<Key> piece : pieces(wanted)) {
      List<Span> spans = Lists.map(piece, Span::point);
      send(
          turn,
          piece,
          new Request.Read(attempt.id(), attempt.readAt(), spans, 0, false, List.of()),
          response -> {
            if (response instanceof Response.Rows rows) {
              attempt.readAt(rows.readAt());
              attempt.rows().read(rows.rows(), rows.readAt());
            }
          });
      if (attempt.readAt() == 0) {
        return; // a single leader must assign the snapshot
      }
    }
  }

  private void lock(Turn turn, Statement.Prefetch prefetch) {
    Map<LockMode, List<Key>> byMode = new EnumMap<>(LockMode.class);
    prefetch
        .locks()
        .forEach((key, mode) -> {
          if (needsLock(key, mode)) {
            attempt.speculative().asking(key, mode);
            byMode.computeIfAbsent(mode, _ -> new ArrayList<>()).add(key);
          }
        });
    if (byMode.isEmpty()) {
      return;
    }
    TxnRef txn = attempt.anchoredAt(anchor(prefetch));
    long sequence = attempt.locks().nextSequence();
    long readAt = attempt.isolation() == Isolation.READ_COMMITTED ? 0 : attempt.readAt();
    byMode.forEach((mode, keys) -> {
      for (List<Key> piece : pieces(keys)) {
        attempt.lockShards().add(desk.routing().shardOf(piece.getFirst()));
        send(
            turn,
            piece,
            new Request.Lock(txn, piece, mode, Request.WaitPolicy.SKIP_LOCKED, readAt, sequence),
            response -> {
              if (response instanceof Response.Locked locked) {
                attempt.speculative().granted(locked, mode);
              }
            });
      }
    });
  }

  private boolean needsLock(Key key, LockMode mode) {
    LockMode held = attempt.locks().mode(key);
    return (held == null || !held.covers(mode))
        && !attempt.speculative().contains(key)
        && !(mode == LockMode.KEY_SHARED && attempt.writes().contains(key));
  }

  /// Returns a key that is likely to be written.
  private Key anchor(Statement.Prefetch prefetch) {
    Key written = attempt.writes().first();
    if (written != null) {
      return written;
    }
    return prefetch.reads().isEmpty()
        ? prefetch.locks().keySet().iterator().next()
        : prefetch.reads().getFirst();
  }

  private List<List<Key>> pieces(List<Key> keys) {
    List<List<Key>> pieces = new ArrayList<>();
    for (List<Key> ofShard : Pieces.byShard(desk.routing(), keys, key -> key)) {
      pieces.addAll(Pieces.of(ofShard, Pieces::size, desk.config().pieceBytesMax()));
    }
    return pieces;
  }

  private void send(Turn turn, List<Key> keys, Request request, Consumer<Response> taker) {
    open++;
    ShardId shard = desk.routing().shardOf(keys.getFirst());
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> shard,
            request,
            new Calls.Reaction() {
              @Override
              public void answered(Turn next, Response response) {
                taker.accept(response);
                open--;
                finishIfDone(next);
              }

              @Override
              public boolean again(Turn next) {
                open--;
                finishIfDone(next);
                return false;
              }
            });
  }

  private void finishIfDone(Turn turn) {
    if (open == 0) {
      desk.tell(turn, new Answer.Done());
    }
  }
}
