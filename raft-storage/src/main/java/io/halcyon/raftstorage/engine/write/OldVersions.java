package io.halcyon.raftstorage.engine.write;

import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.txn.participant.WouldBlockException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// Reads the versions that an entry's writes supersede, without one disk wait per key. A run of
/// ascending keys is read by a {@link SequentialLookup}. For other keys, the first cache miss
/// triggers a parallel prefetch of the following keys.
///
/// Used by the apply thread. The store does not change while that thread builds a batch.
public final class OldVersions {
  private static final int PREFETCH_KEYS = 1024;

  /// A seek costs about as much as ten gets, and is wasted if the keys are sparse.
  public static final int RUN_KEYS_MIN = 32;

  private static final int PARALLEL_MAX = 16;

  /// A larger record is not buffered, but read again from the block cache.
  private static final int RECORD_BYTES_MAX = 4096;

  private static final byte[] ABSENT = {};

  private final NewestRows rows;
  private final Database database;

  // The entry's written keys, as slices of its buffer, by ascending offset.
  private byte[] buffer = {};
  private int[] offsets = {};
  private int[] lengths = {};
  private int count;

  // The records of the keys from `first` on.
  private byte[] @Nullable [] prefetched = new byte[0][];
  private int first;

  // Keys before `runEnd` were considered for a sequential lookup. Keys before `sequentialEnd` were
  // read by one.
  private int runEnd;
  private int sequentialEnd;
  private boolean sequential;

  OldVersions(NewestRows rows, Database database) {
    this.rows = rows;
    this.database = database;
  }

  /// Prepares for a new entry, and leaves it rewound.
  void reset(EntryReader entry) {
    buffer = entry.buffer();
    if (offsets.length < entry.count()) {
      offsets = new int[entry.count()];
      lengths = new int[entry.count()];
    }
    count = 0;
    first = 0;
    runEnd = 0;
    sequentialEnd = 0;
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

  /// As {@link NewestRows#getForWriter}. Keys must be read in the entry's order.
  int read(int keyOffset, byte[] target) {
    int index = Arrays.binarySearch(offsets, 0, count, keyOffset);
    if (index >= runEnd && index >= first + prefetched.length) {
      readRun(index);
    }
    sequential = index < sequentialEnd;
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

  /// Returns whether the last key was read by a sequential lookup.
  boolean wasSequential() {
    return sequential;
  }

  private void readRun(int from) {
    runEnd = from + 1;
    while (runEnd < count && runEnd - from < PREFETCH_KEYS && ascendsAt(runEnd)) {
      runEnd++;
    }
    if (runEnd - from < RUN_KEYS_MIN) {
      return;
    }
    first = from;
    prefetched = new byte[runEnd - from][];
    byte[] scratch = new byte[RECORD_BYTES_MAX];
    int index = from;
    try (var lookup = new SequentialLookup(database, key(from), key(runEnd - 1))) {
      for (; index < runEnd; index++) {
        SequentialLookup.Result result = lookup.find(buffer, offsets[index], lengths[index]);
        if (result == SequentialLookup.Result.UNKNOWN) {
          // A dense run may follow a few unrelated writes in the same entry.
          runEnd = Math.min(runEnd, Math.max(index, from + RUN_KEYS_MIN));
          break;
        }
        boolean found = result == SequentialLookup.Result.FOUND;
        keep(index, scratch, found ? lookup.record(scratch) : RocksDB.NOT_FOUND);
      }
    }
    prefetched = Arrays.copyOf(prefetched, index - from);
    sequentialEnd = index;
  }

  private boolean ascendsAt(int index) {
    int before = offsets[index - 1];
    int at = offsets[index];
    return Arrays.compareUnsigned(
            buffer, before, before + lengths[index - 1], buffer, at, at + lengths[index])
        < 0;
  }

  private byte[] key(int index) {
    return Arrays.copyOfRange(buffer, offsets[index], offsets[index] + lengths[index]);
  }

  private void keep(int index, byte[] scratch, int length) {
    if (length <= scratch.length) {
      prefetched[index - first] =
          length == RocksDB.NOT_FOUND ? ABSENT : Arrays.copyOf(scratch, length);
    }
  }

  private int stored(int index, byte[] target) {
    return rows.getForWriter(buffer, offsets[index], lengths[index], target);
  }

  /// Each thread takes consecutive keys, which often share a block.
  private void prefetch(int from) {
    int keys = Math.min(PREFETCH_KEYS, count - from);
    int parts = Math.min(PARALLEL_MAX, keys);
    first = from;
    prefetched = new byte[keys][];
    database
        .readPool()
        .runAll(
            parts,
            part -> {
              byte[] scratch = new byte[RECORD_BYTES_MAX];
              for (int i = part * keys / parts; i < (part + 1) * keys / parts; i++) {
                keep(from + i, scratch, stored(from + i, scratch));
              }
            });
  }
}
