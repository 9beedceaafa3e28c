package io.halcyon.sql.table;

import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks the shards how far a bounded part of an index reaches. Stateless.
final class Strides {
  private Strides() {}

  /// Returns a key before which no shard has many more than so many entries of a range; null if
  /// that holds of its end. Waits until the shards have resolved all intents in the range that the
  /// snapshot sees.
  ///
  /// @param snapshot has written nothing
  static byte @Nullable [] of(
      EntryLayout layout, StorageTransaction snapshot, KeyRange range, int entries) {
    byte[] counting =
        new Fragment(
                layout.table(), layout.index().number(), List.of(), List.of(), null, null, entries)
            .toBytes();
    try (ShardScan scan = snapshot.scanAtShards(range.start(), range.toBefore(), null, counting)) {
      return scan.stride();
    }
  }
}
