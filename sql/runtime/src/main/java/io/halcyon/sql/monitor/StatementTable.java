package io.halcyon.sql.monitor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The counters of statements at one router, bounded in entries and text size. Thread-safe; only a
/// statement's first execution takes the lock and is normalized.
///
/// When the table is full, the tenth of the entries with the least recent execution time is
/// evicted.
final class StatementTable {
  static final int ENTRIES_MAX = 5_000;

  /// In UTF-8 all texts still fit into one message between routers.
  static final int CHARS_MAX = 4 << 20;

  private static final double KEPT_SHARE = 0.9;

  /// The factor by which an entry's weight decays at each eviction.
  private static final double DECAY = 0.95;

  private final Map<StatementKey, Entry> entries = new ConcurrentHashMap<>();
  // These, and the entries' weights, are guarded by this object's lock.
  private long chars;
  private long evictions;
  private long resetMillis;

  private static final class Entry {
    final StatementKey key;
    final String text;
    final Counters counters = new Counters();
    double weight;
    long weighedNanos;

    Entry(StatementKey key, String text) {
      this.key = key;
      this.text = text;
    }

    int chars() {
      return text.length() + key.user().length();
    }
  }

  Counters of(StatementKey key, StatementText text) {
    Entry known = entries.get(key);
    return (known == null ? insert(new Entry(key, text.normalized())) : known).counters;
  }

  private synchronized Entry insert(Entry entry) {
    Entry known = entries.get(entry.key);
    if (known != null) {
      return known;
    }
    if (entries.size() >= ENTRIES_MAX || chars + entry.chars() > CHARS_MAX) {
      evict();
    }
    entries.put(entry.key, entry);
    chars += entry.chars();
    return entry;
  }

  private void evict() {
    List<Entry> all = new ArrayList<>(entries.values());
    for (Entry entry : all) {
      long nanos = entry.counters.get(Counter.NANOS);
      entry.weight = entry.weight * DECAY + (double) (nanos - entry.weighedNanos);
      entry.weighedNanos = nanos;
    }
    all.sort(Comparator.comparingDouble(entry -> -entry.weight));
    while (entries.size() > KEPT_SHARE * ENTRIES_MAX || chars > KEPT_SHARE * CHARS_MAX) {
      remove(all.removeLast());
    }
    evictions++;
  }

  private void remove(Entry entry) {
    entries.remove(entry.key);
    chars -= entry.chars();
  }

  synchronized void reset(StatementKey pattern, long nowMillis) {
    entries.values().stream()
        .filter(entry -> pattern.matches(entry.key))
        .toList()
        .forEach(this::remove);
    if (pattern.equals(new StatementKey("", 0, 0))) {
      evictions = 0;
      resetMillis = nowMillis;
    }
  }

  void addTo(StatisticsReport report) {
    synchronized (this) {
      report.addEvictions(evictions);
      report.incompleteBefore(resetMillis);
    }
    for (Entry entry : entries.values()) {
      if (entry.counters.get(Counter.CALLS) > 0) {
        report.add(entry.key, entry.text, entry.counters.toList());
      }
    }
  }
}
