package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import org.jspecify.annotations.Nullable;

/// Takes the place of a {@link Fragment}, and asks each shard for one page that is a {@link
/// KeySample} of the range.
///
/// Layout: `126 | blocks | keys | seed`.
///
/// @param blocks how many blocks of adjacent keys to read
/// @param keys how many of their keys to return, at most
public record SampleRequest(int blocks, int keys, long seed) {

  /// No {@link Fragment} begins with it.
  private static final int TAG = 126;

  private static final int BLOCKS_MIN = 16;
  private static final int KEYS_MIN = 500;
  private static final int COUNT_MAX = 100_000;

  /// Returns the request for a part of the rows, such as a partition or a shard. The part returns
  /// twice its share of the keys, because it may have more rows than expected.
  public SampleRequest forShare(double share) {
    return new SampleRequest(
        Math.min(blocks, Math.max(BLOCKS_MIN, (int) Math.ceil(share * blocks))),
        Math.min(keys, Math.max(KEYS_MIN, (int) Math.ceil(2 * share * keys))),
        seed);
  }

  public byte[] toBytes() {
    ByteSink out = new ByteSink();
    out.octet(TAG);
    out.unsigned(blocks);
    out.unsigned(keys);
    out.fixed64(seed);
    return out.toBytes();
  }

  /// Returns null if the bytes are a fragment instead.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the bytes are corrupt
  public static @Nullable SampleRequest of(byte[] bytes) {
    ByteSource in = new ByteSource(bytes);
    return in.octet() == TAG ? new SampleRequest(count(in), count(in), in.fixed64()) : null;
  }

  private static int count(ByteSource in) {
    long count = in.unsigned();
    if (count < 1 || count > COUNT_MAX) {
      throw ValueCodec.corrupted("sample request");
    }
    return (int) count;
  }
}
