package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes of a transaction before it commits, with savepoints: an undo log per savepoint.
///
/// PostgreSQL's semantics: rolling back to a savepoint keeps it and ends those after it; a name may
/// be used again and then hides the older one.
final class WriteBuffer {
  private record Undo(Key key, boolean was, @Nullable Value value, boolean keptKey) {}

  private record Mark(String name, int undone) {}

  private final NavigableMap<Key, Version> writes = new TreeMap<>();
  private final List<Undo> undo = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();
  // Those whose every write has kept the row's keys.
  private final Set<Key> keepingKey = new HashSet<>();
  private long bytes;
  private @Nullable Key first;

  void put(Key key, @Nullable Value value) {
    put(key, value, false);
  }

  void put(Key key, @Nullable Value value, boolean keepsKey) {
    if (first == null) {
      first = key;
    }
    Version before = writes.put(key, new Version(0, value));
    if (!marks.isEmpty()) {
      undo.add(
          new Undo(key, before != null, before == null ? null : before.value(), keepsKey(key)));
    }
    if (!keepsKey) {
      keepingKey.remove(key);
    } else if (before == null) {
      keepingKey.add(key);
    }
    bytes += size(key, value) - (before == null ? 0L : size(key, before.value()));
  }

  private static long size(Key key, @Nullable Value value) {
    return (long) key.bytes().length + (value == null ? 0 : value.bytes().length);
  }

  /// Returns whether all writes of a key have kept the row's keys.
  boolean keepsKey(Key key) {
    return keepingKey.contains(key);
  }

  void savepoint(String name) {
    marks.add(new Mark(name, undo.size()));
  }

  /// @return false if there is no such savepoint
  boolean rollbackTo(String name) {
    int at = depthOf(name);
    if (at < 0) {
      return false;
    }
    for (int i = undo.size(); i > marks.get(at).undone; i--) {
      Undo last = undo.removeLast();
      Version now = writes.get(last.key);
      bytes -= now == null ? 0L : size(last.key, now.value());
      if (last.keptKey) {
        keepingKey.add(last.key);
      } else {
        keepingKey.remove(last.key);
      }
      if (last.was) {
        writes.put(last.key, new Version(0, last.value));
        bytes += size(last.key, last.value);
      } else {
        writes.remove(last.key);
      }
    }
    marks.subList(at + 1, marks.size()).clear();
    return true;
  }

  /// @return false if there is no such savepoint
  boolean release(String name) {
    int at = depthOf(name);
    if (at < 0) {
      return false;
    }
    marks.subList(at, marks.size()).clear();
    if (marks.isEmpty()) {
      undo.clear();
    }
    return true;
  }

  /// Returns how many savepoints are older than one; -1 if there is no such savepoint.
  int depthOf(String name) {
    for (int i = marks.size() - 1; i >= 0; i--) {
      if (marks.get(i).name.equals(name)) {
        return i;
      }
    }
    return -1;
  }

  void clear() {
    writes.clear();
    keepingKey.clear();
    undo.clear();
    marks.clear();
    bytes = 0;
    first = null;
  }

  boolean contains(Key key) {
    return writes.containsKey(key);
  }

  int count() {
    return writes.size();
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  /// Returns the key that was written first; null if none was.
  @Nullable Key first() {
    return first;
  }

  List<Key> keys() {
    return List.copyOf(writes.keySet());
  }

  /// Returns what a key was set to; null if it was not written. A version without a value is a
  /// deletion.
  @Nullable Version get(Key key) {
    return writes.get(key);
  }

  /// Returns how many of the first `most` writes in `span` are deletions: so many rows of a limited
  /// scan may vanish.
  int deletedIn(Span span, boolean reverse, long most) {
    int deleted = 0;
    long seen = 0;
    for (Version version : within(span, reverse).values()) {
      if (seen++ == most) {
        break;
      }
      deleted += version.exists() ? 0 : 1;
    }
    return deleted;
  }

  /// Returns the least key of `span` that is written; null if none is.
  @Nullable Key firstIn(Span span) {
    Key key = writes.ceilingKey(span.start());
    return key != null && span.contains(key) ? key : null;
  }

  private NavigableMap<Key, Version> within(Span span, boolean reverse) {
    Key end = span.end();
    NavigableMap<Key, Version> within =
        end == null
            ? writes.tailMap(span.start(), true)
            : writes.subMap(span.start(), true, end, false);
    return reverse ? within.descendingMap() : within;
  }

  /// Returns the first `limit` rows of `covered` as they are with the own writes. Writes behind
  /// these are not looked at: a range is read in many pages.
  ///
  /// @param rows all that shards have of it, in the order of the scan
  /// @param at the timestamp that own writes are shown with
  List<Row> over(List<Row> rows, Span covered, long at, boolean reverse, int limit) {
    Comparator<Key> order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    List<Row> merged = new ArrayList<>();
    int next = 0;
    for (Map.Entry<Key, Version> own : within(covered, reverse).entrySet()) {
      if (merged.size() >= limit) {
        break;
      }
      for (; next < rows.size() && order.compare(rows.get(next).key(), own.getKey()) <= 0; next++) {
        if (!rows.get(next).key().equals(own.getKey())) {
          merged.add(rows.get(next));
        }
      }
      if (own.getValue().exists()) {
        merged.add(new Row(own.getKey(), new Version(at, own.getValue().value())));
      }
    }
    merged.addAll(rows.subList(next, rows.size()));
    return merged.size() > limit ? merged.subList(0, limit) : merged;
  }
}
