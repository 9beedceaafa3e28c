package io.halcyon.sql.settings;

import io.halcyon.sql.memory.PreparedMemory;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers for a session's settings, and what its savepoints keep of them, in the memory that all
/// sessions share. What is set is added up as if nothing went; only when that passes the
/// reservation are they counted. Owned by the session's thread.
public final class SettingMemory {
  /// So much is not reserved: few sessions ever have more.
  private static final long FREE_BYTES = 32 << 10;

  private static final int PLACE_BYTES = 40;
  private static final int TEXT_BYTES = 48;

  private final LongSupplier count;
  private @Nullable PreparedMemory memory;
  private long atMost;
  private long reserved;

  /// @param count returns what they take now
  SettingMemory(LongSupplier count) {
    this.count = count;
  }

  /// Returns what some maps of settings take; what they share counts once.
  static long of(Stream<Map<String, String>> maps) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    long bytes = 0;
    for (Map<String, String> map : maps.filter(seen::add).toList()) {
      bytes += places(map.size());
      for (Map.Entry<String, String> each : map.entrySet()) {
        bytes += seen.add(each.getKey()) ? of(each.getKey()) : 0;
        bytes += seen.add(each.getValue()) ? of(each.getValue()) : 0;
      }
    }
    return bytes;
  }

  static long of(String text) {
    return TEXT_BYTES + 2L * text.length();
  }

  /// Returns what so many settings take in a map, without their names and values.
  static long places(int count) {
    return (long) PLACE_BYTES * count;
  }

  /// Begins to reserve.
  ///
  /// @throws SqlError 53200 if there is no room for those that there are
  public void keepIn(PreparedMemory shared) {
    memory = shared;
    recount(0);
  }

  /// Is called before they may take so many bytes more.
  ///
  /// @throws SqlError 53200 if there is no room for that
  void grow(long bytes) {
    if (atMost + bytes <= FREE_BYTES + reserved) {
      atMost += bytes;
    } else {
      recount(bytes);
    }
  }

  /// Gives back what is not needed any more.
  void shrink() {
    if (reserved > 0) {
      atMost = count.getAsLong();
      reserve(Math.min(reserved, wanted(atMost)));
    }
  }

  private void recount(long more) {
    long bytes = count.getAsLong() + more;
    reserve(wanted(bytes));
    atMost = bytes;
  }

  /// A quarter more, so that counting costs a constant time for each byte that is set.
  private static long wanted(long bytes) {
    return Math.max(0, bytes + bytes / 4 - FREE_BYTES);
  }

  private void reserve(long bytes) {
    if (memory != null) {
      memory.change(bytes - reserved, reserved, PreparedMemory.Use.SETTINGS);
      reserved = bytes;
    }
  }

  /// Gives back all.
  public void close() {
    reserve(0);
    memory = null;
  }
}
