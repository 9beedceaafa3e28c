package io.halcyon.sql.encoding;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The destination to which rows and index entries are written. Owned by one thread.
public interface EntryWrites {
  /// A unique key that a row is about to claim.
  ///
  /// @param taken creates the error from the value of an entry that has the key
  /// @param duplicate creates the same error without that value, and evaluates no expression; null
  ///   if the index does not allow that
  record KeyClaim(
      byte[] key, Function<byte[], SqlError> taken, @Nullable Supplier<SqlError> duplicate) {}

  void put(byte[] key, byte[] value);

  /// Writes a row none of whose key columns has changed.
  default void putKeepingKeys(byte[] key, byte[] value) {
    put(key, value);
  }

  void delete(byte[] key);

  /// Writes, or with null deletes, an entry that belongs exclusively to a row that is written too.
  default void writeDerived(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
  }

  /// Returns the current values of keys that are about to be written, in order; null for absent
  /// keys.
  List<byte @Nullable []> get(List<byte[]> keys);

  /// Like {@link #get}, for unique keys that new rows of a table need. Other transactions that want
  /// one should wait for this transaction's outcome.
  default List<byte @Nullable []> claim(List<byte[]> keys) {
    return get(keys);
  }

  /// Returns the values of keys that never change, without locking or validating them.
  List<byte @Nullable []> peek(List<byte[]> keys);

  /// Returns whether the table counts against a limit, so that {@link #onFreed} matters.
  default boolean isMetered() {
    return false;
  }

  /// Is told the size of a deleted value, or of an overwritten key and its value. The other methods
  /// see only what is written, and the keys that are deleted.
  default void onFreed(long bytes) {}

  /// Returns the version that rows are written with.
  default int rowVersion() {
    return RowVersions.NONE;
  }

  /// Defers the check that keys are absent, if possible. Returns whether it did, so that the keys
  /// need not be read.
  default boolean tryDeferAbsenceCheck(List<KeyClaim> keys) {
    return false;
  }

  /// Returns whether a read with a known result may be skipped. A transaction's first read may not:
  /// it takes the snapshot and confirms the catalog lease.
  default boolean maySkipReads() {
    return false;
  }

  /// Declares that rows release these keys of a unique index or an exclusion constraint. Other
  /// transactions that want one should wait for this transaction's outcome.
  default void releaseUniqueKeys(EntryLayout index, List<byte[]> keys) {}
}
