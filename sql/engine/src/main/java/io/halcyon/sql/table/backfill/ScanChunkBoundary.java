package io.halcyon.sql.table.backfill;

import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds where a chunk of bounded size ends in an index, by a request to the shards. Stateless.
final class ScanChunkBoundary {
  private ScanChunkBoundary() {}

  /// Returns the end key of a chunk of the range in which no shard has many more than `entries`
  /// entries; null if the whole range is such a chunk. Waits until the shards have resolved all
  /// intents in the range that the snapshot sees.
  ///
  /// @param snapshot must not have written anything
  static byte @Nullable [] find(
      EntryLayout layout, StorageTransaction snapshot, KeyRange range, int entries) {
    byte[] counting =
        new Fragment(
                layout.table(), layout.index().number(), List.of(), List.of(), null, null, entries)
            .toBytes();
    try (ShardScan scan = snapshot.scanAtShards(range.start(), range.toBefore(), null, counting)) {
      return scan.chunkEnd();
    }
  }
}
