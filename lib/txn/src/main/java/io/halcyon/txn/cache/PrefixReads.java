package io.halcyon.txn.cache;

import io.halcyon.core.key.Hashes;
import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Stores reads of all keys with some prefix, such as the entries of an index for one value, by a
/// hash of the prefix. Recording one costs no search and evicts no other range. A writer looks up
/// the prefixes of its key, at those lengths that have been read in its index.
///
/// A slot knows the hash of its latest prefix. The reads of the prefixes that this one has
/// displaced count for every prefix of the slot, so a read is never lost.
///
/// Not thread-safe.
final class PrefixReads {
  /// A set of lengths must fit in a `long`.
  private static final int PREFIX_BYTES_MAX = Long.SIZE - 1;

  private static final int INDEX_BYTES = StoredKey.SQL_PREFIX_BYTES;
  private static final int INDEX_GROUPS = 256;

  private record Slot(int hash, ReadTimestamps reads, ReadTimestamps displaced) {}

  private final @Nullable Slot[] slots;
  // Bit n is set if a prefix of n bytes has been read. Indexes share a set by hash.
  private final long[] lengthsByIndex = new long[INDEX_GROUPS];
  // The same for prefixes that are too short to name an index.
  private long shortLengths;
  private ReadTimestamps overall = ReadTimestamps.NONE;

  /// @param slots a power of two
  PrefixReads(int slots) {
    this.slots = new Slot[slots];
  }

  /// Returns whether a span is all keys that begin with its start, and that start is short.
  static boolean isShortPrefix(Span span) {
    byte[] start = span.start().bytes();
    Key end = span.end();
    return end != null
        && start.length <= PREFIX_BYTES_MAX
        && Arrays.equals(end.bytes(), StoredKey.prefixEnd(start));
  }

  /// @param prefix the start of a span that {@link #isShortPrefix}
  void recordRead(byte[] prefix, long readAt, @Nullable Owner reader) {
    if (prefix.length < INDEX_BYTES) {
      shortLengths |= 1L << prefix.length;
    } else {
      lengthsByIndex[indexGroup(prefix)] |= 1L << prefix.length;
    }
    overall = overall.merge(readAt, reader);
    int hash = Hashes.of(prefix, 0, prefix.length);
    Slot slot = slots[position(hash)];
    ReadTimestamps reads = ReadTimestamps.NONE;
    ReadTimestamps displaced = ReadTimestamps.NONE;
    if (slot != null && slot.hash == hash) {
      reads = slot.reads;
      displaced = slot.displaced;
    } else if (slot != null) {
      displaced = slot.displaced.merge(slot.reads);
    }
    slots[position(hash)] = new Slot(hash, reads.merge(readAt, reader), displaced);
  }

  /// See {@link ReadCache#latest}.
  long latest(Key key, Owner writer, long atLeast) {
    if (overall.isAtMost(atLeast, writer)) {
      return atLeast;
    }
    byte[] bytes = key.bytes();
    long lengths =
        shortLengths | (bytes.length < INDEX_BYTES ? 0 : lengthsByIndex[indexGroup(bytes)]);
    long latest = atLeast;
    for (; lengths != 0; lengths &= lengths - 1) {
      int length = Long.numberOfTrailingZeros(lengths);
      if (length > bytes.length) {
        break;
      }
      int hash = Hashes.of(bytes, 0, length);
      Slot slot = slots[position(hash)];
      if (slot != null) {
        latest = Math.max(latest, slot.displaced.excluding(writer));
        latest = slot.hash == hash ? Math.max(latest, slot.reads.excluding(writer)) : latest;
      }
    }
    return latest;
  }

  private int position(int hash) {
    return hash & (slots.length - 1);
  }

  private static int indexGroup(byte[] key) {
    return Hashes.of(key, 0, INDEX_BYTES) & (INDEX_GROUPS - 1);
  }
}
