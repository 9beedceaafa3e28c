package io.halcyon.node.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import org.junit.jupiter.api.Test;

class LeaderStateTest {
  private final LeaderState state = new LeaderState(3);

  private InFlightEntry begin() {
    InFlightEntry entry = new InFlightEntry();
    state.begin(entry);
    return entry;
  }

  @Test
  void entriesCompleteInLogOrder() {
    InFlightEntry first = begin();
    InFlightEntry second = begin();
    second.outcome = new Outcome.Applied(3, 2);
    assertThat(state.takeCompleted()).isEmpty();
    first.outcome = new Outcome.Applied(3, 1);
    assertThat(state.takeCompleted()).containsExactly(first, second);
    assertThat(state.inFlightCount()).isZero();
  }
}
