package io.halcyon.raftstorage.engine.purge;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import java.util.List;

/// Defines which records a purge of some tokens removes. The replica checksum skips exactly these.
public final class PurgedRecords {
  /// The families in the order of a purge. Intents are first, because each new participant scans
  /// them. Intent batches span tokens, and stay until each half has resolved them.
  static final List<ColumnFamily> FAMILIES =
      List.of(
          ColumnFamily.INTENTS,
          ColumnFamily.TXNS,
          ColumnFamily.EXPIRY,
          ColumnFamily.NEWEST,
          ColumnFamily.HISTORY,
          ColumnFamily.REMEMBERED,
          ColumnFamily.OUTCOMES);

  /// The cost of examining a record, in bytes, beside its key and value.
  static final int RECORD_BYTES = 128;

  private PurgedRecords() {}

  /// @param head at least the first eight bytes of the record's value
  public static boolean matches(
      TokenSet tokens, ColumnFamily family, byte[] key, int keyLength, byte[] head) {
    return !tokens.isEmpty()
        && FAMILIES.contains(family)
        && !MovedRecord.isShared(family, key, 0, keyLength)
        && tokens.contains(MovedRecord.token(family, key, 0, keyLength, head, 0));
  }
}
