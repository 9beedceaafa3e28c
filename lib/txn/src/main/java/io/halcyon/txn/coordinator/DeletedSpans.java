package io.halcyon.txn.coordinator;

import io.halcyon.core.command.Command;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The spans in which reads have found no rows, because the attempt has deleted all that the shards
/// have. Later reads skip them, or a loop that takes the first row would be quadratic
/// (docs/internals/two-phase-commit.md#deleted-spans).
///
/// The spans hold for one snapshot. Only a read that sees all writes adds one, and only reads that
/// see at least those writes skip it. The attempt must report each write ([#onWrite]), and each
/// rollback of writes ([#clear]). Forgetting a span changes no result.
final class DeletedSpans {
  /// Fewer deleted rows cost too little to be remembered.
  private static final int ROWS_MIN = 16;

  private static final int SPANS_MAX = 1_024;

  // By their starts. They neither overlap nor touch.
  private final NavigableMap<Key, Span> spans = new TreeMap<>();
  // The same spans, the least recently used first.
  private final SequencedSet<Span> byUse = new LinkedHashSet<>();
  private long snapshot;
  // The command of the last write, and of the last one that the spans may depend on.
  private long lastWrite;
  private long lastWriteSeen;
  private long readCommand = Command.LATEST;

  /// See [WriteBuffer#readAsOf].
  void readAsOf(long command) {
    readCommand = command;
  }

  /// Returns a span without the deleted span with which a read of it begins; null if none is left.
  ///
  /// @param at the read's snapshot; 0 if it is not chosen yet
  @Nullable Span skip(Span span, boolean reverse, long at) {
    if (spans.isEmpty() || at != snapshot || readCommand <= lastWriteSeen) {
      return span;
    }
    Key end = span.end();
    Map.Entry<Key, Span> first =
        !reverse
            ? spans.floorEntry(span.start())
            : end == null ? spans.lastEntry() : spans.lowerEntry(end);
    Span deleted = first == null ? null : Span.intersection(first.getValue(), span);
    if (first == null || deleted == null || (reverse && !Objects.equals(deleted.end(), end))) {
      return span;
    }
    byUse.addLast(first.getValue());
    return deleted.equals(span) ? null : span.without(deleted);
  }

  /// Remembers the gaps between the rows of a read, if deletions have made them.
  ///
  /// @param stored the shards' rows from the start of `read` on, in the order of the read
  /// @param visible all rows of `read` after the attempt's writes, in the same order
  void onRead(Span read, boolean reverse, long at, List<Row> stored, List<Row> visible) {
    if (readCommand <= lastWrite) {
      return;
    }
    int next = 0;
    for (int gap = 0; gap <= visible.size() && next < stored.size(); gap++) {
      Key after = gap < visible.size() ? visible.get(gap).key() : null;
      int deleted = 0;
      for (; next < stored.size(); next++) {
        Key key = stored.get(next).key();
        int order = after == null ? -1 : reverse ? after.compareTo(key) : key.compareTo(after);
        if (order > 0) {
          break;
        }
        deleted += order < 0 && read.contains(key) ? 1 : 0;
      }
      if (deleted > 0) {
        Key before = gap > 0 ? visible.get(gap - 1).key() : null;
        add(reverse ? between(after, before, read) : between(before, after, read), deleted, at);
      }
    }
  }

  /// @param low null for the start of `within`
  /// @param high null for its end
  private static Span between(@Nullable Key low, @Nullable Key high, Span within) {
    return new Span(low == null ? within.start() : low.next(), high == null ? within.end() : high);
  }

  private void add(Span gap, int rows, long at) {
    if (rows < ROWS_MIN && (at != snapshot || touching(gap) == null)) {
      return;
    }
    if (at != snapshot) {
      clear();
      snapshot = at;
    }
    lastWriteSeen = lastWrite;
    Span joined = gap;
    for (Span other = touching(joined); other != null; other = touching(joined)) {
      remove(other);
      joined = joined.hull(other);
    }
    put(joined);
  }

  /// Returns the last span that overlaps or touches a span; null if none does.
  private @Nullable Span touching(Span span) {
    Map.Entry<Key, Span> last =
        span.end() == null ? spans.lastEntry() : spans.floorEntry(span.end());
    if (last == null) {
      return null;
    }
    Key end = last.getValue().end();
    return end == null || end.compareTo(span.start()) >= 0 ? last.getValue() : null;
  }

  void onWrite(TxnCommand.Put put) {
    lastWrite = Math.max(lastWrite, put.command().number());
    if (put.value() != null) {
      divideAt(put.key());
    }
  }

  private void divideAt(Key key) {
    Map.Entry<Key, Span> entry = spans.floorEntry(key);
    if (entry == null || !entry.getValue().contains(key)) {
      return;
    }
    Span span = entry.getValue();
    remove(span);
    if (!key.equals(span.start())) {
      put(between(null, key, span));
    }
    if (span.contains(key.next())) {
      put(between(key, null, span));
    }
  }

  void clear() {
    spans.clear();
    byUse.clear();
  }

  private void put(Span span) {
    spans.put(span.start(), span);
    byUse.add(span);
    if (spans.size() > SPANS_MAX) {
      remove(byUse.getFirst());
    }
  }

  private void remove(Span span) {
    spans.remove(span.start());
    byUse.remove(span);
  }
}
