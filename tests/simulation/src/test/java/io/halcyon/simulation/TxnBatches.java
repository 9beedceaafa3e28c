package io.halcyon.simulation;

import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The intent batches in a replica's state. After a split they include keys of the other half.
final class TxnBatches {
  private final List<IntentBatch> batches = new ArrayList<>();

  void put(IntentBatch batch) {
    remove(batch.header());
    batches.add(batch);
  }

  void remove(BatchHeader header) {
    batches.removeIf(batch -> isSame(batch, header));
  }

  /// Removes the batches that have one of the keys, for a mutation.
  void removeHolding(Collection<Key> keys) {
    batches.removeIf(
        batch -> batch.writes().stream().anyMatch(write -> keys.contains(write.key())));
  }

  List<IntentBatch> all() {
    return List.copyOf(batches);
  }

  Stream<Intent> intents() {
    return intents(_ -> true);
  }

  /// Returns the intents of a batch; none if it is not stored.
  Stream<Intent> intents(BatchHeader header) {
    return intents(batch -> isSame(batch, header));
  }

  private Stream<Intent> intents(Predicate<IntentBatch> which) {
    return batches.stream().filter(which).flatMap(batch -> batch.intents().stream());
  }

  @Nullable Intent intent(Key key) {
    return batches.isEmpty()
        ? null
        : intents().filter(intent -> intent.key().equals(key)).findFirst().orElse(null);
  }

  /// Answers from the batches' spans alone, for a mutation.
  @Nullable Intent intentBySpan(Key key) {
    return batches.stream()
        .map(IntentBatch::header)
        .filter(header -> header.span().contains(key))
        .map(header -> new Intent(key, header.txn(), header.preparedAt(), null, header.first()))
        .findFirst()
        .orElse(null);
  }

  private static boolean isSame(IntentBatch batch, BatchHeader header) {
    TxnId txn = batch.txn().id();
    return txn.equals(header.txn().id()) && batch.writes().getFirst().key().equals(header.first());
  }

  @Override
  public String toString() {
    return batches.toString();
  }
}
