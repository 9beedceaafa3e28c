package io.halcyon.txn.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys from `start` (inclusive) to `end` (exclusive). A null `end` means no upper limit.
///
/// A single-key span is a special case ({@link #isPoint}), because points are read without an
/// iterator.
public record Span(Key start, @Nullable Key end) {
  /// Returns the span of one key.
  public static Span point(Key key) {
    return new Span(key, key.next());
  }

  /// Returns whether this span holds exactly one key.
  public boolean isPoint() {
    Key last = end;
    if (last == null || last.bytes().length != start.bytes().length + 1) {
      return false;
    }
    byte[] bytes = last.bytes();
    int length = start.bytes().length;
    return bytes[length] == 0 && Arrays.equals(bytes, 0, length, start.bytes(), 0, length);
  }

  public boolean contains(Key key) {
    Key last = end;
    return start.compareTo(key) <= 0 && (last == null || key.compareTo(last) < 0);
  }

  /// Returns whether the spans have a key in common.
  public boolean overlaps(Span other) {
    Key last = end;
    Key otherLast = other.end;
    return (otherLast == null || start.compareTo(otherLast) < 0)
        && (last == null || other.start.compareTo(last) < 0);
  }

  /// Returns the smallest span that contains both spans.
  public Span hull(Span other) {
    Key last = end;
    Key otherLast = other.end;
    Key least = start.compareTo(other.start) <= 0 ? start : other.start;
    if (last == null || otherLast == null) {
      return new Span(least, null);
    }
    return new Span(least, last.compareTo(otherLast) >= 0 ? last : otherLast);
  }

  /// Returns the smallest span that contains both spans, where null stands for no keys.
  public static @Nullable Span cover(@Nullable Span one, @Nullable Span other) {
    return one == null ? other : other == null ? one : one.hull(other);
  }

  /// Returns the keys that are in both spans; null if there are none.
  public static @Nullable Span intersection(@Nullable Span one, Span other) {
    if (one == null || !one.overlaps(other)) {
      return null;
    }
    Key start = one.start.compareTo(other.start) >= 0 ? one.start : other.start;
    Key end = one.end;
    Key otherEnd = other.end;
    return new Span(
        start, end == null || (otherEnd != null && otherEnd.compareTo(end) < 0) ? otherEnd : end);
  }

  /// Returns this span without `part`, which must be a prefix or a suffix of it.
  public Span without(Span part) {
    return part.start.equals(start) && part.end != null
        ? new Span(part.end, end)
        : new Span(start, part.start);
  }

  @Override
  public String toString() {
    return isPoint() ? start.toString() : "[" + start + ", " + (end == null ? "∞" : end) + ")";
  }
}
