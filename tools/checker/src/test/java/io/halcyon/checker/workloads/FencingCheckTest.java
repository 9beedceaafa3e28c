package io.halcyon.checker.workloads;

import static io.halcyon.checker.workloads.FencingCheck.accepted;
import static io.halcyon.checker.workloads.FencingCheck.granted;
import static io.halcyon.checker.workloads.FencingCheck.refused;
import static io.halcyon.checker.workloads.FencingCheck.revoked;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FencingCheckTest {
  private final List<Transaction> history = new ArrayList<>();

  private void during(long from, long to, List<Action> actions) {
    history.add(
        new Transaction(
            history.size(), history.size(), from, to, actions, ClientOutcome.COMMITTED, false));
  }

  private List<String> problems() {
    return new FencingCheck()
        .check(new TransactionHistory(history)).problems().stream()
            .map(WorkloadVerdict.Problem::summary)
            .toList();
  }

  @Test
  void aRefusedWriteAndOneThatOverlapsTheHandoverAreFine() {
    during(0, 1, List.of(granted("a", 5)));
    during(2, 9, accepted("a", 5, 1));
    during(3, 4, List.of(granted("a", 8)));
    during(5, 6, accepted("a", 8, 2));
    during(10, 11, List.of(refused("a", 5)));
    during(12, 13, List.of(granted("b", 2)));
    assertThat(problems()).isEmpty();
  }

  @Test
  void aPausedHoldersWriteAfterTheNextGrantIsFound() {
    during(0, 1, List.of(granted("a", 5)));
    during(2, 3, List.of(granted("a", 8)));
    during(4, 5, accepted("a", 5, 1));
    assertThat(problems()).containsExactly("T2 wrote under token 5, which was stale since T1");
  }

  @Test
  void aWriteAfterRevocationIsFound() {
    during(0, 1, List.of(granted("a", 5)));
    during(2, 3, List.of(revoked("a", 5)));
    during(4, 5, accepted("a", 5, 1));
    assertThat(problems()).containsExactly("T2 wrote under token 5, which was stale since T1");
  }

  @Test
  void aWriteThatPausesBetweenItsCheckAndItsEffectIsFound() {
    during(0, 1, List.of(granted("a", 5)));
    during(2, 9, accepted("a", 5, 2));
    during(3, 4, List.of(granted("a", 8)));
    during(5, 6, accepted("a", 8, 1));
    assertThat(problems())
        .containsExactly("T1 set the counter to 2 under token 5, after 1 under token 8");
  }

  @Test
  void tokensThatRepeatOrShrinkAreFound() {
    during(0, 1, List.of(granted("a", 5)));
    during(0, 1, List.of(granted("a", 5)));
    during(2, 3, List.of(granted("a", 4)));
    assertThat(problems()).hasSize(2).allMatch(each -> each.endsWith("which is not new"));
  }
}
