package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks transfers between accounts, one register each: every transaction that reads all accounts
/// sees the same sum, and no balance is negative. A read counts only if the transaction has not yet
/// written that account.
///
/// @param total the initial sum of all balances
public record BankCheck(Set<String> accounts, long total) implements WorkloadCheck {
  public BankCheck {
    accounts = Set.copyOf(accounts);
  }

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("bank");
    violations.figure("reads of all accounts", 0);
    for (Transaction transaction : history.transactions()) {
      if (transaction.outcome() == ClientOutcome.COMMITTED) {
        check(transaction, violations);
      }
    }
    return violations.verdict();
  }

  private void check(Transaction transaction, ViolationCollector violations) {
    Map<String, @Nullable Long> balances = balances(transaction);
    long sum = 0;
    boolean complete = balances.keySet().containsAll(accounts);
    for (Map.Entry<String, @Nullable Long> balance : balances.entrySet()) {
      Long value = balance.getValue();
      if (value == null) {
        if (complete) {
          violations.add(
              "%s found account %s absent".formatted(transaction.name(), balance.getKey()),
              transaction);
          return;
        }
        continue;
      }
      sum += value;
      if (value < 0) {
        violations.add(
            "%s found %d in account %s".formatted(transaction.name(), value, balance.getKey()),
            transaction);
      }
    }
    if (complete) {
      violations.count("reads of all accounts");
      if (sum != total) {
        violations.add(
            "%s found %d in all accounts together instead of %d"
                .formatted(transaction.name(), sum, total),
            transaction);
      }
    }
  }

  private Map<String, @Nullable Long> balances(Transaction transaction) {
    Map<String, @Nullable Long> balances = new HashMap<>();
    Set<String> written = new HashSet<>();
    for (Action action : transaction.actions()) {
      if (action instanceof Action.Read read
          && accounts.contains(read.key())
          && !written.contains(read.key())) {
        balances.putIfAbsent(read.key(), read.value());
      } else if (!action.readOnly()) {
        written.add(action.key());
      }
    }
    return balances;
  }
}
