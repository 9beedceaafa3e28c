package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks a grow-only set, recorded as one list key whose order does not matter. No element may be
/// lost, duplicated, or appear without having been added. An element is *known* once its addition
/// was acknowledged or a read returned it. It is *lost* if the last read that began after that
/// lacks it, and *stale* if an earlier such read lacked it but it reappeared.
///
/// @param staleRefused whether stale elements are violations; otherwise they are only counted
public record SetCheck(String key, boolean staleRefused) implements WorkloadCheck {
  private record Seen(Transaction reader, Set<Long> elements) {}

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("set " + key);
    for (String figure : List.of("added", "lost", "stale", "never read")) {
      violations.figure(figure, 0);
    }
    Map<Long, Transaction> adders = new HashMap<>();
    List<Seen> reads = new ArrayList<>();
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        if (action instanceof Action.Append append && append.key().equals(key)) {
          adders.merge(append.element(), transaction, SetCheck::likelier);
        }
        if (action instanceof Action.ReadList read
            && read.key().equals(key)
            && transaction.outcome() == ClientOutcome.COMMITTED) {
          reads.add(new Seen(transaction, distinct(transaction, read.elements(), violations)));
        }
      }
    }
    reads.sort(Comparator.comparingLong(seen -> seen.reader().invokedNanos()));
    for (Seen seen : reads) {
      checkOrigins(seen, adders, violations);
    }
    List<Seen> fresh = reads.stream().filter(seen -> !seen.reader().stale()).toList();
    adders.forEach((element, adder) -> checkElement(element, adder, fresh, violations));
    return violations.verdict();
  }

  /// Returns which of two transactions that added the same element is more likely to have taken
  /// effect.
  private static Transaction likelier(Transaction one, Transaction other) {
    return one.outcome().compareTo(other.outcome()) <= 0 && one.outcome() != ClientOutcome.ABORTED
        ? one
        : other;
  }

  private Set<Long> distinct(Transaction reader, Elements elements, ViolationCollector violations) {
    Set<Long> distinct = new HashSet<>();
    for (int i = 0; i < elements.size(); i++) {
      if (!distinct.add(elements.get(i))) {
        violations.add("%s read %d twice".formatted(reader.name(), elements.get(i)), reader);
      }
    }
    return distinct;
  }

  private static void checkOrigins(
      Seen seen, Map<Long, Transaction> adders, ViolationCollector violations) {
    for (long element : seen.elements()) {
      Transaction adder = adders.get(element);
      if (adder == null) {
        violations.add(
            "%s read %d, which nobody added".formatted(seen.reader().name(), element),
            seen.reader());
      } else if (adder.outcome() == ClientOutcome.ABORTED) {
        violations.add(
            "%s read %d, which %s added and aborted"
                .formatted(seen.reader().name(), element, adder.name()),
            adder,
            seen.reader());
      }
    }
  }

  private void checkElement(
      long element, Transaction adder, List<Seen> reads, ViolationCollector violations) {
    if (adder.outcome() == ClientOutcome.ABORTED) {
      return;
    }
    Transaction witness = adder;
    for (Seen seen : reads) {
      if (seen.elements().contains(element)
          && seen.reader().completedNanos() < witness.completedNanos()) {
        witness = seen.reader();
      }
    }
    if (witness.completedNanos() == Transaction.NEVER) {
      return;
    }
    violations.count("added");
    Seen last = null;
    Seen missing = null;
    boolean absentAtLast = false;
    for (Seen seen : reads) {
      if (witness.precedes(seen.reader())) {
        last = seen;
        absentAtLast = !seen.elements().contains(element);
        missing = absentAtLast ? seen : missing;
      }
    }
    if (last == null) {
      violations.count("never read");
    } else if (absentAtLast) {
      violations.count("lost");
      report(element, witness, last, "lost", violations);
    } else if (missing != null) {
      violations.count("stale");
      if (staleRefused) {
        report(element, witness, missing, "missing for a while", violations);
      }
    }
  }

  private static void report(
      long element, Transaction witness, Seen without, String what, ViolationCollector violations) {
    violations.add(
        "%d is %s: %s knew it before %s began, which read the set without it"
            .formatted(element, what, witness.name(), without.reader().name()),
        witness,
        without.reader());
  }
}
