package io.halcyon.sql.table.backfill;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionRetries;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Changes shadow storage in small transactions.
///
/// @param notAfter supplies the current upper limit for write timestamps
/// @param heartbeat called periodically; may throw
record ShadowWrites(
    Storage storage,
    List<Integer> storageIds,
    int keysPerTransaction,
    LongSupplier notAfter,
    Runnable heartbeat) {
  /// No other transaction writes these keys, so only a leader change forces a retry.
  private static final TransactionRetries RETRIES =
      new TransactionRetries(5, Failure.MustRestart.class::isInstance, _ -> {});

  /// Returns when an earlier builder's loads have ended.
  void awaitLoads() {
    for (int storageId : storageIds) {
      heartbeat.run();
      // A read waits for in-flight bulk loads, which a watch would not report.
      KeyRange all = KeyRange.of(StorageIdAllocator.prefix(storageId));
      var _ =
          storage.readSnapshot(look ->
              look.scan(new StorageReads.ScanRequest(all.start(), all.toBefore(), null, 1, false)));
    }
  }

  /// Gives the target of each key the value that the key had at a timestamp, or none.
  void copy(List<byte[]> keys, long at, UnaryOperator<byte[]> target) {
    inChunks(
        keys,
        part -> {
          List<byte @Nullable []> values = storage.readSnapshotAt(at, then -> then.get(part));
          runWithRetries(transaction -> {
            for (int i = 0; i < part.size(); i++) {
              transaction.putDerived(target.apply(part.get(i)), values.get(i));
            }
          });
        });
  }

  void inChunks(List<byte[]> keys, Consumer<List<byte[]>> task) {
    for (int from = 0; from < keys.size(); from += keysPerTransaction) {
      heartbeat.run();
      splittingIfTooLarge(
          keys.subList(from, Math.min(keys.size(), from + keysPerTransaction)), task);
    }
  }

  /// Splits the keys in half and retries if wide rows make a transaction too large.
  private static void splittingIfTooLarge(List<byte[]> keys, Consumer<List<byte[]>> task) {
    try {
      task.accept(keys);
    } catch (HalcyonException e) {
      boolean tooLarge =
          e.failure() instanceof Failure.TxnTooLarge || e.failure() instanceof Failure.Overloaded;
      if (!tooLarge || keys.size() == 1) {
        throw e;
      }
      splittingIfTooLarge(keys.subList(0, keys.size() / 2), task);
      splittingIfTooLarge(keys.subList(keys.size() / 2, keys.size()), task);
    }
  }

  void runWithRetries(Consumer<StorageTransaction> work) {
    var _ =
        RETRIES.run(_ -> {
          StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
          try {
            transaction.markBulk();
            work.accept(transaction);
            return transaction.commit(notAfter.getAsLong());
          } finally {
            transaction.rollback();
          }
        });
  }
}
