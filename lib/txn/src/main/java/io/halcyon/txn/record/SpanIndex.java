package io.halcyon.txn.record;

import io.halcyon.core.runtime.Lists;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds values by their spans, which may overlap. It keeps them in *runs* of disjoint spans in key
/// order, so a lookup is a binary search of each run. A change copies one run.
///
/// Immutable.
public final class SpanIndex<T> {
  private record Item<T>(Span span, T value) {
    boolean startsAtOrAfter(@Nullable Key end) {
      return end != null && span.start().compareTo(end) >= 0;
    }

    boolean endsAfter(Key key) {
      Key end = span.end();
      return end == null || end.compareTo(key) > 0;
    }
  }

  private final List<List<Item<T>>> runs;

  private SpanIndex(List<List<Item<T>>> runs) {
    this.runs = runs;
  }

  public static <T> SpanIndex<T> empty() {
    return new SpanIndex<>(List.of());
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  public SpanIndex<T> with(Span span, T value) {
    int index = 0;
    while (index < runs.size() && !overlapping(runs.get(index), span).isEmpty()) {
      index++;
    }
    List<Item<T>> old = index < runs.size() ? runs.get(index) : List.of();
    List<Item<T>> run = new ArrayList<>(old);
    run.add(first(old, item -> item.endsAfter(span.start())), new Item<>(span, value));
    return replacing(index, run);
  }

  /// Removes the value that was added with this span and matches, if there is one.
  public SpanIndex<T> without(Span span, Predicate<T> which) {
    for (int index = 0; index < runs.size(); index++) {
      List<Item<T>> old = runs.get(index);
      int at = first(old, item -> item.endsAfter(span.start()));
      if (at < old.size() && old.get(at).span().equals(span) && which.test(old.get(at).value())) {
        List<Item<T>> run = new ArrayList<>(old);
        run.remove(at);
        return replacing(index, run);
      }
    }
    return this;
  }

  private SpanIndex<T> replacing(int index, List<Item<T>> run) {
    List<List<Item<T>>> changed = new ArrayList<>(runs);
    if (index == runs.size()) {
      changed.add(run);
    } else if (run.isEmpty()) {
      changed.remove(index);
    } else {
      changed.set(index, run);
    }
    return new SpanIndex<>(changed);
  }

  /// Returns the values whose spans contain a key.
  public List<T> containing(Key key) {
    List<T> found = List.of();
    for (List<Item<T>> run : runs) {
      int at = first(run, item -> item.endsAfter(key));
      if (at < run.size() && run.get(at).span().start().compareTo(key) <= 0) {
        found = new ArrayList<>(found);
        found.add(run.get(at).value());
      }
    }
    return found;
  }

  /// Returns the values whose spans overlap `span`, as runs of disjoint spans in key order. The
  /// runs are views, so the cost does not depend on their length.
  public List<List<T>> runs(Span span) {
    List<List<T>> found = new ArrayList<>();
    for (List<Item<T>> run : runs) {
      List<Item<T>> items = overlapping(run, span);
      if (!items.isEmpty()) {
        found.add(values(items));
      }
    }
    return found;
  }

  public List<T> values() {
    List<T> all = new ArrayList<>();
    runs.forEach(run -> all.addAll(Lists.map(run, Item::value)));
    return all;
  }

  /// Returns the least part of `span` that holds all of its indexed keys; null if there are none.
  public @Nullable Span within(Span span) {
    Span found = null;
    for (List<Item<T>> run : runs) {
      List<Item<T>> items = overlapping(run, span);
      if (!items.isEmpty()) {
        found = Span.cover(found, items.getFirst().span().hull(items.getLast().span()));
      }
    }
    return Span.intersection(found, span);
  }

  private static <T> List<T> values(List<Item<T>> items) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return items.get(index).value();
      }

      @Override
      public int size() {
        return items.size();
      }
    };
  }

  private static <T> List<Item<T>> overlapping(List<Item<T>> run, Span span) {
    int from = first(run, item -> item.endsAfter(span.start()));
    return run.subList(from, Math.max(from, first(run, item -> item.startsAtOrAfter(span.end()))));
  }

  /// Returns the position of the first item that matches; all later ones must match too.
  private static <T> int first(List<Item<T>> run, Predicate<Item<T>> matches) {
    int low = 0;
    int high = run.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (matches.test(run.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
