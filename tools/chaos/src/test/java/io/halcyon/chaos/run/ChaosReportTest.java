package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.nemesis.SplitKills;
import io.halcyon.chaos.probe.Outage;
import io.halcyon.chaos.probe.Sample;
import io.halcyon.chaos.probe.ShardStalls;
import io.halcyon.checker.report.Fault;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.VerificationPage;
import io.halcyon.verify.workload.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Runs without built-in workloads.
class ChaosReportTest {
  private static final long SECOND = 1_000_000_000;
  private static final Fault CUT = new Fault("isolate n1", SECOND + 1, 3 * SECOND);
  private static final List<Sample> CALLS =
      List.of(
          new Sample(0, true, SECOND, 2 * SECOND, "Ambiguous"),
          new Sample(0, true, 2 * SECOND, 4 * SECOND, ""));

  @Test
  void thePageShowsAStallAfterTheFaultThatCausedIt() {
    ChaosReport report = report(List.of(CUT), List.of());

    assertThat(report.decision()).isEqualTo(Decision.VALID);
    assertThat(page(report))
        .containsSubsequence(
            "recovered from 1 fault",
            "probe writes",
            "Timeline",
            "isolate n1",
            "writes stall for 3.0 s",
            "healed")
        .doesNotContain("<th>operations", "badge unknown");
  }

  @Test
  void aRunWithoutAFaultIsUndecided() {
    ChaosReport report = report(List.of(), List.of());

    assertThat(report.decision()).isEqualTo(Decision.UNKNOWN);
    assertThat(page(report)).contains("unknown</span> the run ended before its first fault");
  }

  @Test
  void aProblemOfTheClusterIsTheConclusion() {
    ChaosReport report = report(List.of(CUT), List.of("n1 has exited"));

    assertThat(report.decision()).isEqualTo(Decision.ANOMALIES);
    assertThat(page(report)).contains("fail</span> the cluster had a problem: n1 has exited");
  }

  private static String page(ChaosReport report) {
    return new VerificationPage(report.verification(), Map.of()).render(report::addTo);
  }

  private static ChaosReport report(List<Fault> faults, List<String> problems) {
    var none = new ShardStalls.Group(List.of(), Optional.empty());
    var stalls = new ShardStalls(none, none);
    return new ChaosReport(
        new Verification(1, Duration.ofSeconds(4), List.of(), faults),
        faults.stream()
            .map(each -> Outage.of("isolate", each, CALLS, 1, 4 * SECOND, stalls))
            .toList(),
        CALLS,
        new ReplicaCheck(true, "equal"),
        new SplitKills.Count(0, 0),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        problems);
  }
}
