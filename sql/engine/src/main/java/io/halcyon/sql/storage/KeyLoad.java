package io.halcyon.sql.storage;

/// A bulk load: writes many keys outside any transaction, without checking for existing values. The
/// keys must never have been written and must be unknown to all readers: rows and index entries
/// under a storage id that no committed catalog references.
///
/// When {@link #finish} returns, the writes are durable, whatever the outcome of any transaction,
/// and are visible to every later snapshot. Calls block, and throw {@link
/// io.halcyon.core.failure.HalcyonException}. Owned by one thread.
public interface KeyLoad extends AutoCloseable {
  /// Adds a key, which may not be written yet when this returns. The arrays must not be modified
  /// afterwards.
  void put(byte[] key, byte[] value);

  /// Declares that the keys come in short runs that overlap each other. Shards then merge them in
  /// their memtables, because every run of files would cause a compaction.
  default void expectShortRuns() {}

  /// Waits until all added keys are written. More keys may be added afterwards.
  void finish();

  /// Ends the load without waiting. Some added keys may still be written.
  @Override
  void close();
}
