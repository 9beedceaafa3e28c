package io.halcyon.checker.transactions;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All accesses to one key: the writer of each value and the readers of each version.
final class Trace {
  /// A write of a value.
  ///
  /// @param previous what its transaction wrote to the key just before it; null if nothing
  /// @param last whether its transaction wrote nothing to the key after it
  record Write(int transaction, long value, @Nullable Long previous, boolean last) {}

  /// A read of a list by a transaction that took effect.
  ///
  /// @param own how many elements the transaction itself had appended before
  record ListSeen(int transaction, Elements elements, int own) {}

  /// A read of a register by a transaction that took effect and had not written it before.
  record ValueSeen(int transaction, @Nullable Long value) {}

  final String key;
  final boolean list;
  final List<ListSeen> lists = new ArrayList<>();
  final List<ValueSeen> values = new ArrayList<>();

  private final Map<Long, Write> writes = new HashMap<>();
  private final Set<Long> untraceable = new HashSet<>();
  private boolean hasAmbiguous;

  Trace(String key, boolean list) {
    this.key = key;
    this.list = list;
  }

  /// Adds a write. If several transactions wrote the same value, aborted ones are ignored in favor
  /// of others. If several remain, the value is untraceable.
  void wrote(Write write, List<Transaction> transactions) {
    ClientOutcome outcome = transactions.get(write.transaction()).outcome();
    hasAmbiguous |= outcome == ClientOutcome.AMBIGUOUS;
    Write other = writes.putIfAbsent(write.value(), write);
    if (other == null
        || (outcome == ClientOutcome.ABORTED && other.transaction() != write.transaction())) {
      return;
    }
    if (transactions.get(other.transaction()).outcome() == ClientOutcome.ABORTED
        || (other.transaction() == write.transaction() && !list)) {
      writes.put(write.value(), write);
      return;
    }
    untraceable.add(write.value());
  }

  /// Returns the only write that can have written the value; null if there is none or several.
  @Nullable Write writer(long value) {
    return untraceable.contains(value) ? null : writes.get(value);
  }

  boolean isUntraceable(long value) {
    return untraceable.contains(value);
  }

  Set<Long> untraceable() {
    return untraceable;
  }

  /// Returns whether no transaction wrote the value.
  boolean isGarbage(long value) {
    return !writes.containsKey(value);
  }

  boolean hasAmbiguous() {
    return hasAmbiguous;
  }

  Iterable<Write> writes() {
    return writes.values();
  }
}
