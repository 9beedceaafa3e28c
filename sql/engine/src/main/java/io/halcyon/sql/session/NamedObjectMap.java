package io.halcyon.sql.session;

import io.halcyon.core.memory.MemoryReservation;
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
public final class NamedObjectMap<T> {
  private record SizedEntry<T>(T value, long bytes) {}

  private final PreparedMemory memory;
  private final Map<String, SizedEntry<T>> entries = new HashMap<>();
  private final MemoryReservation reservation;

  NamedObjectMap(PreparedMemory memory) {
    this.memory = memory;
    this.reservation = memory.newReservation();
  }

  public @Nullable T get(String name) {
    SizedEntry<T> found = entries.get(name);
    return found == null ? null : found.value;
  }

  /// Adds an entry, replacing any entry with the same name.
  ///
  /// @param size in bytes
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is not enough memory; the name then has
  ///   no entry
  public void put(String name, T value, long size) {
    var _ = remove(name);
    memory.resize(reservation, reservation.bytes() + size, PreparedMemory.Use.STATEMENTS);
    entries.put(name, new SizedEntry<>(value, size));
  }

  /// Returns a callback that sets how many bytes the name's current entry uses beyond its initial
  /// size. The callback returns false if there is not enough memory, or once the entry is removed.
  @SuppressWarnings("ReferenceEquality") // a later entry may be equal
  public LongPredicate extraMemory(String name) {
    SizedEntry<T> first = Objects.requireNonNull(entries.get(name));
    return extra -> {
      SizedEntry<T> now = entries.get(name);
      long size = first.bytes + extra;
      if (now == null
          || now.value != first.value
          || !memory.tryResize(reservation, reservation.bytes() + size - now.bytes)) {
        return false;
      }
      entries.put(name, new SizedEntry<>(now.value, size));
      return true;
    };
  }

  /// Replaces an entry, keeping its accounted size.
  public void replace(String name, T value) {
    entries.computeIfPresent(name, (_, before) -> new SizedEntry<>(value, before.bytes));
  }

  /// Removes an entry and returns it; null if there is none.
  public @Nullable T remove(String name) {
    SizedEntry<T> gone = entries.remove(name);
    if (gone == null) {
      return null;
    }
    reservation.shrink(gone.bytes);
    return gone.value;
  }

  /// Removes all entries and returns them.
  public List<T> clear() {
    List<T> all = Lists.map(List.copyOf(entries.values()), SizedEntry::value);
    entries.clear();
    reservation.releaseAll();
    return all;
  }

  /// Returns whether any entry matches.
  public boolean any(Predicate<T> kind) {
    return Lists.any(entries.values(), each -> kind.test(each.value));
  }

  public Stream<T> values() {
    return entries.values().stream().map(SizedEntry::value);
  }

  void removeIf(Predicate<T> kind) {
    if (any(kind)) {
      Map.copyOf(entries)
          .forEach((name, each) -> {
            if (kind.test(each.value)) {
              var _ = remove(name);
            }
          });
    }
  }

  /// Removes all entries except the unnamed one.
  void removeNamed() {
    List.copyOf(entries.keySet()).stream().filter(name -> !name.isEmpty()).forEach(this::remove);
  }
}
