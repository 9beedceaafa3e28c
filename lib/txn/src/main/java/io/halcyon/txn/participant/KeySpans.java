package io.halcyon.txn.participant;

import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A few disjoint spans that cover any number of keys: one for each index of a table, or for each
/// shorter prefix if those are too many.
final class KeySpans {
  private static final int SPANS_MAX = 64;

  private final NavigableMap<Key, Span> byPrefix = new TreeMap<>();
  private int prefixBytes = StoredKey.SQL_PREFIX_BYTES;

  void add(Key key) {
    byPrefix.merge(prefix(key), Span.point(key), Span::hull);
    while (byPrefix.size() > SPANS_MAX) {
      List<Span> spans = List.copyOf(byPrefix.values());
      byPrefix.clear();
      prefixBytes--;
      spans.forEach(span -> byPrefix.merge(prefix(span.start()), span, Span::hull));
    }
  }

  private Key prefix(Key key) {
    return new Key(Arrays.copyOf(key.bytes(), prefixBytes));
  }

  boolean contains(Key key) {
    Span span = byPrefix.get(prefix(key));
    return span != null && span.contains(key);
  }

  /// Returns the least span that holds the covered keys of `span`; null if there are none.
  @Nullable Span within(Span span) {
    Span found = null;
    for (Span own : byPrefix.values()) {
      found = hull(found, intersection(own, span));
    }
    return found;
  }

  boolean isEmpty() {
    return byPrefix.isEmpty();
  }

  Span first() {
    return byPrefix.values().iterator().next();
  }

  /// Cuts off the keys of the first span that lie before `resume`; all of them if it is null.
  void advance(@Nullable Key resume) {
    if (resume == null) {
      byPrefix.pollFirstEntry();
    } else {
      byPrefix.put(byPrefix.firstKey(), new Span(resume, first().end()));
    }
  }

  static @Nullable Span hull(@Nullable Span one, @Nullable Span other) {
    return one == null ? other : other == null ? one : one.hull(other);
  }

  static @Nullable Span intersection(@Nullable Span one, Span other) {
    if (one == null || !one.overlaps(other)) {
      return null;
    }
    Key start = one.start().compareTo(other.start()) >= 0 ? one.start() : other.start();
    Key end = one.end();
    Key otherEnd = other.end();
    return new Span(
        start, end == null || (otherEnd != null && otherEnd.compareTo(end) < 0) ? otherEnd : end);
  }
}
