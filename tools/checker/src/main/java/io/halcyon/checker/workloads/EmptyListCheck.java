package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;

/// Checks that every committed read of the list `key` is empty. Workloads search for invariant
/// violations, such as rows that a constraint excludes, and record them as elements of that list.
public record EmptyListCheck(String key) implements WorkloadCheck {
  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector(key);
    violations.figure("looked", 0);
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        if (action instanceof Action.ReadList read
            && read.key().equals(key)
            && transaction.outcome() == ClientOutcome.COMMITTED) {
          violations.count("looked");
          if (read.elements().size() > 0) {
            violations.add(
                "%s found %s: %s".formatted(transaction.name(), key, read.elements()), transaction);
          }
        }
      }
    }
    return violations.verdict();
  }
}
