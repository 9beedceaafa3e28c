package io.halcyon.sql.auth.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Determines which parts of a statement can execute: the statement itself, and every `WITH` query
/// reachable from it. An instance serves the binding of one statement.
final class StatementParts {
  private final Part root = new Part();
  private final IdentityHashMap<Object, Part> commonTables = new IdentityHashMap<>(0);
  private Part current = root;

  static final class Part {
    private final List<Part> reads = new ArrayList<>(0);
  }

  /// A value recorded while a part was being bound.
  record PartValue<T>(Part part, T value) {}

  <T> PartValue<T> attach(T value) {
    return new PartValue<>(current, value);
  }

  <T> T inCommonTable(Object table, Supplier<T> binding) {
    Part outer = current;
    current = partOf(table);
    try {
      return binding.get();
    } finally {
      current = outer;
    }
  }

  void readsCommonTable(Object table) {
    current.reads.add(partOf(table));
  }

  private Part partOf(Object table) {
    return commonTables.computeIfAbsent(table, _ -> new Part());
  }

  /// Returns the values recorded in the parts that can execute.
  <T> List<T> reachable(List<PartValue<T>> all) {
    Set<Part> running = commonTables.isEmpty() ? Set.of(root) : reached();
    List<T> values = new ArrayList<>(all.size());
    for (PartValue<T> each : all) {
      if (running.contains(each.part())) {
        values.add(each.value());
      }
    }
    return values;
  }

  private Set<Part> reached() {
    Set<Part> reached = new HashSet<>();
    Deque<Part> left = new ArrayDeque<>(List.of(root));
    for (Part part = left.poll(); part != null; part = left.poll()) {
      if (reached.add(part)) {
        left.addAll(part.reads);
      }
    }
    return reached;
  }
}
