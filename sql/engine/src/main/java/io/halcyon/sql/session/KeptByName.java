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

/// Prepared statements, portals or cursors of a session, and the memory for them. Owned by its
/// thread.
///
/// @param <T> what is kept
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

  /// Keeps something, in place of what has had the name.
  ///
  /// @param size in bytes
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is no memory; then the name has nothing
  public void put(String name, T value, long size) {
    var _ = remove(name);
    resize(size);
    kept.put(name, new Kept<>(value, size));
  }

  /// Returns what sets the bytes that the current holder of a name takes beyond its size. That
  /// returns false if there is no memory, or once the holder is gone.
  @SuppressWarnings("ReferenceEquality") // a later holder may look alike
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

  /// Keeps something that counts for as much as what has the name now.
  public void replace(String name, T value) {
    kept.computeIfPresent(name, (_, before) -> new Kept<>(value, before.bytes));
  }

  /// Returns what has had the name.
  public @Nullable T remove(String name) {
    Kept<T> gone = kept.remove(name);
    if (gone == null) {
      return null;
    }
    resize(-gone.bytes);
    return gone.value;
  }

  /// Removes all; returns them.
  public List<T> clear() {
    List<T> all = Lists.map(List.copyOf(kept.values()), Kept::value);
    kept.clear();
    resize(-bytes);
    return all;
  }

  /// Returns whether there is one of some kind.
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

  /// Removes all but the one whose name is empty.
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
