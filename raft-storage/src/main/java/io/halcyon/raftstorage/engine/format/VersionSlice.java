package io.halcyon.raftstorage.engine.format;

/// A version whose value is a slice of an external buffer. It is reused, so that applying an effect
/// allocates nothing. Not thread-safe.
public final class VersionSlice {
  private long timestamp;
  private long expiresAtMillis;
  private byte[] buffer = new byte[0];
  private int offset;
  private int length;

  public VersionSlice set(
      long timestamp, long expiresAtMillis, byte[] buffer, int offset, int length) {
    this.timestamp = timestamp;
    this.expiresAtMillis = expiresAtMillis;
    this.buffer = buffer;
    this.offset = offset;
    this.length = length;
    return this;
  }

  /// Refers to a record of `newest` in `record`, whose length is `recordLength`.
  public VersionSlice setNewest(byte[] record, int recordLength) {
    return set(
        (long) Layout.LONG.get(record, 0),
        (long) Layout.LONG.get(record, 8),
        record,
        Layout.NEWEST_HEADER,
        recordLength - Layout.NEWEST_HEADER);
  }

  public long timestamp() {
    return timestamp;
  }

  public long expiresAtMillis() {
    return expiresAtMillis;
  }

  byte[] buffer() {
    return buffer;
  }

  int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  /// Writes this version in the record format of `newest`.
  public void writeNewest(byte[] target, int at) {
    Layout.LONG.set(target, at, timestamp);
    Layout.LONG.set(target, at + 8, expiresAtMillis);
    copyTo(target, at + Layout.NEWEST_HEADER);
  }

  public void copyTo(byte[] target, int at) {
    System.arraycopy(buffer, offset, target, at, length);
  }
}
