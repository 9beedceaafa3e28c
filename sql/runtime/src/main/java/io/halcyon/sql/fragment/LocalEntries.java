package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.EntryColumns;
import java.util.function.Consumer;

/// Reads further ranges of the shard that runs a fragment, in the same snapshot and for the same
/// tokens.
public interface LocalEntries {
  /// Passes at most one batch from the start of a range to `taker`.
  ///
  /// @param decoder decodes the batch, or accepts a cached one
  /// @return the first key that was not read: `end` if none is left, `start` if an intent blocks
  ///   the read
  byte[] read(byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker);
}
