package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.EntryColumns;
import java.util.function.Consumer;

/// Reads further ranges of the shard that runs a fragment, in the same snapshot and for the same
/// tokens.
public interface LocalEntries {
  /// Hands out at most one batch from the start of a range.
  ///
  /// @param decoder makes or accepts the batch
  /// @return the first key that was not read: `end` if none is left, `start` if an intent is in the
  ///   way
  byte[] read(byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker);
}
