package io.halcyon.verify.workload;

import static io.halcyon.checker.transactions.ClientOutcome.ABORTED;
import static io.halcyon.checker.transactions.ClientOutcome.AMBIGUOUS;
import static io.halcyon.checker.transactions.ClientOutcome.COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The deposit of transaction Tn has the token n.
class LedgerHistoryTest {
  private final List<Transaction> history = new ArrayList<>();

  private void add(ClientOutcome outcome, Action... actions) {
    long id = history.size() + 1L;
    history.add(new Transaction(id, id, 2 * id, 2 * id + 1, List.of(actions), outcome, false));
  }

  private void deposits(ClientOutcome... outcomes) {
    for (ClientOutcome outcome : outcomes) {
      add(outcome, new Action.Append(LedgerWorkload.DEPOSITS, history.size() + 1));
    }
  }

  private String audit(Elements tokens, Elements balances) {
    add(
        COMMITTED,
        new Action.ReadList(LedgerWorkload.DEPOSITS, tokens),
        new Action.ReadList(LedgerWorkload.BALANCES, balances));
    return new HistoryChecker(1 << 20)
        .check(
            WorkloadKind.LEDGER, new WorkloadHistory.Transactions(new TransactionHistory(history)))
        .getFirst()
        .headline();
  }

  @Test
  void anAmbiguousDepositMayBeCountedOrNot() {
    deposits(COMMITTED, AMBIGUOUS, ABORTED, AMBIGUOUS, COMMITTED);

    assertThat(audit(Elements.of(1, 5, 4), Elements.of(1, 2, 3))).isEqualTo("no violation");
  }

  @Test
  void aForkIsRejected() {
    deposits(COMMITTED, COMMITTED, COMMITTED);

    assertThat(audit(Elements.of(1, 2, 3), Elements.of(1, 2, 2)))
        .endsWith("T4 read the balance 2 after 2, in entry 3");
  }

  @Test
  void aBalanceUnderAKeyOlderThanItsPredecessorsIsRejected() {
    deposits(COMMITTED, COMMITTED);

    assertThat(audit(Elements.of(2, 1), Elements.of(2, 1)))
        .endsWith("T3 read the balance 2 after 0, in entry 1");
  }

  @Test
  void aMissingAcknowledgedDepositIsRejected() {
    deposits(COMMITTED, COMMITTED);

    assertThat(audit(Elements.of(1), Elements.of(1))).contains("2 is lost");
  }

  @Test
  void aCountedFailedDepositIsRejected() {
    deposits(COMMITTED, ABORTED);

    assertThat(audit(Elements.of(1, 2), Elements.of(1, 2)))
        .endsWith("T3 read 2, which T2 added and aborted");
  }

  @Test
  void aDepositThatIsCountedTwiceIsRejected() {
    deposits(AMBIGUOUS);

    assertThat(audit(Elements.of(1, 1), Elements.of(1, 2))).endsWith("T2 read 1 twice");
  }
}
