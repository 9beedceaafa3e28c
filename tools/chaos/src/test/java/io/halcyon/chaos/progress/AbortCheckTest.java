package io.halcyon.chaos.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.progress.Attempt.Outcome;
import io.halcyon.core.failure.Failure;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AbortCheckTest {
  private static final Disturbance KILL = fault("kill n1", Explains.EVERYTHING);
  private static final Disturbance SLOW_LINKS = fault("slow links", Explains.NOTHING);
  private static final Disturbance STARVATION = fault("starve n1", Explains.TIMEOUTS);

  private static Disturbance fault(String name, Explains explains) {
    return new Disturbance(name, nanos(20), nanos(30), explains);
  }

  private static long nanos(double seconds) {
    return (long) (seconds * 1e9);
  }

  private static Attempt attempt(double from, double to, Outcome outcome) {
    return new Attempt("SQL", "a scan", nanos(from), nanos(to), outcome, "40001 changed");
  }

  private static boolean explains(Disturbance fault, double from, double to, Outcome outcome) {
    return AbortCheck.of(List.of(attempt(from, to, outcome)), List.of(fault)).explained() == 1;
  }

  @Test
  void anAbortWithoutAFaultIsListedWithItsTimeAndError() {
    AbortCheck check =
        AbortCheck.of(
            List.of(attempt(1, 2, Outcome.COMMITTED), attempt(3, 3.5, Outcome.ABORTED)),
            List.of(KILL));

    assertThat(check.committed()).isOne();
    assertThat(new ProgressReport(check, "", List.of(), List.of()).problems())
        .containsExactly(
            "unexplained abort at 3.00 s to 3.50 s, SQL, a scan: 40001 changed (no fault)");
  }

  @Test
  void aFaultExplainsWhatOverlapsItOrItsGracePeriod() {
    assertThat(explains(KILL, 19, 19.9, Outcome.ABORTED)).isFalse();
    assertThat(explains(KILL, 19, 20.1, Outcome.ABORTED)).isTrue();
    assertThat(explains(KILL, 10, 60, Outcome.ABORTED)).isTrue();
    assertThat(explains(KILL, 39.9, 45, Outcome.ABORTED)).isTrue();
    assertThat(explains(KILL, 40.1, 45, Outcome.ABORTED)).isFalse();
  }

  @Test
  void aFaultThatNeverEndedExplainsEverythingAfterItsStart() {
    var open = new Disturbance("kill n1", nanos(20), Long.MAX_VALUE, Explains.EVERYTHING);

    assertThat(explains(open, 500, 501, Outcome.ABORTED)).isTrue();
  }

  @Test
  void aSlowLinkExplainsNothing() {
    AbortCheck check =
        AbortCheck.of(
            List.of(attempt(21, 29, Outcome.ABORTED), attempt(22, 23, Outcome.UNAVAILABLE)),
            List.of(SLOW_LINKS));

    assertThat(check.unexplained())
        .hasSize(2)
        .allMatch(line -> line.endsWith("(during or after: slow links)"));
  }

  @Test
  void starvationExplainsTimeoutsButNoQuickAbort() {
    assertThat(explains(STARVATION, 21, 22, Outcome.UNAVAILABLE)).isTrue();
    assertThat(explains(STARVATION, 21, 26, Outcome.ABORTED)).isTrue();
    assertThat(explains(STARVATION, 21, 25.9, Outcome.ABORTED)).isFalse();
  }

  @Test
  void anExplainedTimeoutMayContendWithTheNextTransactionOfItsSession() {
    AbortCheck check =
        AbortCheck.of(
            List.of(
                attempt(21, 22, Outcome.UNAVAILABLE),
                attempt(22, 23, Outcome.ABORTED),
                attempt(23, 24, Outcome.ABORTED)),
            List.of(STARVATION));

    assertThat(check.unexplained()).singleElement().asString().startsWith("23.00 s");
  }

  @Test
  void shedTransactionsAreCountedButFailNoRun() {
    AbortCheck check = AbortCheck.of(List.of(attempt(1, 2, Outcome.SHED)), List.of());

    assertThat(check.shed()).isOne();
    assertThat(check.unexplained()).isEmpty();
  }

  @Test
  void onlyTransactionsThatCouldFailTheRunCountAsExposed() {
    List<Attempt> attempts =
        List.of(attempt(1, 2, Outcome.COMMITTED), attempt(21, 22, Outcome.COMMITTED));

    assertThat(AbortCheck.of(attempts, List.of(KILL)).exposed()).isEqualTo(1);
    assertThat(AbortCheck.of(attempts, List.of(SLOW_LINKS)).exposed()).isEqualTo(2);
  }

  @Test
  void theSummaryIsShortAndTheCheckKeepsEveryAbort() {
    AbortCheck check =
        AbortCheck.of(
            IntStream.range(0, 25).mapToObj(i -> attempt(i, i + 1, Outcome.ABORTED)).toList(),
            List.of());

    assertThat(check.unexplained()).hasSize(25);
    assertThat(new ProgressReport(check, "", List.of(), List.of()).problems())
        .hasSize(11)
        .endsWith("15 more unexplained aborts are in the report");
  }

  @Test
  void errorsThatAreNoTimeoutsOrRefusalsAreAborts() {
    assertThat(List.of("40001", "40P01", "XX000", "23505"))
        .allMatch(state -> UncontendedSessions.outcomeOf(state) == Outcome.ABORTED);
    assertThat(UncontendedSessions.outcomeOf("40003")).isEqualTo(Outcome.UNAVAILABLE);
    assertThat(UncontendedSessions.outcomeOf(new Failure.Internal("x"))).isEqualTo(Outcome.ABORTED);
    assertThat(UncontendedSessions.outcomeOf(new Failure.Overloaded("x", Duration.ofMillis(1))))
        .isEqualTo(Outcome.SHED);
  }
}
