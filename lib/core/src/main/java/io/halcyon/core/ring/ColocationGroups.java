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

  private static long hash(int group) {
    byte[] name =
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(SALT).putInt(group).array();
    return Tokens.of(name, 0, name.length);
  }
}
