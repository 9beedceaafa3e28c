package io.halcyon.raftstorage.engine.format;

import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.MalformedEntryException;

/// Decodes the column family and token of raw records that move between stores.
public final class MovedRecord {
  private static final ColumnFamily[] FAMILIES = ColumnFamily.values();

  private MovedRecord() {}

  /// Returns the family of the current effect of `entry`.
  ///
  /// @throws MalformedEntryException if records of that family never move
  public static ColumnFamily family(EntryReader entry) {
    return family(entry.buffer()[entry.keyOffset()]);
  }

  public static ColumnFamily family(byte code) {
    if (code <= ColumnFamily.META.code() || code >= FAMILIES.length) {
      throw new MalformedEntryException("records of family " + code + " do not move");
    }
    return FAMILIES[code];
  }

  /// Returns the greatest timestamp in a moved version, or 0 if the record is not a version.
  public static long timestamp(EntryReader entry) {
    return switch (family(entry)) {
      case NEWEST -> (long) Layout.LONG.get(entry.buffer(), entry.valueOffset());
      // The superseded timestamp is that of a newer version or of a deletion.
      case HISTORY ->
          (long)
              Layout.LONG.get(
                  entry.buffer(), entry.keyOffset() + entry.keyLength() - Layout.TIMESTAMP_BYTES);
      case META, INTENTS, TXNS, OUTCOMES, EXPIRY, REMEMBERED -> 0;
    };
  }

  /// Returns whether a moved record implies a deletion at its {@link #timestamp}.
  public static boolean deletes(EntryReader entry) {
    return family(entry) == ColumnFamily.HISTORY
        && entry.buffer()[entry.valueOffset() + Layout.TIMESTAMP_BYTES]
            == Layout.SUPERSEDED_BY_DELETE;
  }

  /// Returns the token with which a record moves.
  ///
  /// @param key holds the record's key from `keyAt` on
  /// @param value holds its value from `valueAt` on; only outcomes need it
  public static long token(
      ColumnFamily family, byte[] key, int keyAt, int keyLength, byte[] value, int valueAt) {
    return switch (family) {
      case NEWEST, INTENTS -> StoredKey.token(key, keyAt, keyLength);
      case HISTORY -> StoredKey.token(Layout.historyUserKey(key, keyAt, keyLength));
      case EXPIRY -> StoredKey.token(key, keyAt + Long.BYTES, keyLength - Long.BYTES);
      case TXNS -> (long) Layout.LONG.get(key, keyAt);
      case REMEMBERED -> (long) Layout.LONG.get(key, keyAt + Layout.BUCKET_BYTES);
      case OUTCOMES -> (long) Layout.LONG.get(value, valueAt);
      case META -> throw new IllegalArgumentException("the store's own records have no token");
    };
  }
}
