package io.halcyon.client;

import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The statements of a key-value transaction. Reads see the transaction's own writes.
///
/// Every method may throw {@link HalcyonException}. `LockNotAvailable` and `Invalid` fail only the
/// statement, and the transaction stays open. After `MustRestart`, the caller can only restart or
/// roll back. Any other failure aborts the transaction. Inside {@link HalcyonClient#transact}, let
/// failures propagate so that the client can retry.
///
/// Puts and deletes are pipelined, so a later statement or the commit may throw their failure. Only
/// one thread at a time may use a transaction.
public interface TransactionContext {
  /// Returns the asynchronous view of this transaction, for pipelining statements. The router
  /// executes the statements of both views in call order. An asynchronous statement reports its
  /// failure only through its future, so check each future before relying on the commit.
  AsyncTransaction async();

  Optional<Entry> get(byte[] key);

  default Optional<Entry> get(String key) {
    return get(Text.utf8(key));
  }

  /// Reads several keys. The results are in the order of the keys.
  List<Optional<Entry>> getAll(List<byte[]> keys);

  /// Reads a range into memory, up to the scan's limit.
  ///
  /// @throws HalcyonException with `Invalid` if the scan is keys-only or has non-default read
  ///   options
  List<Entry> scan(Scan scan);

  /// Locks keys and reads their newest versions.
  LockResult lock(KeyLock lock, List<byte[]> keys);

  /// Locks a key for update and reads its newest version.
  default Optional<Entry> lock(byte[] key) {
    return lock(KeyLock.FOR_UPDATE, List.of(key)).entries().get(0);
  }

  default Optional<Entry> lock(String key) {
    return lock(Text.utf8(key));
  }

  void put(byte[] key, byte[] value);

  default void put(String key, String value) {
    put(Text.utf8(key), Text.utf8(value));
  }

  /// Writes a key that expires.
  ///
  /// @param ttl the time to live, counted from the commit; zero means that the key never expires
  void put(byte[] key, byte[] value, Duration ttl);

  void delete(byte[] key);

  default void delete(String key) {
    delete(Text.utf8(key));
  }

  /// Makes the commit conditional on the lock still being held with the fence's token. Requires
  /// serializable isolation.
  ///
  /// @throws HalcyonException with `WrongValue` if the token is stale, which aborts the transaction
  default void fence(Fence fence) {
    async().fence(fence).join();
  }

  /// Attaches a key to a lease. The transaction must have put the key. Requires serializable
  /// isolation.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease has ended, which aborts the
  ///   transaction
  default void attach(byte[] key, long lease) {
    async().attach(key, lease).join();
  }

  default void attach(String key, long lease) {
    attach(Text.utf8(key), lease);
  }

  /// Creates a savepoint.
  void savepoint(String name);

  /// Undoes the writes made since the savepoint. Keeps the savepoint and all locks.
  void rollbackTo(String name);

  /// Releases the savepoint and all later ones. Keeps the writes.
  void release(String name);
}
