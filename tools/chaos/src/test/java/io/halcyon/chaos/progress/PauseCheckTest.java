package io.halcyon.chaos.progress;

import static io.halcyon.chaos.progress.PauseCheck.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.progress.Attempt.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The partition lasts from 0 to 30 s, and the observation until 60 s.
class PauseCheckTest {
  private final List<Attempt> attempts = new ArrayList<>();
  private final List<Disturbance> machinePauses = new ArrayList<>();

  @Test
  void aFailoverIsNoProblem() {
    call("r1", 0, 3.5, Outcome.COMMITTED);
    commits("r1", 4, 60);

    assertThat(check("r1").problems()).isEmpty();
    assertThat(check("r1").describe()).isEqualTo("a cut: during it r1 3.5 s; after it r1 0.1 s");
  }

  @Test
  void aPauseAfterTheHealCountsEvenIfCommitsHadResumed() {
    commits("r1", 0, 33);
    call("r1", 33, 43, Outcome.UNAVAILABLE);
    call("r1", 43, 51, Outcome.COMMITTED);

    assertThat(check("r1").problems())
        .containsExactly(
            "r1 committed nothing for 18.0 s (at most 8.0 s) after the heal of: a cut");
  }

  @Test
  void onlyARouterThatReachesAMajorityMustCommitDuringThePartition() {
    call("r1", 0, 31, Outcome.COMMITTED);
    commits("r1", 31, 60);
    commits("r2", 0, 60);

    assertThat(check("r2").problems()).isEmpty();
    assertThat(check("r1", "r2").problems())
        .containsExactly("r1 committed nothing for 31.0 s (at most 8.0 s) during: a cut");
  }

  @Test
  void aPauseThatNeverEndsLastsUntilTheEnd() {
    call("r1", 0, 10, Outcome.UNAVAILABLE);

    assertThat(check().problems()).singleElement().asString().contains("for 30.0 s");
  }

  @Test
  void theClientMayFailOnlyIfNoRouterIsHealthy() {
    commits("r1", 0, 5);
    call("r1", 5, 10, Outcome.COMMITTED);
    commits("r1", 10, 60);
    call(CLIENT, 6, 7, Outcome.UNAVAILABLE);
    commits(CLIENT, 7, 20);
    assertThat(check("r1").problems()).isEmpty();

    call(CLIENT, 20, 21, Outcome.UNAVAILABLE);
    commits(CLIENT, 21, 60);
    assertThat(check("r1").problems())
        .singleElement()
        .asString()
        .startsWith("the Java client failed calls with a request id beside a healthy router (1)");
  }

  @Test
  void aSlowMachineGetsMoreTime() {
    call("r1", 0, 15, Outcome.COMMITTED);
    for (int second = 15; second < 60; second++) {
      call("r1", second, second + 1, Outcome.COMMITTED);
    }

    assertThat(check("r1").problems()).isEmpty();
  }

  @Test
  void aPauseOfTheMachineDoesNotCount() {
    call("r1", 0, 12, Outcome.COMMITTED);
    commits("r1", 12, 60);
    machinePauses.add(new Disturbance("pause", nanos(2), nanos(11), Explains.EVERYTHING));

    assertThat(check("r1").describe()).contains("during it r1 3.0 s");
  }

  private void commits(String session, int from, int to) {
    for (int second = from; second < to; second++) {
      call(session, second, second + 0.1, Outcome.COMMITTED);
    }
  }

  private void call(String session, double from, double to, Outcome outcome) {
    attempts.add(new Attempt(session, "rows", nanos(from), nanos(to), outcome, ""));
  }

  private PauseCheck check(String... serving) {
    var window = new PauseCheck.Window("a cut", Set.of(serving), nanos(30), nanos(60));
    return PauseCheck.of(window, attempts, machinePauses);
  }

  private static long nanos(double seconds) {
    return Math.round(seconds * 1e9);
  }
}
