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

  private final Desk desk;
  private final Calls.Scope scope;
  private final Consumer<Turn> then;
  private int open;

  /// @param then runs when every shard has responded
  UnlockTask(Desk desk, Calls.Scope scope, Consumer<Turn> then) {
    this.desk = desk;
    this.scope = scope;
    this.then = then;
  }

  /// @param kept each key with the mode to keep; null for none
  void start(Turn turn, Map<Key, @Nullable LockMode> kept) {
    TxnRef txn = desk.attempt().ref();
    if (txn == null || kept.isEmpty()) {
      then.accept(turn);
      return;
    }
    // A lock that is moving to another shard right now is missed, and is held for longer.
    Map<Group, List<Key>> groups = new LinkedHashMap<>();
    kept.forEach((key, keep) ->
        groups
            .computeIfAbsent(new Group(desk.routing().shardOf(key), keep), _ -> new ArrayList<>())
            .add(key));
    long sequence = desk.attempt().locks().nextSequence();
    groups.forEach((group, keys) -> {
      for (List<Key> piece :
          Pieces.of(
              keys, Pieces::size, desk.config().pieceBytesMax(), desk.config().pieceKeysMax())) {
        open++;
        Request unlock = new Request.Unlock(txn, piece, group.keep, sequence);
        desk.calls().send(turn, scope, group::shard, unlock, (next, _) -> answered(next));
      }
    });
  }

  private void answered(Turn turn) {
    open--;
    if (open == 0) {
      then.accept(turn);
    }
  }
}
