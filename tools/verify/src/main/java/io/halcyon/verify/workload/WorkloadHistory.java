package io.halcyon.verify.workload;

import io.halcyon.checker.history.History;
import io.halcyon.checker.history.Outcome;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.stream.Stream;

/// The history that a run of a workload recorded.
public sealed interface WorkloadHistory {
  /// Calls on single keys.
  record Calls(History history) implements WorkloadHistory {}

  /// Transactions, including single operations.
  record Transactions(TransactionHistory history) implements WorkloadHistory {}

  /// The start time, end time and outcome of an operation.
  ///
  /// @param toNanos Long.MAX_VALUE if it is ambiguous
  record Sample(long fromNanos, long toNanos, OperationOutcome outcome) {}

  /// Returns one sample for each operation, in no order.
  default Stream<Sample> samples() {
    return switch (this) {
      case Calls calls ->
          calls.history().operations().stream()
              .map(each ->
                  new Sample(
                      each.invokedNanos(), each.completedNanos(), outcomeOf(each.outcome())));
      case Transactions transactions ->
          transactions.history().transactions().stream()
              .map(each ->
                  new Sample(
                      each.invokedNanos(), each.completedNanos(), outcomeOf(each.outcome())));
    };
  }

  private static OperationOutcome outcomeOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok _ -> OperationOutcome.OK;
      case Outcome.Failed _ -> OperationOutcome.FAILED;
      case Outcome.Ambiguous _ -> OperationOutcome.AMBIGUOUS;
    };
  }

  private static OperationOutcome outcomeOf(ClientOutcome outcome) {
    return switch (outcome) {
      case COMMITTED -> OperationOutcome.OK;
      case ABORTED -> OperationOutcome.FAILED;
      case AMBIGUOUS -> OperationOutcome.AMBIGUOUS;
    };
  }
}
