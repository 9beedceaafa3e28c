package io.halcyon.sql.storage;

/// Writes many keys beside all transactions, at once and without a look at what is there. So they
/// must be keys that were never written and that nobody knows of: rows and entries under a number
/// that no committed catalog leads to.
///
/// What was written is there for good when {@link #finish} returns, whatever becomes of anybody's
/// transaction, and is below every snapshot that is taken after that. Calls block, and throw {@link
/// io.halcyon.core.failure.HalcyonException}. Owned by one thread.
public interface KeyLoad extends AutoCloseable {
  /// Takes a key; not necessarily written when this returns. The arrays are not changed afterwards
  /// by anyone.
  void put(byte[] key, byte[] value);

  /// Waits until everything is written. More may follow.
  void finish();

  /// Waits for nothing more; some of what was taken may still be written.
  @Override
  void close();
}
