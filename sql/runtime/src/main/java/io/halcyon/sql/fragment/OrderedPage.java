package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.encoding.KeyRange;
import org.jspecify.annotations.Nullable;

/// The response to an ordered {@link Lookup}. It names the rest of the range itself, because the
/// paging of fragments goes only forwards, and reads ahead.
///
/// Layout: `discarded | 0 or 1, start, end | output`.
///
/// @param rest the part of the range that was not read; null if there is none. It is the whole
///   range if intents keep the shard from reading it
/// @param discarded the number of rows that were counted for an {@link Lookup.Offset}
/// @param output as {@link FragmentOutput} reads it. Its skipped keys follow its rows in the order
public record OrderedPage(@Nullable KeyRange rest, long discarded, byte[] output) {
  byte[] toBytes() {
    ByteSink out = new ByteSink();
    out.unsigned(discarded);
    out.octet(rest == null ? 0 : 1);
    if (rest != null) {
      FragmentJoin.sized(rest.start(), out);
      FragmentJoin.sized(rest.toBefore(), out);
    }
    out.bytes(output);
    return out.toBytes();
  }

  /// @param requested the range of the request
  public static OrderedPage of(byte[] bytes, KeyRange requested) {
    ByteSource in = new ByteSource(bytes);
    long discarded = in.unsigned();
    KeyRange rest =
        in.octet() == 0
            ? null
            : requested.between(FragmentJoin.sized(in).rest(), FragmentJoin.sized(in).rest());
    return new OrderedPage(rest, discarded, in.rest());
  }
}
