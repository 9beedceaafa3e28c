package io.halcyon.sql.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.memory.PreparedMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A session's prepared statements, portals or cursors by name, with memory accounting. Owned by
/// the session's thread.
///
/// @param <T> the type of the entries
public final class KeptByName<T> {
  private record Kept<T>(T value, long bytes) {}

  private final PreparedMemory memory;
  private final Map<String, Kept<T>> kept = new HashMap<>();
  private long bytes;

  KeptByName(PreparedMemory memory) {
    this.memory = memory;
  }

  public @Nullable T get(String name) {
    Kept<T> found = kept.get(name);
    return found == null ? null : found.value;
  }

  /// Adds an entry, replacing any entry with the same name.
  ///
  /// @param size in bytes
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is not enough memory; the name then has
  ///   no entry
  public void put(String name, T value, long size) {
    var _ = remove(name);
    resize(size);
    kept.put(name, new Kept<>(value, size));
  }

  /// Returns a callback that sets how many bytes the name's current entry uses beyond its initial
  /// size. The callback returns false if there is not enough memory, or once the entry is removed.
  @SuppressWarnings("ReferenceEquality") // a later entry may be equal
  public LongPredicate extraMemory(String name) {
    Kept<T> first = Objects.requireNonNull(kept.get(name));
    return extra -> {
      Kept<T> now = kept.get(name);
      long size = first.bytes + extra;
      if (now == null || now.value != first.value || !memory.tryChange(size - now.bytes, bytes)) {
        return false;
      }
      bytes += size - now.bytes;
      kept.put(name, new Kept<>(now.value, size));
      return true;
    };
  }

  /// Replaces an entry, keeping its accounted size.
  public void replace(String name, T value) {
    kept.computeIfPresent(name, (_, before) -> new Kept<>(value, before.bytes));
  }

  /// Removes an entry and returns it; null if there is none.
  public @Nullable T remove(String name) {
    Kept<T> gone = kept.remove(name);
    if (gone == null) {
      return null;
    }
    resize(-gone.bytes);
    return gone.value;
  }

  /// Removes all entries and returns them.
  public List<T> clear() {
    List<T> all = Lists.map(List.copyOf(kept.values()), Kept::value);
    kept.clear();
    resize(-bytes);
    return all;
  }

  /// Returns whether any entry matches.
  public boolean any(Predicate<T> kind) {
    return Lists.any(kept.values(), each -> kind.test(each.value));
  }

  Stream<T> values() {
    return kept.values().stream().map(Kept::value);
  }

  void removeIf(Predicate<T> kind) {
    if (any(kind)) {
      Map.copyOf(kept)
          .forEach((name, each) -> {
            if (kind.test(each.value)) {
              var _ = remove(name);
            }
          });
    }
  }

  /// Removes all entries except the unnamed one.
  void removeNamed() {
    List.copyOf(kept.keySet()).stream().filter(name -> !name.isEmpty()).forEach(this::remove);
  }

  private void resize(long count) {
    if (count != 0) {
      memory.change(count, bytes, PreparedMemory.Use.STATEMENTS);
      bytes += count;
    }
  }
}
