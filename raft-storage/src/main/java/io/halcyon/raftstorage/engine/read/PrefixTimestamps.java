package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.key.Hashes;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.PairReader;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.Ingestion;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// Upper bounds on the last write timestamp of each SQL index. A check for changes in a large range
/// can skip its scan if the index has not been written. Bounds are stored by a hash of the key
/// prefix. Colliding prefixes share the later timestamp, which only costs a scan.
///
/// The apply thread raises the bounds before it writes. Any thread may read them.
public final class PrefixTimestamps {
  private static final int SLOTS = 1 << 11;
  private static final int PREFIX_BYTES = StoredKey.SQL_PREFIX_BYTES;

  private final AtomicLongArray lastWrites = new AtomicLongArray(SLOTS);

  /// A bound that applies to every prefix.
  private volatile long globalLastWrite;

  /// @param written an upper bound on all timestamps in the store
  PrefixTimestamps(long written) {
    this.globalLastWrite = written;
  }

  /// Raises the bounds for an entry's writes, and leaves the entry rewound.
  ///
  /// @param greatest the greatest timestamp in the entry
  void raise(EntryReader entry, long greatest) {
    entry.rewind();
    while (entry.next()) {
      EffectKind kind = entry.kind();
      if (kind == EffectKind.PUT || kind == EffectKind.DELETE) {
        raise(entry.buffer(), entry.keyOffset(), entry.keyLength(), entry.timestamp());
      } else if (kind == EffectKind.LOAD) {
        PairReader pairs = new PairReader(entry.buffer(), entry.valueOffset(), entry.valueLength());
        while (pairs.next()) {
          raise(entry.buffer(), pairs.keyOffset(), pairs.keyLength(), greatest);
        }
      } else if (kind == EffectKind.INGEST) {
        Ingestion file = Ingestion.at(entry);
        raiseBetween(file.first(), file.last(), greatest);
      } else if (kind == EffectKind.RECORD_PUT) {
        globalLastWrite = Math.max(globalLastWrite, greatest);
      }
    }
    entry.rewind();
  }

  private void raise(byte[] buffer, int offset, int length, long timestamp) {
    if (length >= PREFIX_BYTES) {
      int slot = slot(buffer, offset);
      if (lastWrites.get(slot) < timestamp) {
        lastWrites.set(slot, timestamp);
      }
    }
  }

  /// Raises the bounds of all keys from `first` to `last`. Their prefixes are listed if they differ
  /// only in the last byte, as those of a table's indexes do.
  private void raiseBetween(byte[] first, byte[] last, long timestamp) {
    int varying = PREFIX_BYTES - 1;
    if (Math.min(first.length, last.length) < PREFIX_BYTES
        || !Arrays.equals(first, 0, varying, last, 0, varying)) {
      globalLastWrite = Math.max(globalLastWrite, timestamp);
      return;
    }
    byte[] prefix = Arrays.copyOf(first, PREFIX_BYTES);
    for (int each = first[varying] & 0xFF; each <= (last[varying] & 0xFF); each++) {
      prefix[varying] = (byte) each;
      raise(prefix, 0, PREFIX_BYTES, timestamp);
    }
  }

  /// Returns an upper bound on the timestamps of all versions and deletions in a range, or
  /// `Long.MAX_VALUE` if its keys do not share a prefix.
  long lastWrite(byte[] start, byte @Nullable [] end) {
    if (start.length < PREFIX_BYTES || end == null) {
      return Long.MAX_VALUE;
    }
    byte[] behind = StoredKey.prefixEnd(Arrays.copyOf(start, PREFIX_BYTES));
    return behind == null || Arrays.compareUnsigned(end, behind) > 0
        ? Long.MAX_VALUE
        : Math.max(globalLastWrite, lastWrites.get(slot(start, 0)));
  }

  /// Returns an upper bound on the timestamps of all versions and deletions of a key.
  public long lastWrite(byte[] buffer, int offset, int length) {
    return length < PREFIX_BYTES
        ? Long.MAX_VALUE
        : Math.max(globalLastWrite, lastWrites.get(slot(buffer, offset)));
  }

  private static int slot(byte[] buffer, int offset) {
    return Hashes.of(buffer, offset, PREFIX_BYTES) & (SLOTS - 1);
  }
}
