package io.halcyon.txn.record;

/// A key with what it is as of the timestamp it was read at.
public record Row(Key key, Version version) {
  /// Returns the bytes of its key and value.
  public long bytes() {
    Value value = version.value();
    return key.bytes().length + (value == null ? 0L : value.bytes().length);
  }
}
