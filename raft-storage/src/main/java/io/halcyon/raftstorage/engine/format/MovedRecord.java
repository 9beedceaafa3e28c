package io.halcyon.raftstorage.engine.format;

import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.MalformedEntryException;
import java.util.Arrays;

/// Decodes the column family and token of raw records that move between stores.
public final class MovedRecord {
  private static final ColumnFamily[] FAMILIES = ColumnFamily.values();

  /// The token 0, an empty key and kind 3.
  private static final byte[] SHARED = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3};

  private MovedRecord() {}

  /// Returns the family of the current effect of `entry`.
  ///
  /// @throws MalformedEntryException if records of that family never move
  public static ColumnFamily family(EntryReader entry) {
    return family(entry.buffer()[entry.keyOffset()]);
  }

  public static ColumnFamily family(byte code) {
    if (code <= ColumnFamily.META.code()
        || code >= FAMILIES.length
        || code == ColumnFamily.BATCHES.code()) {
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
      case META, INTENTS, TXNS, OUTCOMES, EXPIRY, REMEMBERED, BATCHES -> 0;
    };
  }

  /// Returns whether a moved record implies a deletion at its {@link #timestamp}.
  public static boolean deletes(EntryReader entry) {
    return family(entry) == ColumnFamily.HISTORY
        && entry.buffer()[entry.valueOffset() + Layout.TIMESTAMP_BYTES]
            == Layout.SUPERSEDED_BY_DELETE;
  }

  /// Returns whether a record belongs to every token, so that each move copies it and neither a
  /// move nor a purge removes it. These are the markers of attempts that have ended on a whole
  /// shard.
  public static boolean isShared(ColumnFamily family, byte[] key, int keyAt, int keyLength) {
    int from = keyAt + Layout.BUCKET_BYTES;
    return family == ColumnFamily.REMEMBERED
        && keyLength > Layout.BUCKET_BYTES + SHARED.length
        && Arrays.equals(key, from, from + SHARED.length, SHARED, 0, SHARED.length);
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
      case META, BATCHES ->
          throw new IllegalArgumentException("records of " + family + " have no token");
    };
  }
}
