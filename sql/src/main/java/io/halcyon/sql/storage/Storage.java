package io.halcyon.sql.storage;

import io.halcyon.sql.engine.TransactionMode;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/// Where transactions over keys come from. Thread-safe.
public interface Storage {
  /// Begins a transaction; nothing is sent yet.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that is refused
  StorageTransaction begin(TransactionMode mode);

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

  /// Begins to find out which keys of a prefix are written or removed after a timestamp.
  KeyWatch watch(byte[] prefix, long after);

  /// Writes keys that nobody else knows of.
  KeyLoad load();

  /// Removes all keys from `start`, with which they begin, to before `end`. Doing it twice is
  /// harmless.
  ///
  /// @param readUntil the last timestamp at which anybody has known of the keys; 0 if nobody has
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` as long as they may still
  ///   be read at that
  void drop(byte[] start, byte[] end, long readUntil);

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
  default <R> R look(Function<StorageTransaction, R> work) {
    StorageTransaction transaction = begin(TransactionMode.LOOK);
    try {
      return work.apply(transaction);
    } finally {
      transaction.rollback();
    }
  }
}
