package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.List;

/// Sends the requests of {@link TxnCommand.LockRemoved}. Stateless.
final class RemovalLocks {
  /// A retry could arrive after the transaction has released its locks.
  private static final PendingRequests.ResponseHandler SENT_ONCE =
      new PendingRequests.ResponseHandler() {
        @Override
        public void answered(CoordinatorStep step, Response response) {}

        @Override
        public boolean retryAfterFailure(CoordinatorStep step) {
          return false;
        }
      };

  private RemovalLocks() {}

  static void send(CoordinatorStep step, CoordinatorContext context, List<Key> removed) {
    Attempt attempt = context.attempt();
    TxnRef txn = attempt.ref();
    if (txn == null || attempt.superseded()) {
      return;
    }
    List<Key> keys = Lists.filter(removed, key -> !attempt.lockedForRemoval().contains(key));
    if (keys.isEmpty()) {
      return;
    }
    attempt.locks().onRequested(keys, LockMode.EXCLUSIVE);
    long sequence = attempt.locks().nextSequence();
    for (List<Key> ofShard : RequestChunker.byShard(context.routing(), keys, key -> key)) {
      ShardId shard = context.routing().shardOf(ofShard.getFirst());
      attempt.lockShards().add(shard);
      for (List<Key> chunk :
          RequestChunker.split(ofShard, RequestChunker::size, context.config().pieceBytesMax())) {
        Request lock =
            new Request.Lock(
                txn, chunk, LockMode.EXCLUSIVE, Request.WaitPolicy.SKIP_LOCKED, 0, sequence);
        context
            .requests()
            .send(step, PendingRequests.Scope.BACKGROUND, () -> shard, lock, SENT_ONCE);
      }
    }
  }
}
