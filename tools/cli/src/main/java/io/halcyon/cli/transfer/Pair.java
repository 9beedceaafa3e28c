package io.halcyon.cli.transfer;

/// A key-value pair that is being imported or exported.
public record Pair(byte[] key, byte[] value) {
  int bytes() {
    return key.length + value.length;
  }
}
