package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that registers (counters, timestamps) only grow. A transaction that begins after a value
/// was read or its write was acknowledged must see at least that value, and no process may see a
/// register shrink. Deliberately stale reads are subject only to the second rule. An absent value
/// is less than all others.
public record MonotonicCheck() implements WorkloadCheck {
  private record Observation(Transaction transaction, String key, long value) {}

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("monotonic");
    violations.figure("reads", 0);
    Map<String, List<Observation>> reads = new TreeMap<>();
    Map<String, List<Observation>> known = new HashMap<>();
    for (Transaction transaction : history.transactions()) {
      if (transaction.outcome() == ClientOutcome.COMMITTED) {
        collect(transaction, reads, known, violations);
      }
    }
    reads.forEach((key, sights) -> {
      checkRealTime(sights, known.getOrDefault(key, List.of()), violations);
      checkProcesses(sights, violations);
    });
    return violations.verdict();
  }

  private static void collect(
      Transaction transaction,
      Map<String, List<Observation>> reads,
      Map<String, List<Observation>> known,
      ViolationCollector violations) {
    for (Action action : transaction.actions()) {
      if (action instanceof Action.Read read) {
        Long value = read.value();
        Observation sight =
            new Observation(transaction, read.key(), value == null ? Long.MIN_VALUE : value);
        violations.count("reads");
        reads.computeIfAbsent(read.key(), _ -> new ArrayList<>()).add(sight);
        known.computeIfAbsent(read.key(), _ -> new ArrayList<>()).add(sight);
      } else if (action instanceof Action.Write write) {
        known
            .computeIfAbsent(write.key(), _ -> new ArrayList<>())
            .add(new Observation(transaction, write.key(), write.value()));
      }
    }
  }

  private static void checkRealTime(
      List<Observation> reads, List<Observation> known, ViolationCollector violations) {
    List<Observation> byEnd = new ArrayList<>(known);
    byEnd.sort(Comparator.comparingLong(sight -> sight.transaction().completedNanos()));
    List<Observation> byBegin = new ArrayList<>(reads);
    byBegin.removeIf(sight -> sight.transaction().stale());
    byBegin.sort(Comparator.comparingLong(sight -> sight.transaction().invokedNanos()));
    int ended = 0;
    Observation greatest = null;
    for (Observation read : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).transaction().precedes(read.transaction())) {
        Observation next = byEnd.get(ended++);
        greatest = greatest == null || next.value() > greatest.value() ? next : greatest;
      }
      if (greatest != null && read.value() < greatest.value()) {
        report(greatest, read, "knew it to be", violations);
      }
    }
  }

  private static void checkProcesses(List<Observation> reads, ViolationCollector violations) {
    List<Observation> inOrder = new ArrayList<>(reads);
    inOrder.sort(Comparator.comparingLong(sight -> sight.transaction().invokedNanos()));
    Map<Long, Observation> last = new HashMap<>();
    for (Observation read : inOrder) {
      Observation before = last.put(read.transaction().process(), read);
      boolean stale = read.transaction().stale();
      if (before != null
          && read.value() < before.value()
          && (stale
              || before.transaction().stale()
              || !before.transaction().precedes(read.transaction()))) {
        report(before, read, "of the same process had read", violations);
      }
    }
  }

  private static void report(
      Observation before, Observation after, String how, ViolationCollector violations) {
    violations.add(
        "%s read %s = %s after %s %s %d"
            .formatted(
                after.transaction().name(),
                after.key(),
                after.value() == Long.MIN_VALUE ? "absent" : Long.toString(after.value()),
                before.transaction().name(),
                how,
                before.value()),
        before.transaction(),
        after.transaction());
  }
}
