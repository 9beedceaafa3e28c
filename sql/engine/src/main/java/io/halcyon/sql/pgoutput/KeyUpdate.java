package io.halcyon.sql.pgoutput;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// An update that changes a unique key, with the two messages that can replace it.
///
/// @param delete empty if the update cannot be replaced, and so is `insert`
record KeyUpdate(UniqueKeys.Moved keys, byte[] update, byte[] delete, byte[] insert) {
  boolean isReplaceable() {
    return delete.length > 0;
  }

  KeyUpdate with(UniqueKeys.Moved other) {
    return new KeyUpdate(other, update, delete, insert);
  }

  /// Omits the spans.
  byte[] toBytes() {
    MessageBuilder out = new MessageBuilder('K');
    for (long[] hashes : List.of(keys.released(), keys.taken())) {
      out.int32(hashes.length);
      Arrays.stream(hashes).forEach(out::int64);
    }
    return out.counted(update).counted(delete).counted(insert).build();
  }

  static KeyUpdate of(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    return new KeyUpdate(
        new UniqueKeys.Moved(hashes(in), hashes(in)), counted(in), counted(in), counted(in));
  }

  private static long[] hashes(ByteBuffer in) {
    long[] hashes = new long[in.getInt()];
    Arrays.setAll(hashes, _ -> in.getLong());
    return hashes;
  }

  private static byte[] counted(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }
}
