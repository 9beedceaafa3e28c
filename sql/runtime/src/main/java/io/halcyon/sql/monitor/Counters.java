package io.halcyon.sql.monitor;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/// A value for each {@link Counter}. Thread-safe without a lock, so a reader may see a part of one
/// execution's updates.
@SuppressWarnings("EnumOrdinal") // the order of Counter is fixed
public final class Counters {
  private static final List<Counter> ALL = List.of(Counter.values());

  private final AtomicLongArray values = new AtomicLongArray(ALL.size());

  public long get(Counter counter) {
    return values.get(counter.ordinal());
  }

  /// Adds a value to a sum, or updates a minimum or maximum.
  public void add(Counter counter, long value) {
    if (value == 0) {
      return;
    }
    long known;
    long next;
    do {
      known = get(counter);
      next = counter.combine(known, value);
    } while (next != known && !values.compareAndSet(counter.ordinal(), known, next));
  }

  /// Adds the {@link #toList} of another router, which may know more or fewer counters.
  public void addAll(List<Long> other) {
    for (int i = 0; i < Math.min(other.size(), ALL.size()); i++) {
      add(ALL.get(i), other.get(i));
    }
  }

  public List<Long> toList() {
    return ALL.stream().map(this::get).toList();
  }

  void reset(long nowMillis) {
    ALL.forEach(counter -> values.set(counter.ordinal(), 0));
    add(Counter.ZEROED_MILLIS, nowMillis);
  }
}
