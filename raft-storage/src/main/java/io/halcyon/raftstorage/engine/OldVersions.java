package io.halcyon.raftstorage.engine;

import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.txn.participant.WouldBlockException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// Reads the versions that an entry's writes supersede. At the first one that is not in memory it
/// prefetches the following ones in parallel, so that the entry does not wait for the disk once for
/// each key.
///
/// Used by the thread that applies; the store does not change while it builds a batch.
final class OldVersions {
  private static final int PREFETCH_KEYS = 1024;
  private static final int PARALLEL_MAX = 16;

  /// A larger record is not kept, but read again from the block cache.
  private static final int RECORD_BYTES_MAX = 4096;

  private static final byte[] ABSENT = {};

  private final NewestRows rows;
  private final ReadPool pool;

  // The entry's written keys, as slices of its buffer, by ascending offset.
  private byte[] buffer = {};
  private int[] offsets = {};
  private int[] lengths = {};
  private int count;

  // The records of the keys from `first` on.
  private byte[] @Nullable [] prefetched = new byte[0][];
  private int first;

  OldVersions(NewestRows rows, ReadPool pool) {
    this.rows = rows;
    this.pool = pool;
  }

  /// Begins with an entry, and leaves it rewound.
  void reset(EntryReader entry) {
    buffer = entry.buffer();
    if (offsets.length < entry.count()) {
      offsets = new int[entry.count()];
      lengths = new int[entry.count()];
    }
    count = 0;
    first = 0;
    prefetched = new byte[0][];
    entry.rewind();
    while (entry.next()) {
      if (entry.kind() == EffectKind.PUT || entry.kind() == EffectKind.DELETE) {
        offsets[count] = entry.keyOffset();
        lengths[count] = entry.keyLength();
        count++;
      }
    }
    entry.rewind();
  }

  /// As {@link NewestRows#beforeWrite}; keys are asked for in the entry's order.
  int read(int keyOffset, byte[] target) {
    int index = Arrays.binarySearch(offsets, 0, count, keyOffset);
    if (index >= first + prefetched.length) {
      try {
        return ReadScope.cacheOnly(() -> stored(index, target));
      } catch (WouldBlockException _) {
        prefetch(index);
      }
    }
    byte[] record = prefetched[index - first];
    if (record == null) {
      return stored(index, target);
    }
    System.arraycopy(record, 0, target, 0, Math.min(record.length, target.length));
    return record.length == 0 ? RocksDB.NOT_FOUND : record.length;
  }

  private int stored(int index, byte[] target) {
    return rows.beforeWrite(buffer, offsets[index], lengths[index], target);
  }

  /// Each thread takes consecutive keys, which often share a block.
  private void prefetch(int from) {
    int keys = Math.min(PREFETCH_KEYS, count - from);
    int parts = Math.min(PARALLEL_MAX, keys);
    first = from;
    prefetched = new byte[keys][];
    pool.runAll(
        parts,
        part -> {
          byte[] scratch = new byte[RECORD_BYTES_MAX];
          for (int i = part * keys / parts; i < (part + 1) * keys / parts; i++) {
            int length = stored(from + i, scratch);
            if (length <= scratch.length) {
              prefetched[i] = length == RocksDB.NOT_FOUND ? ABSENT : Arrays.copyOf(scratch, length);
            }
          }
        });
  }
}
