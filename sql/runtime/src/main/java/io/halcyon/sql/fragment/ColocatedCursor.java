package io.halcyon.sql.fragment;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the right input of a colocated join in step with the left. Both are stored in the order of
/// their shard key, so only a window of the right is held. Not thread-safe.
final class ColocatedCursor {
  private static final int WINDOW_BATCHES_MAX = 64;
  private static final int WINDOW_BYTES_MAX = 4 << 20;

  /// A short gap is read rather than skipped: the scan cache serves a batch only from its start.
  private static final int GAP_BATCHES_MAX = 2;

  private final FragmentJoin.Colocated range;
  private final FragmentRun scan;
  private final LocalEntries entries;
  private final Runnable going;
  private final Deque<Chunk> window = new ArrayDeque<>();
  private byte @Nullable [] position;
  private boolean stale = true;
  private long rowsRead;

  /// @param end the key after its last entry
  /// @param complete false if rows with out-of-line values were skipped
  private record Chunk(Batch rows, byte[] end, long bytes, boolean complete) {}

  ColocatedCursor(FragmentJoin.Colocated range, LocalEntries entries, Runnable going) {
    this.range = range;
    this.entries = entries;
    this.going = going;
    this.scan = FragmentRun.of(range.scan(), entries, going);
  }

  /// Loads a hash table with all rows that a left batch can match, and returns whether it
  /// succeeded.
  ///
  /// @param keys of the batch, which follows the earlier batches in key order
  boolean advance(List<Vector> keys, int rows, JoinProbe table) {
    byte[] first = prefix(keys, 0);
    byte[] from = precedes(first, range.start()) ? range.start() : first;
    byte[] to = Objects.requireNonNull(StoredKey.prefixEnd(prefix(keys, rows - 1)));
    window.removeIf(chunk -> !precedes(from, chunk.end));
    if (!fill(from, precedes(to, range.end()) ? to : range.end())
        || Lists.any(window, chunk -> !chunk.complete)) {
      return false;
    }
    if (stale) {
      table.build(window.stream().map(Chunk::rows).toList());
      stale = false;
    }
    return true;
  }

  private boolean fill(byte[] from, byte[] to) {
    byte[] at = position == null ? from : position;
    for (int batches = 1; precedes(at, to) && precedes(from, to); batches++) {
      if (window.size() >= WINDOW_BATCHES_MAX
          || window.stream().mapToLong(Chunk::bytes).sum() > WINDOW_BYTES_MAX) {
        return false;
      }
      going.run();
      byte[] start = batches > GAP_BATCHES_MAX && precedes(at, from) ? from : at;
      List<EntryColumns> read = new ArrayList<>(1);
      at = entries.read(start, range.end(), scan, read::add);
      position = at;
      if (Arrays.equals(at, start)) {
        return false;
      }
      if (!read.isEmpty() && precedes(from, at)) {
        Batch rows = scan.projected(read.getFirst());
        window.add(
            new Chunk(rows, at, SizeEstimator.of(rows), read.getFirst().skippedKeys().isEmpty()));
        rowsRead += rows.size();
        stale = true;
      }
    }
    return true;
  }

  /// Returns the prefix of the right input's keys for the shard key of a left row.
  private byte[] prefix(List<Vector> keys, int row) {
    EntryLayout index = scan.entries();
    KeyEncoder key = index.prefix();
    for (int i = 0; i < index.index().partCount(); i++) {
      EntryLayout.append(key, index.parts().get(i), keys.get(i).get(row));
    }
    return key.toBytes();
  }

  private static boolean precedes(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  long rowsRead() {
    return rowsRead;
  }

  /// As {@link #rowsRead}, but before the predicates.
  long rowsScanned() {
    return scan.counts().read();
  }
}
