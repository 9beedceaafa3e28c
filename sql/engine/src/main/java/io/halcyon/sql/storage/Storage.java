package io.halcyon.sql.storage;

import io.halcyon.core.sequence.Progression;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.sql.catalog.ClusterLevel;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Where transactions over keys come from. Thread-safe.
public interface Storage extends ClusterLevel {
  /// Begins a transaction; nothing is sent yet.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction begin(TransactionMode mode);

  /// The same for a client's statements: their large reads take turns with those of others.
  default StorageTransaction beginForClient(TransactionMode mode) {
    return begin(mode);
  }

  /// Begins one for a client's autocommit query, which reads the present and neither writes nor
  /// locks. It may be a {@link ReadOnlySnapshot}.
  default StorageTransaction beginQuery() {
    return beginForClient(TransactionMode.LOOK);
  }

  /// Begins a client's read-only transaction at a snapshot that near replicas can probably serve.
  /// Its `readTimestamp` is known at once.
  ///
  /// @param oneQuery whether it may be a {@link ReadOnlySnapshot}
  /// @return null if only the present can be read
  default @Nullable StorageTransaction beginStale(long maxStalenessMillis, boolean oneQuery) {
    return null;
  }

  /// Begins a transaction that reads what there was at a timestamp of the past.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction beginAt(long timestamp);

  /// Begins a transaction that only keeps locks on behalf of another one, so that it is not ended
  /// for being idle.
  ///
  /// @param lockTimeout after which a call that waits for a lock is refused
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction keeper(Duration lockTimeout);

  ClusterPlacement placement();

  /// Begins to find out which keys of some prefixes are written or removed after a timestamp.
  KeyWatch watch(List<byte[]> prefixes, long after);

  /// Returns whether there may be keys of a prefix that have no distribution part. This is no
  /// transaction, so asking again and again keeps no shard from serving single keys its fastest
  /// way.
  boolean mayHave(byte[] prefix);

  /// Returns about how many bytes the keys of some prefixes take as they are now, with their
  /// values, without replicas and old versions.
  long bytesOf(List<byte[]> prefixes);

  /// Writes keys that nobody else knows of.
  default KeyLoad load() {
    return load(() -> Long.MAX_VALUE);
  }

  /// Writes keys that nobody else knows of, for a limited time.
  ///
  /// @param notAfter asked again and again: what would be written above this timestamp is not, and
  ///   the load fails with `DeadlineExceeded`
  KeyLoad load(LongSupplier notAfter);

  /// Returns whether that bound can be relied on: not while the cluster works at an older level.
  boolean boundsLoads();

  /// Returns whether all know of rows with values apart, and of what came with their level.
  boolean hasValuesApart();

  /// Removes all keys from `start`, with which they begin, to before `end`. Doing it twice is
  /// harmless.
  ///
  /// @param readUntil the last timestamp at which anybody has known of the keys; 0 if nobody has
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` as long as they may still
  ///   be read at that
  void drop(byte[] start, byte[] end, long readUntil);

  /// Has the leader of a sequence's shard take values, outside of any transaction. A transaction
  /// that locks the key sees the exact state; one that only reads it may see a later one.
  ///
  /// @param count 0 only reads
  /// @return the state before; null if leaders do not serve sequences, and nothing was done
  default @Nullable SequenceState advanceSequence(byte[] key, Progression progression, long count) {
    return null;
  }

  /// Does something in a transaction of its own, commits it, and returns what came of it.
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

  /// Changes something in a transaction of its own.
  default void change(Consumer<StorageTransaction> work) {
    var _ =
        transact(transaction -> {
          work.accept(transaction);
          return true;
        });
  }

  /// Looks at something in a snapshot of its own, and returns what came of it.
  default <R extends @Nullable Object> R look(Function<StorageTransaction, R> work) {
    StorageTransaction transaction = begin(TransactionMode.LOOK);
    try {
      return work.apply(transaction);
    } finally {
      transaction.rollback();
    }
  }

  /// Looks at something as it was at a timestamp, and returns what came of it.
  default <R> R lookAt(long timestamp, Function<StorageTransaction, R> work) {
    StorageTransaction transaction = beginAt(timestamp);
    try {
      return work.apply(transaction);
    } finally {
      transaction.rollback();
    }
  }

  /// Returns those of the session that the calling thread serves, if anybody can ask for them.
  default TableUses tableUses() {
    return new TableUses();
  }

  /// Returns a timer for a table or advisory lock wait of the calling thread's statement.
  default WaitTimer waitTimer() {
    return WaitTimer.NONE;
  }
}
