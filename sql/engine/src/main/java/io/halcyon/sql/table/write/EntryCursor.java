package io.halcyon.sql.table.write;

/// Iterates over entries in key order. Owned by one thread.
interface EntryCursor {

  /// Moves to the next entry, and returns whether there is one.
  boolean next();

  /// Returns the current key. The array is never modified.
  byte[] key();

  /// Returns the current value.
  byte[] value();
}
