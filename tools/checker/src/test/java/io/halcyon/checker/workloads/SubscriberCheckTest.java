package io.halcyon.checker.workloads;

import static io.halcyon.checker.workloads.LedgerState.after;
import static io.halcyon.checker.workloads.SubscriberCheck.attempted;
import static io.halcyon.checker.workloads.SubscriberCheck.committed;
import static io.halcyon.checker.workloads.SubscriberCheck.drained;
import static io.halcyon.checker.workloads.SubscriberCheck.seen;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubscriberCheckTest {
  private static final List<Long> ALL = List.of(1L, 2L, 3L);

  private final List<Transaction> history = new ArrayList<>();

  private void next(ClientOutcome outcome, List<Action> actions) {
    int id = history.size();
    history.add(new Transaction(id, id, 2L * id, 2L * id + 1, actions, outcome, false));
  }

  private void see(LedgerState state) {
    next(ClientOutcome.COMMITTED, List.of(seen(state)));
  }

  private List<String> problems() {
    return new SubscriberCheck()
        .check(new TransactionHistory(history)).problems().stream()
            .map(WorkloadVerdict.Problem::summary)
            .toList();
  }

  private void assertProblem(String start) {
    assertThat(problems()).singleElement().asString().startsWith(start);
  }

  @BeforeEach
  void commitThree() {
    ALL.forEach(n -> next(ClientOutcome.COMMITTED, List.of(attempted(), committed(n))));
  }

  @Test
  void aSubscriberMayLagAndApplyAnAmbiguousTransaction() {
    see(after(0));
    see(after(2));
    next(ClientOutcome.AMBIGUOUS, List.of(attempted()));
    next(ClientOutcome.COMMITTED, drained(after(4), after(4)));
    assertThat(problems()).isEmpty();
  }

  @Test
  void aLostTransactionIsCaught() {
    see(new LedgerState(3, 2, 2, 3, List.of(1L, 3L), List.of(1L, 3L)));
    assertProblem("a transaction was lost");
  }

  @Test
  void aLostLastTransactionIsCaught() {
    next(ClientOutcome.COMMITTED, drained(after(2), after(3)));
    assertProblem("the subscriber has caught up, but differs");
  }

  @Test
  void aTransactionThatBothSidesLackIsCaught() {
    next(ClientOutcome.COMMITTED, drained(after(2), after(2)));
    assertProblem("the acknowledged transaction 3 is missing");
  }

  @Test
  void aDoubledTransactionIsCaught() {
    see(new LedgerState(3, 4, 3, 3, ALL, ALL));
    assertProblem("a transaction was applied twice");
  }

  @Test
  void aTornTransactionIsCaughtInEachTable() {
    List<Long> two = List.of(1L, 2L);
    see(new LedgerState(2, 3, 3, 3, ALL, ALL));
    see(new LedgerState(3, 2, 2, 2, ALL, ALL));
    see(new LedgerState(3, 3, 3, 3, two, ALL));
    see(new LedgerState(3, 3, 3, 3, ALL, two));
    assertThat(problems()).hasSize(4).allMatch(each -> each.contains("applied in part"));
  }

  @Test
  void anAbortedTransactionMustNotArrive() {
    next(ClientOutcome.ABORTED, List.of(attempted()));
    see(after(4));
    next(ClientOutcome.COMMITTED, List.of(attempted(), committed(4)));
    assertProblem("the publisher has not committed");
  }

  @Test
  void aSubscriberMustNotGoBack() {
    see(after(3));
    see(after(2));
    assertProblem("the subscriber went back from transaction 3 to 2");
  }
}
