package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks a table that is used as a queue (`FOR UPDATE SKIP LOCKED`). An enqueue is recorded as an
/// append to the key `queue`, and a dequeue as an append to the key `taken`. Each element is
/// dequeued at most once, only if it was enqueued, and none is lost.
///
/// @param drained whether consumers continued until the queue was empty, so that an element that
///   was never dequeued is lost
public record QueueCheck(String queue, String taken, boolean drained) implements WorkloadCheck {
  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("queue " + queue);
    Map<Long, List<Transaction>> puts = appends(history, queue);
    Map<Long, List<Transaction>> takes = appends(history, taken);
    for (String figure : List.of("put", "taken", "perhaps taken", "left")) {
      violations.figure(figure, 0);
    }
    takes.forEach((element, takers) -> checkTakers(element, takers, puts, violations));
    puts.forEach((element, putters) -> checkLeft(element, putters, takes, violations));
    return violations.verdict();
  }

  private static Map<Long, List<Transaction>> appends(TransactionHistory history, String key) {
    Map<Long, List<Transaction>> appends = new TreeMap<>();
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        if (action instanceof Action.Append append && append.key().equals(key)) {
          appends.computeIfAbsent(append.element(), _ -> new ArrayList<>()).add(transaction);
        }
      }
    }
    return appends;
  }

  private static boolean any(List<Transaction> transactions, ClientOutcome outcome) {
    return transactions.stream().anyMatch(each -> each.outcome() == outcome);
  }

  private static void checkTakers(
      long element,
      List<Transaction> takers,
      Map<Long, List<Transaction>> puts,
      ViolationCollector violations) {
    List<Transaction> sure =
        takers.stream().filter(each -> each.outcome() == ClientOutcome.COMMITTED).toList();
    if (sure.isEmpty()) {
      if (any(takers, ClientOutcome.AMBIGUOUS)) {
        violations.count("perhaps taken");
      }
      return;
    }
    violations.count("taken");
    for (int i = 1; i < sure.size(); i++) {
      violations.add(
          "%d was taken by %s and by %s"
              .formatted(element, sure.get(i - 1).name(), sure.get(i).name()),
          sure.get(i - 1),
          sure.get(i));
    }
    List<Transaction> putters =
        puts.getOrDefault(element, List.of()).stream()
            .filter(each -> each.outcome() != ClientOutcome.ABORTED)
            .toList();
    Transaction taker = sure.getFirst();
    if (putters.isEmpty()) {
      violations.add("%s took %d, which nobody put in".formatted(taker.name(), element), taker);
    } else if (putters.stream().allMatch(taker::precedes)) {
      violations.add(
          "%s took %d before %s put it in"
              .formatted(taker.name(), element, putters.getFirst().name()),
          taker,
          putters.getFirst());
    }
  }

  private void checkLeft(
      long element,
      List<Transaction> putters,
      Map<Long, List<Transaction>> takes,
      ViolationCollector violations) {
    if (!any(putters, ClientOutcome.COMMITTED)) {
      return;
    }
    violations.count("put");
    List<Transaction> takers = takes.getOrDefault(element, List.of());
    if (any(takers, ClientOutcome.COMMITTED) || any(takers, ClientOutcome.AMBIGUOUS)) {
      return;
    }
    violations.count("left");
    if (drained) {
      violations.add(
          "%d is lost: %s put it in and nobody took it"
              .formatted(element, putters.getFirst().name()),
          putters.getFirst());
    }
  }
}
