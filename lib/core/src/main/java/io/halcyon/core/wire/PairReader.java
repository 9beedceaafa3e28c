package io.halcyon.core.wire;

import java.util.Arrays;

/// Iterates over the pairs that a {@link PairWriter} wrote, without copying them. Rejects malformed
/// input. Not thread-safe.
public final class PairReader {
  private final byte[] buffer;
  private final int end;
  private int keyOffset;
  private int keyLength;
  private int valueLength;
  private int next;

  public PairReader(byte[] buffer) {
    this(buffer, 0, buffer.length);
  }

  public PairReader(byte[] buffer, int offset, int length) {
    this.buffer = buffer;
    this.next = offset;
    this.end = offset + length;
  }

  /// Advances to the next pair, or to the first pair on the first call. Returns false at the end.
  ///
  /// @throws MalformedFrameException if the next pair is truncated
  public boolean next() {
    if (next == end) {
      return false;
    }
    if (end - next < PairWriter.HEADER_BYTES) {
      throw new MalformedFrameException("a pair is cut off");
    }
    keyLength = (short) PairWriter.SHORT.get(buffer, next) & 0xFFFF;
    valueLength = (int) PairWriter.INT.get(buffer, next + 2);
    keyOffset = next + PairWriter.HEADER_BYTES;
    if (valueLength < 0 || (long) keyLength + valueLength > end - keyOffset) {
      throw new MalformedFrameException("a pair is cut off");
    }
    next = keyOffset + keyLength + valueLength;
    return true;
  }

  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  public int valueOffset() {
    return keyOffset + keyLength;
  }

  public int valueLength() {
    return valueLength;
  }

  /// Returns a copy of the key.
  public byte[] key() {
    return Arrays.copyOfRange(buffer, keyOffset, keyOffset + keyLength);
  }

  /// Returns a copy of the value.
  public byte[] value() {
    return Arrays.copyOfRange(buffer, valueOffset(), valueOffset() + valueLength);
  }
}
