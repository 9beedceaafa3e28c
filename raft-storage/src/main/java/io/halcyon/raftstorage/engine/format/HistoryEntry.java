package io.halcyon.raftstorage.engine.format;

import java.util.Arrays;

/// One record of `history`: a version and when it was superseded.
///
/// @param record the whole value, header included
public record HistoryEntry(long supersededTs, byte[] record) {
  public long timestamp() {
    return (long) Layout.LONG.get(record, 0);
  }

  public byte flags() {
    return record[8];
  }

  public boolean supersededByDelete() {
    return record[8] == Layout.SUPERSEDED_BY_DELETE;
  }

  public long expiresAtMillis() {
    return (long) Layout.LONG.get(record, 9);
  }

  public byte[] value() {
    return Arrays.copyOfRange(record, Layout.HISTORY_HEADER, record.length);
  }

  public void slice(VersionSlice target) {
    target.set(
        timestamp(),
        expiresAtMillis(),
        record,
        Layout.HISTORY_HEADER,
        record.length - Layout.HISTORY_HEADER);
  }
}
