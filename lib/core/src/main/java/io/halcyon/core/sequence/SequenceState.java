package io.halcyon.core.sequence;

import java.nio.ByteBuffer;

/// The position of a sequence. Stored as `last (8 B) | called (1 B)`; later bytes are ignored.
///
/// @param called whether `last` has been returned; else it is the next value
public record SequenceState(long last, boolean called) {
  public static final int BYTES = Long.BYTES + 1;

  public static SequenceState of(byte[] stored) {
    ByteBuffer buffer = ByteBuffer.wrap(stored);
    return new SequenceState(buffer.getLong(), buffer.get() != 0);
  }

  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).putLong(last).put((byte) (called ? 1 : 0)).array();
  }
}
