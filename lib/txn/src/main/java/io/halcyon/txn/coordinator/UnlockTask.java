package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Releases or downgrades some locks while the transaction stays open.
final class UnlockTask {
  private record Group(ShardId shard, @Nullable LockMode keep) {}

  private final CoordinatorContext context;
  private final PendingRequests.Scope scope;
  private final Consumer<CoordinatorStep> then;
  private int pendingRequests;

  /// @param then runs when every shard has responded
  UnlockTask(
      CoordinatorContext context, PendingRequests.Scope scope, Consumer<CoordinatorStep> then) {
    this.context = context;
    this.scope = scope;
    this.then = then;
  }

  /// @param kept each key with the mode to keep; null for none
  void start(CoordinatorStep step, Map<Key, @Nullable LockMode> kept) {
    TxnRef txn = context.attempt().ref();
    if (txn == null || kept.isEmpty()) {
      then.accept(step);
      return;
    }
    // A lock that is moving to another shard right now is missed, and is held for longer.
    Map<Group, List<Key>> groups = new LinkedHashMap<>();
    kept.forEach((key, keep) ->
        groups
            .computeIfAbsent(
                new Group(context.routing().shardOf(key), keep), _ -> new ArrayList<>())
            .add(key));
    long sequence = context.attempt().locks().nextSequence();
    groups.forEach((group, keys) -> {
      for (List<Key> chunk :
          RequestChunker.split(
              keys,
              RequestChunker::size,
              context.config().pieceBytesMax(),
              context.config().pieceKeysMax())) {
        pendingRequests++;
        Request unlock = new Request.Unlock(txn, chunk, group.keep, sequence);
        context.requests().send(step, scope, group::shard, unlock, (next, _) -> onResponse(next));
      }
    });
  }

  private void onResponse(CoordinatorStep step) {
    pendingRequests--;
    if (pendingRequests == 0) {
      then.accept(step);
    }
  }
}
