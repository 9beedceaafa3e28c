package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes to one source of a [StreamCheck]. Not thread-safe.
final class SourceWrites {
  /// A write of a value.
  record Write(long value, Transaction transaction) {}

  private final Map<Long, Write> byValue = new HashMap<>();
  private final NavigableMap<Long, List<Write>> acknowledged = new TreeMap<>();
  private final Map<Long, Long> firstDeliveryNanos = new HashMap<>();

  void add(long value, Transaction transaction) {
    Write write = new Write(value, transaction);
    if (byValue.put(value, write) != null) {
      throw new IllegalArgumentException(transaction.name() + " writes " + value + " again");
    }
    if (transaction.outcome() == ClientOutcome.COMMITTED) {
      acknowledged.computeIfAbsent(transaction.completedNanos(), _ -> new ArrayList<>()).add(write);
    }
  }

  void delivered(long value, long nanos) {
    firstDeliveryNanos.merge(value, nanos, Math::min);
  }

  @Nullable Write of(long value) {
    return byValue.get(value);
  }

  /// Returns a time by which a write had taken effect. For an ambiguous write, only a delivery
  /// proves one.
  long effectiveByNanos(Write write) {
    return Math.min(
        write.transaction().completedNanos(),
        firstDeliveryNanos.getOrDefault(write.value(), Transaction.NEVER));
  }

  /// Returns the last write that was acknowledged before a moment.
  @Nullable Write lastBefore(long nanos) {
    Map.Entry<Long, List<Write>> last = acknowledged.lowerEntry(nanos);
    return last == null ? null : last.getValue().getFirst();
  }

  /// Returns the writes that were acknowledged from a moment on, in that order.
  Iterator<Write> acknowledgedFrom(long nanos) {
    return acknowledged.tailMap(nanos, true).values().stream().flatMap(List::stream).iterator();
  }
}
