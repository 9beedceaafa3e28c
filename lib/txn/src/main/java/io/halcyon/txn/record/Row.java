package io.halcyon.txn.record;

/// A key and its version at the read timestamp.
public record Row(Key key, Version version) {
  /// Returns the bytes of its key and value.
  public long bytes() {
    Value value = version.value();
    return key.bytes().length + (value == null ? 0L : value.bytes().length);
  }
}
