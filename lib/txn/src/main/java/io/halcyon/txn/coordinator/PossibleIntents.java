package io.halcyon.txn.coordinator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where the writes of one attempt may have intents, which its end must resolve.
final class PossibleIntents {
  private final WriteBuffer writes;
  // Written keys that certainly have no intent of this attempt and will never get one.
  private final Set<Key> withoutIntent = new HashSet<>();
  // Whether the commit has begun to prepare.
  private boolean isPreparing;
  // For spilled writes: keys below this one may have intents.
  private @Nullable Key preparedBelow;
  // The shards that were sent intent batches; null if the attempt stores separate intents.
  private @Nullable BatchedShards batchedShards;

  PossibleIntents(WriteBuffer writes) {
    this.writes = writes;
  }

  /// Returns whether intents may have been written.
  boolean isPreparing() {
    return isPreparing;
  }

  void markPreparing() {
    isPreparing = true;
  }

  /// Makes all prepares of the attempt intent batches. None may have been sent yet.
  void useBatches(Routing routing) {
    batchedShards = new BatchedShards(routing);
  }

  /// Returns where the attempt may have intent batches; null if it does not use them.
  @Nullable BatchedShards batchedShards() {
    return batchedShards;
  }

  /// Records that these keys have no intents, and that no prepare for them is in flight.
  void markWithoutIntent(List<Write> refused) {
    refused.forEach(write -> withoutIntent.add(write.key()));
  }

  /// Records that writes that were to be sent with the commit request may get intents after all.
  void markMayHaveIntent(List<Write> prepared) {
    prepared.forEach(write -> withoutIntent.remove(write.key()));
  }

  /// Records that the spilled writes up to a key are being prepared.
  void markPreparedUpTo(Key last) {
    preparedBelow = last.next();
  }

  /// Returns whether a key is written, and its write was prepared or is being prepared.
  boolean isPrepareStarted(Key key) {
    return isPreparing
        && (!writes.hasSpilled() || (preparedBelow != null && key.compareTo(preparedBelow) < 0))
        && writes.contains(key);
  }

  /// Returns the keys that may have intents. Spilled writes have intent batches instead.
  List<Key> keys() {
    return isPreparing && !writes.hasSpilled()
        ? Lists.filter(writes.keys(), key -> !withoutIntent.contains(key))
        : List.of();
  }
}
