package io.halcyon.sql.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The leading writes that a transaction has buffered in a range, in key order.
///
/// @param next the key of the first write that did not fit; null if the range has no more
public record WritePage(List<Write> writes, byte @Nullable [] next) {
  public static final WritePage EMPTY = new WritePage(List.of(), null);

  /// @param value null for a deletion
  public record Write(byte[] key, byte @Nullable [] value) {
    /// The approximate size of a write's framing in a request.
    private static final int OVERHEAD_BYTES = 8;

    public long bytes() {
      return (long) OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    }
  }

  /// Takes writes until the next would exceed a limit, and at least one.
  ///
  /// @param all in key order
  /// @param converter returns null for a write that the read does not see
  public static <T> WritePage of(
      Iterator<T> all, Function<T, @Nullable Write> converter, int countMax, long bytesMax) {
    List<Write> writes = new ArrayList<>();
    long bytes = 0;
    while (all.hasNext()) {
      Write write = converter.apply(all.next());
      if (write == null) {
        continue;
      }
      bytes += write.bytes();
      if (!writes.isEmpty() && (writes.size() >= countMax || bytes > bytesMax)) {
        return new WritePage(writes, write.key());
      }
      writes.add(write);
    }
    return new WritePage(writes, null);
  }
}
