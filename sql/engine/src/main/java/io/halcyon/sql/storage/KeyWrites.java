package io.halcyon.sql.storage;

import org.jspecify.annotations.Nullable;

/// The writes that the rows and index entries of a table need.
public interface KeyWrites {
  /// Buffers a write.
  void put(byte[] key, byte[] value);

  /// Buffers an update of a row that changes none of its key columns: it does not conflict with
  /// `KEY_SHARE`.
  void putKeepingKeys(byte[] key, byte[] value);

  /// Buffers a delete.
  void delete(byte[] key);

  /// Buffers a write, or with null a delete, of a derived key such as an index entry. Any writer of
  /// that key also writes a base key, such as the row, which this transaction writes too. The
  /// conflict check of the base key covers both.
  void putDerived(byte[] key, byte @Nullable [] value);
}
