package io.halcyon.chaos.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.progress.Attempt.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Two sessions have no fault in the first 20 s, and a fault is healed at 100 s.
class RecoveryCheckTest {
  private static final long SECOND = 1_000_000_000;
  private static final Set<String> BOTH = Set.of("a", "b");

  private final List<Attempt> attempts = new ArrayList<>();

  private void run(Set<String> sessions, int from, int to, int perSecond, Outcome outcome) {
    long each = SECOND / perSecond;
    for (String session : sessions) {
      for (long at = from * SECOND; at + each <= to * SECOND; at += each) {
        attempts.add(new Attempt(session, "", at, at + each, outcome, ""));
      }
    }
  }

  private void commit(int from, int to, int perSecond) {
    run(BOTH, from, to, perSecond, Outcome.COMMITTED);
  }

  private RecoveryCheck first() {
    return RecoveryCheck.of(BOTH, attempts, 20 * SECOND, Duration.ofSeconds(10));
  }

  private RecoveryCheck.Reading at(int second) {
    return first().read(attempts, 100 * SECOND, second * SECOND);
  }

  private RecoveryCheck.Reading afterRemeasuring() {
    return first().remeasured(attempts, 80 * SECOND).read(attempts, 100 * SECOND, 110 * SECOND);
  }

  @Test
  void aSlowdownThatPrecedesTheFaultLowersTheBaseline() {
    commit(0, 20, 20);
    commit(70, 110, 4);

    assertThat(at(110).recovered()).isFalse();
    assertThat(afterRemeasuring().recovered()).isTrue();
  }

  @Test
  void aRetryStormThatPrecedesTheFaultStillFails() {
    commit(0, 20, 20);
    commit(70, 110, 2);

    assertThat(afterRemeasuring().recovered()).isFalse();
  }

  @Test
  void throughputThatReturnsLatePassesThen() {
    commit(0, 100, 10);
    commit(130, 160, 10);

    assertThat(at(130).recovered()).isFalse();
    assertThat(at(132).recovered()).isFalse();
    assertThat(at(140)).isEqualTo(new RecoveryCheck.Reading(100, Set.of()));
  }

  @Test
  void aMachineThatBecameTwiceAsSlowPasses() {
    commit(0, 20, 10);
    commit(100, 110, 5);

    assertThat(at(110).percent()).isEqualTo(50);
    assertThat(at(110).recovered()).isTrue();
  }

  @Test
  void theWarmUpIsNotInTheBaseline() {
    commit(0, 10, 2);
    commit(10, 20, 8);
    commit(100, 110, 10);

    assertThat(at(110).percent()).isEqualTo(125);
  }

  @Test
  void aRetryStormFailsHoweverManyAttemptsItMakes() {
    commit(0, 20, 10);
    commit(100, 160, 2);
    run(BOTH, 100, 160, 50, Outcome.SHED);

    assertThat(at(160).recovered()).isFalse();
    assertThat(at(160).describe()).isEqualTo("20 % of the fault-free rate");
  }

  @Test
  void oneStalledSessionFails() {
    commit(0, 100, 10);
    run(Set.of("a"), 100, 160, 10, Outcome.COMMITTED);

    assertThat(at(160).recovered()).isFalse();
    assertThat(at(160).describe()).isEqualTo("50 % of the fault-free rate, and no commit of b");
  }

  @Test
  void commitsThatBeganBeforeTheHealDoNotCount() {
    commit(0, 20, 1);
    for (int i = 0; i < 20; i++) {
      attempts.add(new Attempt("a", "", 99 * SECOND, 101 * SECOND, Outcome.COMMITTED, ""));
    }

    assertThat(at(110)).isEqualTo(new RecoveryCheck.Reading(0, BOTH));
  }

  @Test
  void aClusterThatCommittedNothingWithoutFaultsFails() {
    commit(100, 110, 10);

    assertThat(at(110).recovered()).isFalse();
  }

  @Test
  void throughputThatDidNotReturnFailsTheRun() {
    var never = new ProgressReport.Recovery("a kill", false, Duration.ofSeconds(60), "5 %");
    var soon = new ProgressReport.Recovery("a pause", true, Duration.ofSeconds(10), "90 %");

    assertThat(
            new ProgressReport(
                    AbortCheck.of(attempts, List.of()), "", List.of(soon, never), List.of())
                .problems())
        .containsExactly("throughput had not returned 60.0 s after a kill: 5 %");
  }
}
