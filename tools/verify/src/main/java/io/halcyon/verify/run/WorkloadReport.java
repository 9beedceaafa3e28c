package io.halcyon.verify.run;

import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.Finding;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadHistory;
import io.halcyon.verify.workload.WorkloadKind;
import java.util.List;

/// The results of one workload.
///
/// @param history its history
/// @param findings the checkers' results
/// @param damaged the values that were read but never written
/// @param gaps the problems that make the verdict inconclusive
/// @param notes other remarks
public record WorkloadReport(
    WorkloadKind kind,
    WorkloadHistory history,
    OperationStats stats,
    List<Finding> findings,
    List<String> damaged,
    List<String> gaps,
    List<String> notes) {
  public WorkloadReport {
    findings = List.copyOf(findings);
    damaged = List.copyOf(damaged);
    gaps = List.copyOf(gaps);
    notes = List.copyOf(notes);
  }

  /// Checks a history and returns the report.
  static WorkloadReport check(
      HistoryChecker checker,
      WorkloadKind kind,
      WorkloadHistory history,
      List<String> damaged,
      List<String> gaps,
      List<String> notes) {
    OperationStats stats = OperationStats.of(history);
    return new WorkloadReport(
        kind,
        history,
        stats,
        stats.ok() == 0 ? List.of() : checker.check(kind, history),
        damaged,
        gaps,
        notes);
  }

  /// Returns the overall verdict. A history without a successful operation is inconclusive.
  public Decision decision() {
    Decision worst = gaps.isEmpty() && stats.ok() > 0 ? Decision.VALID : Decision.UNKNOWN;
    for (Finding finding : findings) {
      worst = worst.and(finding.decision());
    }
    return damaged.isEmpty() ? worst : Decision.ANOMALIES;
  }

  /// Returns the verdict in one line.
  public String headline() {
    if (!damaged.isEmpty()) {
      return "damaged values: " + damaged.getFirst();
    }
    for (Finding finding : findings) {
      if (finding.decision() == decision() && finding.decision() != Decision.VALID) {
        return finding.headline();
      }
    }
    if (!gaps.isEmpty()) {
      return gaps.getFirst();
    }
    return stats.ok() == 0 ? "no operation succeeded" : findings.getFirst().headline();
  }
}
