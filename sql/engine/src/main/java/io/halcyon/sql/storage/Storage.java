package io.halcyon.sql.storage;

import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.sql.catalog.ClusterVersionSource;
import io.halcyon.sql.encoding.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The transactional key-value store as the SQL engine sees it. Thread-safe.
public interface Storage extends ClusterVersionSource {
  /// Begins a transaction; nothing is sent yet.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction begin(TransactionMode mode);

  /// Like {@link #begin}, for a client's statements, whose large reads are subject to admission
  /// control.
  default StorageTransaction beginForClient(TransactionMode mode) {
    return begin(mode);
  }

  /// Begins a transaction for a client's autocommit query, which reads current data and neither
  /// writes nor locks.
  default StorageSnapshot beginQuery() {
    return beginForClient(TransactionMode.READ_ONLY_SNAPSHOT);
  }

  /// Begins a client's read-only transaction at a snapshot that nearby replicas can probably serve.
  /// Its `readTimestamp` is known immediately.
  ///
  /// @param oneQuery whether it need not be a {@link StorageTransaction}
  /// @return null if only current data can be read
  default @Nullable StorageSnapshot beginStale(long maxStalenessMillis, boolean oneQuery) {
    return null;
  }

  /// Begins a transaction that reads the data as of a past timestamp, as [bulk
  /// work][LoadAccounting#markBulk].
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction beginAt(long timestamp);

  /// Begins a transaction that only holds locks on behalf of another one, and so is exempt from the
  /// idle timeout.
  ///
  /// @param lockTimeout the time after which a call that waits for a lock fails
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction beginLockHolder(Duration lockTimeout);

  /// Returns a timestamp at or above that of every commit that this process has acknowledged. It
  /// costs no request.
  default long latestTimestamp() {
    return 0;
  }

  ClusterPlacement placement();

  /// Starts watching for keys with the given prefixes that are written or deleted after a
  /// timestamp.
  KeyWatch watch(List<byte[]> prefixes, long after);

  /// Returns true only if no key in some ranges is written or deleted after one timestamp and up to
  /// another, now or later. Unlike a watch, it waits for no closed timestamp.
  ///
  /// @param after a timestamp whose history an open snapshot protects
  /// @param upTo a timestamp at which a shard has read
  boolean isUnchanged(List<KeyRange> ranges, long after, long upTo);

  /// Returns whether keys with a prefix and without a distribution part may exist. It costs one
  /// request and no transaction, so it suits polling.
  boolean mayHave(byte[] prefix);

  /// Returns the approximate current size in bytes of the keys with the given prefixes and their
  /// values, excluding replicas and old versions.
  long bytesOf(List<byte[]> prefixes);

  /// Estimates for each prefix the uncompressed size of the keys that exist and their values.
  /// Unlike {@link #bytesOf}, it never counts deleted keys.
  ///
  /// @param blocks about how many blocks each shard reads; smaller data is measured exactly
  long[] liveBytesOf(List<byte[]> prefixes, int blocks);

  /// Starts a bulk load of keys that no reader knows of.
  default KeyLoad load() {
    return load(() -> Long.MAX_VALUE);
  }

  /// Starts a bulk load with an upper bound for its write timestamps.
  ///
  /// @param notAfter polled repeatedly; a write above this timestamp is not applied, and the load
  ///   fails with `DeadlineExceeded`
  KeyLoad load(LongSupplier notAfter);

  /// Removes all keys from `start`, which is their common prefix, up to but excluding `end`.
  /// Idempotent.
  ///
  /// @param readUntil the last timestamp at which a catalog referenced the keys; 0 if none ever did
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` as long as reads at that
  ///   timestamp are still possible
  void drop(byte[] start, byte[] end, long readUntil);

  /// Has the leader of a sequence's shard allocate values, outside any transaction. A transaction
  /// that locks the key sees the exact state; one that only reads it may see a later state.
  ///
  /// @param count the number of values; 0 only reads the state
  /// @return the previous state; null if leaders do not serve sequences, and nothing was done
  default @Nullable SequenceState advanceSequence(byte[] key, SequenceSpec spec, long count) {
    return null;
  }

  /// Runs `work` in a new transaction, commits it, and returns the result.
  default <R> R transact(Function<StorageTransaction, R> work) {
    StorageTransaction transaction = begin(TransactionMode.DEFAULT);
    try {
      R result = work.apply(transaction);
      transaction.commit();
      return result;
    } finally {
      transaction.rollback();
    }
  }

  /// Runs `work` in a new transaction, and commits it.
  default void update(Consumer<StorageTransaction> work) {
    var _ =
        transact(transaction -> {
          work.accept(transaction);
          return true;
        });
  }

  /// Runs `work` in a new read-only snapshot, and returns the result.
  default <R extends @Nullable Object> R readSnapshot(Function<StorageTransaction, R> work) {
    StorageTransaction transaction = begin(TransactionMode.READ_ONLY_SNAPSHOT);
    try {
      return work.apply(transaction);
    } finally {
      transaction.rollback();
    }
  }

  /// Runs `work` in a snapshot at a past timestamp, and returns the result.
  default <R> R readSnapshotAt(long timestamp, Function<StorageTransaction, R> work) {
    StorageTransaction transaction = beginAt(timestamp);
    try {
      return work.apply(transaction);
    } finally {
      transaction.rollback();
    }
  }

  /// Returns the table uses of the calling thread's session, if they can be queried; otherwise a
  /// throwaway instance.
  default TableUses tableUses() {
    return new TableUses();
  }

  /// Returns a timer for a table or advisory lock wait of the calling thread's statement.
  default WaitTimer waitTimer() {
    return WaitTimer.NONE;
  }
}
