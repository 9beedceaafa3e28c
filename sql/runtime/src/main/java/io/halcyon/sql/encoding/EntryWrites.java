package io.halcyon.sql.encoding;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Where rows and entries of indexes are written to. Owned by one thread.
public interface EntryWrites {
  /// A key that a row is about to take.
  ///
  /// @param taken makes the error for when another has it
  record Wanted(byte[] key, Supplier<SqlError> taken) {}

  void put(byte[] key, byte[] value);

  /// Writes a row none of whose key columns has changed.
  default void putKeepingKeys(byte[] key, byte[] value) {
    put(key, value);
  }

  void delete(byte[] key);

  /// Changes, or with null removes, an entry that no other row can have, along with its row.
  default void derive(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
  }

  /// Returns what is under keys that are about to be written, in their order; null for what is
  /// absent.
  List<byte @Nullable []> get(List<byte[]> keys);

  /// Returns the values of keys that never change, without locking or validating them.
  List<byte @Nullable []> peek(List<byte[]> keys);

  /// Returns whether rows may have {@linkplain ValuesApart values apart} yet.
  boolean mayHaveValuesApart();

  /// Returns the version that rows are written with.
  default int rowVersion() {
    return RowVersions.NONE;
  }

  /// Returns whether keys need not be read, since it is left to the commit to find them absent.
  default boolean presumeVacant(List<Wanted> keys) {
    return false;
  }

  /// Returns whether a read may be left out whose answer is known. A transaction's first may not:
  /// it takes the snapshot, and confirms the lease of the catalog.
  default boolean maySkipReads() {
    return false;
  }

  /// Rows give up keys of a unique index: who wants one should wait for the outcome.
  default void givingUp(List<byte[]> keys) {}
}
