package io.halcyon.raftstorage.engine.rocks;

import java.util.Arrays;

/// The position of one record in a {@link BatchBuffer}. Valid until the batch changes.
///
/// @param start where the record begins; it ends with its value
/// @param valueLength 0 for a deletion; the value of a range deletion is the range's end
@SuppressWarnings("ArrayRecordComponent") // a view of the batch, which is never compared
public record BatchRecord(
    Kind kind, byte[] buffer, int start, int keyAt, int keyLength, int valueAt, int valueLength) {
  public enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE
  }

  int end() {
    return valueAt + valueLength;
  }

  public byte[] key() {
    return Arrays.copyOfRange(buffer, keyAt, keyAt + keyLength);
  }

  public int compareKey(BatchRecord other) {
    return Arrays.compareUnsigned(
        buffer, keyAt, keyAt + keyLength, other.buffer, other.keyAt, other.keyAt + other.keyLength);
  }

  /// @param bytes at most the length of both keys
  public boolean sharesKeyPrefix(BatchRecord other, int bytes) {
    return Arrays.equals(
        buffer, keyAt, keyAt + bytes, other.buffer, other.keyAt, other.keyAt + bytes);
  }
}
