package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads further keys of the shard that runs a fragment, in the same snapshot and for the same
/// tokens. They must be in ranges that the transaction has marked as read.
public interface LocalEntries {
  /// The leading entries of a range, in the order of the scan.
  ///
  /// @param rest the unread part of the range; null if there is none
  record Page(List<byte[]> keys, List<byte[]> values, @Nullable KeyRange rest) {}

  /// Passes at most one batch from the start of a range to `taker`.
  ///
  /// @param decoder decodes the batch, or accepts a cached one
  /// @return the first key that was not read: `end` if none is left, `start` if an intent blocks
  ///   the read
  byte[] read(byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker);

  /// Returns up to `limit` stored entries of a range, without the transaction's own writes; null if
  /// an intent blocks the read.
  ///
  /// @param keysOnly whether the values may be empty
  @Nullable Page scan(KeyRange range, boolean reverse, int limit, boolean keysOnly);

  /// Returns whether an intent in a range may still commit at or below the snapshot. If none may,
  /// that does not change.
  boolean hasIntents(KeyRange range);

  /// Returns the stored value of a key that is known to have no {@linkplain #hasIntents intent};
  /// null if it is absent.
  byte @Nullable [] get(byte[] key);
}
