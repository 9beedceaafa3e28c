package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.encoding.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A fragment with the subranges of a request's range that it reads, so that one request serves
/// many ranges. A shard that is resolving intent batches reads the gaps between the ranges too.
///
/// Layout: `127 | count | start and end of each range, each length-prefixed | fragment`.
///
/// @param ranges ascending and disjoint
public record MultiRangeFragment(List<KeyRange> ranges, byte[] fragment) {
  /// No {@link Fragment} begins with it.
  private static final int TAG = 127;

  public MultiRangeFragment {
    ranges = List.copyOf(ranges);
  }

  public byte[] toBytes() {
    ByteSink out = new ByteSink();
    out.octet(TAG);
    out.unsigned(ranges.size());
    for (KeyRange range : ranges) {
      for (byte[] key : List.of(range.start(), range.toBefore())) {
        out.unsigned(key.length);
        out.bytes(key);
      }
    }
    out.bytes(fragment);
    return out.toBytes();
  }

  /// Decodes a request, with its ranges clipped to two keys. A plain fragment reads the whole
  /// range.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the bytes are corrupt
  public static MultiRangeFragment of(byte[] bytes, byte[] start, byte[] end) {
    ByteSource in = new ByteSource(bytes);
    if (in.octet() != TAG) {
      return new MultiRangeFragment(List.of(new KeyRange(start, end, null)), bytes);
    }
    List<KeyRange> ranges = new ArrayList<>();
    for (long left = in.unsigned(); left > 0; left--) {
      byte[] from = in.slice((int) in.unsigned()).rest();
      byte[] to = in.slice((int) in.unsigned()).rest();
      from = Arrays.compareUnsigned(from, start) < 0 ? start : from;
      to = Arrays.compareUnsigned(to, end) > 0 ? end : to;
      if (Arrays.compareUnsigned(from, to) < 0) {
        ranges.add(new KeyRange(from, to, null));
      }
    }
    return new MultiRangeFragment(ranges, in.rest());
  }
}
