package io.halcyon.raftstorage.engine.format;

import io.halcyon.core.id.ShardId;
import java.nio.ByteBuffer;

/// The position of a split entry, written in the entry's own batch. On disk: `parent (4) | child
/// (4) | index (8)`.
public record SplitPoint(ShardId parent, ShardId child, long index) {
  public byte[] encode() {
    return ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES)
        .putInt(parent.value())
        .putInt(child.value())
        .putLong(index)
        .array();
  }

  public static SplitPoint decode(byte[] record) {
    ByteBuffer bytes = ByteBuffer.wrap(record);
    return new SplitPoint(
        new ShardId(bytes.getInt()), new ShardId(bytes.getInt()), bytes.getLong());
  }
}
