package io.halcyon.raftstorage.engine.read;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adjacent subranges of about equal work, which cover a range or its beginning.
///
/// @param boundaries the keys between the subranges, ascending; at least one
/// @param resumeKey the key after the last subrange; null if that ends with the range
public record RangeDivision(List<byte[]> boundaries, byte @Nullable [] resumeKey) {
  // Not compact: javac drops the annotation of an array parameter of a compact constructor.
  public RangeDivision(List<byte[]> boundaries, byte @Nullable [] resumeKey) {
    this.boundaries = List.copyOf(boundaries);
    this.resumeKey = resumeKey;
  }
}
