package io.halcyon.raftstorage.engine.purge;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// How far one replica has purged its files. Stored as `tokens | unread bytes (8) | family (1) |
/// key`.
///
/// @param tokens the discarded tokens of which the store may still have records; empty at the end
/// @param unreadBytes the approximate size of the files that have yet to be compacted
/// @param family the families before it in {@link PurgedRecords#FAMILIES} are purged
/// @param key the keys of `family` below it are purged
@SuppressWarnings("ArrayRecordComponent")
record PurgeProgress(TokenSet tokens, long unreadBytes, ColumnFamily family, byte[] key) {
  static final PurgeProgress FINISHED = start(TokenSet.EMPTY, 0);

  static PurgeProgress start(TokenSet tokens, long storeBytes) {
    return new PurgeProgress(tokens, storeBytes, PurgedRecords.FAMILIES.getFirst(), new byte[0]);
  }

  PurgeProgress limitedTo(TokenSet discarded) {
    return new PurgeProgress(tokens.intersection(discarded), unreadBytes, family, key);
  }

  /// @param next the first key that is not purged; null if the family is finished
  PurgeProgress advancedTo(byte @Nullable [] next, long readBytes) {
    long unread = Math.max(0, unreadBytes - readBytes);
    if (next != null) {
      return new PurgeProgress(tokens, unread, family, next);
    }
    int following = PurgedRecords.FAMILIES.indexOf(family) + 1;
    return following == PurgedRecords.FAMILIES.size()
        ? FINISHED
        : new PurgeProgress(tokens, unread, PurgedRecords.FAMILIES.get(following), new byte[0]);
  }

  byte[] encode() {
    byte[] ranges = tokens.encode();
    return ByteBuffer.allocate(ranges.length + Long.BYTES + 1 + key.length)
        .put(ranges)
        .putLong(unreadBytes)
        .put(family.code())
        .put(key)
        .array();
  }

  static PurgeProgress decode(byte[] record) {
    ByteBuffer bytes = ByteBuffer.wrap(record);
    TokenSet tokens = TokenSet.decode(bytes);
    long unreadBytes = bytes.getLong();
    ColumnFamily family = MovedRecord.family(bytes.get());
    byte[] key = new byte[bytes.remaining()];
    bytes.get(key);
    return new PurgeProgress(tokens, unreadBytes, family, key);
  }
}
