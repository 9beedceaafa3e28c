package io.halcyon.sql.context;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The keys at which the pages of one pushed-down scan have ended on each shard. They depend on
/// time and on the shards' caches, and decide the order of the rows, so a replay ends its pages at
/// the same keys. Any keys give the right rows. Owned by the session's thread.
public final class PageEnds {
  private static final int ENTRY_BYTES = 64;

  private final Map<Integer, NavigableSet<byte[]>> byShard = new HashMap<>();
  private final LongPredicate reserve;

  /// @param reserve accounts for bytes, and returns whether they may be kept
  PageEnds(LongPredicate reserve) {
    this.reserve = reserve;
  }

  /// Returns the end of the page that holds a key; null if no attempt has read that far.
  public byte @Nullable [] after(int shard, byte[] key) {
    NavigableSet<byte[]> ends = byShard.get(shard);
    return ends == null ? null : ends.higher(key);
  }

  public void add(int shard, byte[] end) {
    if (reserve.test(ENTRY_BYTES + end.length)) {
      byShard.computeIfAbsent(shard, _ -> new TreeSet<>(Arrays::compareUnsigned)).add(end);
    }
  }
}
