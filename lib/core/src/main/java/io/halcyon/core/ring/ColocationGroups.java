package io.halcyon.core.ring;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/// The tokens of colocation groups. All keys of a group have one unpinned token, so one shard has
/// them, however often the ring is split.
///
/// A token is a hash of the group's number. Evenly spaced tokens would fall on the same shard of an
/// initial ring, whose vnodes are evenly spaced too. Stored keys depend on these tokens.
public final class ColocationGroups {
  public static final int COUNT = 256;

  /// Stands for the group of keys that are not colocated.
  public static final int NONE = -1;

  /// The length of a {@link #part}.
  public static final int PART_BYTES = Long.BYTES + Integer.BYTES;

  /// Keeps the tokens apart from those of small integer keys. "colocate" in ASCII.
  private static final long SALT = 0x636F_6C6F_6361_7465L;

  private static final long[] TOKENS =
      IntStream.range(0, COUNT).mapToLong(ColocationGroups::hash).toArray();

  private ColocationGroups() {}

  /// Returns the token of all keys of a group.
  ///
  /// @param group from 0 to {@link #COUNT}, exclusive
  public static long token(int group) {
    return TOKENS[group];
  }

  /// Returns a distribution part that gives any spread key the token of a group. It places a key of
  /// the catalog's table with the rows that it describes.
  public static byte[] part(int group) {
    return ByteBuffer.allocate(PART_BYTES).putLong(SALT).putInt(group).array();
  }

  private static long hash(int group) {
    return Tokens.of(part(group), 0, PART_BYTES);
  }
}
