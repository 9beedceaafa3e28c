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
  private final CoordinatorContext context;
  private final Attempt attempt;
  private int pendingRequests;

  PrefetchTask(CoordinatorContext context) {
    this.context = context;
    this.attempt = context.attempt();
  }

  void start(CoordinatorStep step, TxnCommand.Prefetch prefetch) {
    if (!attempt.superseded()) {
      read(step, prefetch.reads());
      lock(step, prefetch);
    }
    finishIfDone(step);
  }

  private void read(CoordinatorStep step, List<Key> keys) {
    List<Key> wanted =
        Lists.filter(
            keys, key -> !attempt.writes().contains(key) && attempt.cachedRow(key) == null);
    for (List<Key> chunk : chunks(wanted)) {
      List<Span> spans = Lists.map(chunk, Span::point);
      send(
          step,
          chunk,
          new Request.Read(attempt.id(), attempt.readAt(), spans, 0, false, List.of()),
          response -> {
            if (response instanceof Response.Rows rows) {
              attempt.snapshot().moveTo(rows.readAt());
              attempt.rows().read(rows.rows(), rows.readAt());
            }
          });
      if (attempt.readAt() == 0) {
        return; // a single leader must assign the snapshot
      }
    }
  }

  private void lock(CoordinatorStep step, TxnCommand.Prefetch prefetch) {
    Map<LockMode, List<Key>> byMode = new EnumMap<>(LockMode.class);
    prefetch
        .locks()
        .forEach((key, mode) -> {
          if (needsLock(key, mode)) {
            attempt.speculative().onRequested(key, mode);
            byMode.computeIfAbsent(mode, _ -> new ArrayList<>()).add(key);
          }
        });
    if (byMode.isEmpty()) {
      return;
    }
    TxnRef txn = attempt.ensureAnchor(anchor(prefetch));
    long sequence = attempt.locks().nextSequence();
    long readAt = attempt.isolation() == Isolation.READ_COMMITTED ? 0 : attempt.readAt();
    byMode.forEach((mode, keys) -> {
      for (List<Key> chunk : chunks(keys)) {
        attempt.lockShards().add(context.routing().shardOf(chunk.getFirst()));
        send(
            step,
            chunk,
            new Request.Lock(txn, chunk, mode, Request.WaitPolicy.SKIP_LOCKED, readAt, sequence),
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
  private Key anchor(TxnCommand.Prefetch prefetch) {
    Key written = attempt.writes().first();
    if (written != null) {
      return written;
    }
    return prefetch.reads().isEmpty()
        ? prefetch.locks().keySet().iterator().next()
        : prefetch.reads().getFirst();
  }

  private List<List<Key>> chunks(List<Key> keys) {
    List<List<Key>> chunks = new ArrayList<>();
    for (List<Key> ofShard : RequestChunker.byShard(context.routing(), keys, key -> key)) {
      chunks.addAll(
          RequestChunker.split(ofShard, RequestChunker::size, context.config().pieceBytesMax()));
    }
    return chunks;
  }

  private void send(
      CoordinatorStep step, List<Key> keys, Request request, Consumer<Response> taker) {
    pendingRequests++;
    ShardId shard = context.routing().shardOf(keys.getFirst());
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> shard,
            request,
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                taker.accept(response);
                pendingRequests--;
                finishIfDone(next);
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                pendingRequests--;
                finishIfDone(next);
                return false;
              }
            });
  }

  private void finishIfDone(CoordinatorStep step) {
    if (pendingRequests == 0) {
      context.returnResult(step, new TxnResult.Done());
    }
  }
}
