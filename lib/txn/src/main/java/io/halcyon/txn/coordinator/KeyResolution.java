package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/// Resolves intents by naming their keys, in the background. It serves attempts without intent
/// batches, and the intents of other transactions that a request has met.
final class KeyResolution {
  private final CoordinatorContext context;
  private final TxnRef txn;
  private final TxnOutcome outcome;
  private final boolean ended;
  private final CoordinatorContext.CleanupCallback done;
  private int pendingChunks;

  /// @param ended whether the transaction has ended, so that its locks are released too
  KeyResolution(
      CoordinatorContext context,
      TxnRef txn,
      TxnOutcome outcome,
      boolean ended,
      CoordinatorContext.CleanupCallback done) {
    this.context = context;
    this.txn = txn;
    this.outcome = outcome;
    this.ended = ended;
    this.done = done;
  }

  /// A key may be listed twice, for example if a read met its intent in two spans.
  void start(CoordinatorStep step, List<Key> keys) {
    sendAll(step, List.copyOf(new LinkedHashSet<>(keys)));
    proceed(step);
  }

  private void proceed(CoordinatorStep step) {
    if (pendingChunks == 0) {
      done.onComplete(step);
    }
  }

  private void sendAll(CoordinatorStep step, List<Key> keys) {
    List<List<Key>> chunks = new ArrayList<>();
    for (List<Key> ofShard : RequestChunker.byShard(context.routing(), keys, key -> key)) {
      chunks.addAll(
          RequestChunker.split(
              ofShard, RequestChunker::size, context.chunkBytesMax(), context.chunkKeysMax()));
    }
    chunks.forEach(chunk -> send(step, chunk));
  }

  private void send(CoordinatorStep step, List<Key> chunk) {
    pendingChunks++;
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.BACKGROUND,
            () -> context.routing().shardOf(chunk.getFirst()),
            new Request.Resolve(txn, chunk, outcome, ended),
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                pendingChunks--;
                proceed(next);
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                Collection<List<Key>> parts =
                    RequestChunker.byShard(context.routing(), chunk, key -> key);
                if (parts.size() == 1) {
                  return true;
                }
                // The keys are now on several shards.
                pendingChunks--;
                parts.forEach(part -> send(next, part));
                return false;
              }
            });
  }
}
