package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the primary keys for one page of a {@link Lookup}, in the order of its range.
interface RowKeys {
  /// Returns the ranges that it scans.
  List<KeyRange> scannedRanges();

  /// Returns up to `count` further keys after a bounded amount of work, which may find none; null
  /// if an intent blocks the read.
  @Nullable List<byte[]> next(int count);

  /// Returns the unread part of the range; null if there is none.
  @Nullable KeyRange rest();

  /// Returns the part of the range that begins with one of the keys of the last {@link #next}.
  KeyRange restFrom(int key);

  /// Returns the number of index entries that were read.
  long entriesRead();

  /// Is told that a key has no row.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the index is therefore corrupt
  void onAbsentRow();
}
