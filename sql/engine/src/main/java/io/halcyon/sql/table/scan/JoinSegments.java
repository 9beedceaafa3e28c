package io.halcyon.sql.table.scan;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.BufferedWrites;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.sql.storage.WritePage.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Splits the ranges of a fragment with joins into segments, so that the transaction's own writes
/// in each segment fit into a request. The first range is the fragment's own. Colocated ranges
/// begin with the same shard key, and are split at the same values of it. Stateless.
final class JoinSegments {
  private JoinSegments() {}

  /// Returns the ranges of each segment, of which all but the first may be empty. Returns null if
  /// the writes of one row or one shard key do not fit.
  static @Nullable List<List<KeyRange>> split(BufferedWrites transaction, List<KeyRange> ranges) {
    long bytesMax = PushdownScan.SEGMENT_BYTES_MAX / ranges.size();
    List<List<KeyRange>> segments = new ArrayList<>();
    byte[] previous = new byte[0];
    for (List<KeyRange> rest = ranges; !rest.getFirst().isEmpty(); ) {
      byte[] lowest = null;
      for (KeyRange range : rest) {
        WritePage page = transaction.writesIn(range, PushdownScan.SEGMENT_WRITES_MAX, bytesMax);
        if (Lists.any(page.writes(), write -> write.bytes() > bytesMax)) {
          return null;
        }
        if (page.next() != null) {
          byte[] columns = ranges.size() == 1 ? columns(page.next()) : StoredKey.part(page.next());
          lowest = lowest == null || Arrays.compareUnsigned(columns, lowest) < 0 ? columns : lowest;
        }
      }
      if (lowest == null) {
        segments.add(rest);
        break;
      }
      byte[] boundary = lowest;
      if (Arrays.compareUnsigned(boundary, previous) <= 0) {
        return null;
      }
      List<KeyRange> head =
          Lists.map(rest, each -> each.between(each.start(), keyIn(each, boundary)));
      if (!head.getFirst().isEmpty()) {
        segments.add(head);
      }
      rest = Lists.map(rest, each -> each.between(keyIn(each, boundary), each.toBefore()));
      previous = boundary;
    }
    return segments;
  }

  /// Returns the writes in a segment, in key order. The ranges of a self-join overlap.
  static List<Write> writes(BufferedWrites transaction, List<KeyRange> segment) {
    Map<byte[], Write> all = new TreeMap<>(Arrays::compareUnsigned);
    for (KeyRange range : segment) {
      transaction
          .writesIn(range, Integer.MAX_VALUE, Long.MAX_VALUE)
          .writes()
          .forEach(write -> all.put(write.key(), write));
    }
    return List.copyOf(all.values());
  }

  private static byte[] columns(byte[] key) {
    return Arrays.copyOfRange(key, StoredKey.SQL_PREFIX_BYTES, key.length);
  }

  /// Returns the key of the range's index that has these columns, clamped to the range.
  private static byte[] keyIn(KeyRange range, byte[] columns) {
    byte[] key = Arrays.copyOf(range.start(), StoredKey.SQL_PREFIX_BYTES + columns.length);
    System.arraycopy(columns, 0, key, StoredKey.SQL_PREFIX_BYTES, columns.length);
    if (Arrays.compareUnsigned(key, range.start()) < 0) {
      return range.start();
    }
    return Arrays.compareUnsigned(key, range.toBefore()) > 0 ? range.toBefore() : key;
  }
}
