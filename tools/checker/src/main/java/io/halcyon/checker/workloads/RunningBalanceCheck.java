package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;

/// Checks the balances of a ledger that begins at 0, and in which each entry deposits 1. They are
/// recorded as reads of one list, in the order of the entries.
public record RunningBalanceCheck(String key) implements WorkloadCheck {
  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("ledger " + key);
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        if (action instanceof Action.ReadList read
            && read.key().equals(key)
            && transaction.outcome() == ClientOutcome.COMMITTED) {
          check(transaction, read.elements(), violations);
        }
      }
    }
    return violations.verdict();
  }

  private static void check(Transaction reader, Elements balances, ViolationCollector violations) {
    long previous = 0;
    for (int i = 0; i < balances.size(); i++) {
      if (balances.get(i) != previous + 1) {
        violations.add(
            "%s read the balance %d after %d, in entry %d"
                .formatted(reader.name(), balances.get(i), previous, i + 1),
            reader);
      }
      previous = balances.get(i);
    }
  }
}
