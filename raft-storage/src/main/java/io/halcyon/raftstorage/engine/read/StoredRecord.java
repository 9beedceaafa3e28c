package io.halcyon.raftstorage.engine.read;

/// A raw record: an intent or a transaction record.
public record StoredRecord(byte[] key, byte[] value) {
  /// Returns the size of its key and value.
  public long bytes() {
    return (long) key.length + value.length;
  }
}
