package io.halcyon.txn.movement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.movement.MoveRecord.Phase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MovementTest {
  private static final MoveRecord BEGUN = new MoveRecord(7, 0, Phase.COPYING, 0);

  private static String name(Step step) {
    return step.getClass().getSimpleName();
  }

  /// Does every step at once; returns their names.
  private static List<String> play(Movement movement, boolean owned, long ringEpoch) {
    List<String> steps = new ArrayList<>();
    Step step;
    do {
      step = movement.next();
      steps.add(name(step));
      movement.done(step instanceof Step.Admit ? owned : true, ringEpoch);
    } while (!(step instanceof Step.Finish));
    return steps;
  }

  @Test
  void tokensAreCopiedThenGivenUpAndOnlyThenTaken() {
    assertThat(play(new Movement(BEGUN, false), false, 3))
        .containsExactly(
            "Write",
            "Admit",
            "ClearTarget",
            "Follow",
            "Copy",
            "Write",
            "Release",
            "Drain",
            "Install",
            "Publish",
            "ClearSource",
            "Finish");
  }

  @Test
  void whoTakesAHandOverOverGivesTheTokensBackUnlessTheTargetHasThem() {
    MoveRecord handing = new MoveRecord(7, 4, Phase.HANDING_OVER, 9);
    assertThat(play(new Movement(handing, false), true, 8))
        .containsExactly("Write", "Admit", "Publish", "ClearSource", "Finish");

    Movement movement = new Movement(handing, false);
    movement.done(true, 8);
    assertThat(movement.next()).isEqualTo(new Step.Admit(new MoveSession(7, 5)));
    movement.done(false, 8);
    assertThat(movement.next()).isEqualTo(new Step.Restore(10));
    movement.done(true, 8);
    assertThat(movement.next())
        .isEqualTo(new Step.Reopen(new MoveRecord(7, 5, Phase.COPYING, 0), 10));
    movement.done(true, 10);
    assertThat(movement.next()).isEqualTo(new Step.Write(new MoveRecord(7, 6, Phase.COPYING, 0)));
  }

  @Test
  void aMovementThatIsGivenUpLeavesNothingAtTheTarget() {
    Movement movement = new Movement(BEGUN, false);
    while (!(movement.next() instanceof Step.Copy)) {
      movement.done(false, 3);
    }
    movement.cancel();
    assertThat(play(movement, false, 3)).containsExactly("Write", "Admit", "ClearTarget", "Finish");
    assertThat(movement.next()).isEqualTo(new Step.Finish(false));
  }

  @Test
  void onlyTheLatestSessionWritesAndOnlyAsLongAsTheTokensAreNotOwned() {
    MoveSession first = new MoveSession(1, 1);
    MoveSession second = new MoveSession(1, 2);
    OwnershipFence fence = OwnershipFence.FIRST.withEpoch(1);
    assertThat(fence.mayAdmit(first, true)).isFalse();
    fence = fence.withSession(first).withSession(second);
    assertThat(fence.mayAdmit(first, false)).isFalse();
    assertThat(fence.mayWrite(first)).isFalse();
    assertThat(fence.mayWrite(second)).isTrue();
    assertThat(fence.mayClean(false)).isFalse();

    fence = fence.withEpoch(2);
    assertThat(fence.mayWrite(second)).isFalse();
    assertThat(fence.mayAdmit(second, false)).isFalse();
    assertThat(fence.mayOwn(2)).isFalse();
    assertThat(fence.mayClean(false)).isTrue();
    assertThat(fence.mayClean(true)).isFalse();
  }
}
