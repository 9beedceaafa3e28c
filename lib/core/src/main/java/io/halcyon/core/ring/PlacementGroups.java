package io.halcyon.core.ring;

/// Divides the tokens among placement groups (ADR 95). Groups 1 to 63 have 2^24 tokens each, at the
/// end of the ring. All other tokens are unpinned.
public final class PlacementGroups {
  public static final int UNPINNED = 0;
  public static final int MAX = 63;

  private static final int TOKEN_BITS = 24;
  private static final int SCALE_BITS = Long.SIZE - TOKEN_BITS;
  private static final long RESERVED = (long) MAX << TOKEN_BITS;

  private PlacementGroups() {}

  /// Returns the group that a token belongs to.
  public static int ofToken(long token) {
    long offset = token + RESERVED;
    return Long.compareUnsigned(offset, RESERVED) < 0
        ? (int) (offset >>> TOKEN_BITS) + 1
        : UNPINNED;
  }

  /// Maps a hash to one of a group's tokens.
  ///
  /// An unpinned hash among the reserved tokens moves to just below them. Every vnode of a ring
  /// without groups is far wider than that step, so the key keeps the owner that it had before
  /// cluster version 15.
  public static long token(int group, long hash) {
    if (group == UNPINNED) {
      return ofToken(hash) == UNPINNED ? hash : hash - RESERVED;
    }
    return first(group) + (hash >>> SCALE_BITS);
  }

  /// Returns the lowest hash that {@link #token} maps to a token.
  public static long hash(long token) {
    return ofToken(token) == UNPINNED ? token : token << SCALE_BITS;
  }

  /// Returns all tokens of a group.
  public static TokenSet tokens(int group) {
    return TokenSet.of(new long[] {first(group)}, new long[] {last(group)});
  }

  private static long first(int group) {
    return group == UNPINNED ? 0 : last(group - 1) + 1;
  }

  static long last(int group) {
    return ((long) group << TOKEN_BITS) - RESERVED - 1;
  }
}
