package io.halcyon.router.history;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The timestamps that readers use, each registered until the end of a period. It retains the
/// oldest few of each period, with the names of their readers. Not thread-safe.
final class OldestUses {
  private static final int READERS_MAX = 8;
  private static final int NAME_CHARS_MAX = 400;

  private final TreeMap<Long, Map<String, Long>> byPeriod = new TreeMap<>();

  void add(long untilPeriod, String reader, long time) {
    Map<String, Long> uses = byPeriod.computeIfAbsent(untilPeriod, _ -> new HashMap<>());
    uses.merge(shortened(reader), time, Math::min);
    if (uses.size() > READERS_MAX) {
      uses.remove(Collections.max(uses.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
  }

  static String shortened(String reader) {
    return reader.substring(0, Math.min(reader.length(), NAME_CHARS_MAX));
  }

  /// Returns each reader's oldest time that is still registered in `period`, and discards earlier
  /// periods.
  Map<String, Long> byReader(long period) {
    byPeriod.headMap(period).clear();
    Map<String, Long> oldest = new TreeMap<>();
    byPeriod
        .values()
        .forEach(uses -> uses.forEach((name, at) -> oldest.merge(name, at, Math::min)));
    return oldest;
  }

  OptionalLong oldest(long period) {
    return byReader(period).values().stream().mapToLong(Long::longValue).min();
  }
}
