package io.halcyon.raftstorage.engine;

import io.halcyon.core.key.Hashes;
import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// When the keys of each index of a table were last written, at the latest: so that whoever asks
/// whether a large range has changed need not walk over it if nothing there has. Kept by a hash of
/// how keys begin; those that collide share the later timestamp, which costs the walk.
///
/// Raised by the thread that applies, before the write; read by any.
final class PrefixMarks {
  private static final int SLOTS = 1 << 11;
  private static final int PREFIX_BYTES = StoredKey.SQL_PREFIX_BYTES;

  private final AtomicLongArray marks = new AtomicLongArray(SLOTS);

  /// Holds for all keys.
  private volatile long general;

  /// @param written a bound on the timestamps of all that the store holds
  PrefixMarks(long written) {
    this.general = written;
  }

  /// Takes note of an entry, and leaves it rewound.
  ///
  /// @param greatest timestamp in the entry
  void raise(EntryReader entry, long greatest) {
    entry.rewind();
    while (entry.next()) {
      EffectKind kind = entry.kind();
      if (kind == EffectKind.LOAD || kind == EffectKind.INGEST || kind == EffectKind.RECORD_PUT) {
        general = Math.max(general, greatest);
      } else if ((kind == EffectKind.PUT || kind == EffectKind.DELETE)
          && entry.keyLength() >= PREFIX_BYTES) {
        int slot = slot(entry.buffer(), entry.keyOffset());
        marks.set(slot, Math.max(marks.get(slot), entry.timestamp()));
      }
    }
    entry.rewind();
  }

  /// Returns a bound on the timestamps of all versions and deletions in a range; `Long.MAX_VALUE`
  /// unless its keys begin alike.
  long lastWrite(byte[] start, byte @Nullable [] end) {
    if (start.length < PREFIX_BYTES || end == null) {
      return Long.MAX_VALUE;
    }
    byte[] behind = StoredKey.prefixEnd(Arrays.copyOf(start, PREFIX_BYTES));
    return behind == null || Arrays.compareUnsigned(end, behind) > 0
        ? Long.MAX_VALUE
        : Math.max(general, marks.get(slot(start, 0)));
  }

  /// Returns a bound on the timestamps of all versions and deletions of a key.
  long lastWrite(byte[] buffer, int offset, int length) {
    return length < PREFIX_BYTES
        ? Long.MAX_VALUE
        : Math.max(general, marks.get(slot(buffer, offset)));
  }

  private static int slot(byte[] buffer, int offset) {
    return Hashes.of(buffer, offset, PREFIX_BYTES) & (SLOTS - 1);
  }
}
