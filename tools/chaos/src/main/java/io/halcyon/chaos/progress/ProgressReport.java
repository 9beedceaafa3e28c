package io.halcyon.chaos.progress;

import io.halcyon.checker.report.HtmlReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The results of the checks of progress, recovery and pauses.
///
/// @param baseline the fault-free rate, in words
public record ProgressReport(
    AbortCheck aborts, String baseline, List<Recovery> recoveries, List<PauseCheck> pauses) {
  private static final int ABORTS_IN_PROBLEMS_MAX = 10;

  /// One recovery check.
  ///
  /// @param after the fault
  /// @param took from the heal to the end of the last window that was measured
  /// @param reading the throughput in that window, in words
  public record Recovery(String after, boolean recovered, Duration took, String reading) {
    public String describe() {
      return String.format(
          Locale.ROOT,
          "throughput %s %.1f s after %s: %s",
          recovered ? "had returned" : "had not returned",
          took.toMillis() / 1e3,
          after,
          reading);
    }
  }

  public ProgressReport {
    recoveries = List.copyOf(recoveries);
    pauses = List.copyOf(pauses);
  }

  /// Returns what makes the run fail. The page lists all unexplained aborts, and this the first.
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    aborts.unexplained().stream()
        .limit(ABORTS_IN_PROBLEMS_MAX)
        .forEach(abort -> problems.add("unexplained abort at " + abort));
    int more = aborts.unexplained().size() - ABORTS_IN_PROBLEMS_MAX;
    if (more > 0) {
      problems.add(more + " more unexplained aborts are in the report");
    }
    recoveries.stream()
        .filter(each -> !each.recovered())
        .forEach(each -> problems.add(each.describe()));
    pauses.forEach(each -> problems.addAll(each.problems()));
    return problems;
  }

  /// Returns the lines of the summary, by name.
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("progress", aborts.summary());
    recoveries.stream()
        .max(Comparator.comparing(Recovery::took))
        .ifPresent(slowest ->
            facts.put(
                "recovery",
                "%s; in the slowest of %d checks, %s"
                    .formatted(baseline, recoveries.size(), slowest.describe())));
    pauses.stream()
        .max(Comparator.comparing(PauseCheck::longest))
        .ifPresent(worst ->
            facts.put(
                "pauses",
                "the longest of %d partitions, %s".formatted(pauses.size(), worst.describe())));
    return facts;
  }

  public void addTo(HtmlReport page) {
    if (aborts.unexplained().isEmpty()) {
      page.remark("Progress", "no unexplained abort", List.of(aborts.summary()));
    } else {
      page.problem("Progress", aborts.summary(), aborts.unexplained());
    }
    List<String> lines = recoveries.stream().map(Recovery::describe).toList();
    if (recoveries.stream().allMatch(Recovery::recovered)) {
      page.remark("Recovery", baseline, lines);
    } else {
      page.problem("Recovery", baseline, lines);
    }
    List<String> partitions = pauses.stream().map(PauseCheck::describe).toList();
    if (pauses.stream().anyMatch(each -> !each.problems().isEmpty())) {
      page.problem("Pauses", "commits stopped during or after a partition", partitions);
    } else if (!pauses.isEmpty()) {
      page.remark("Pauses", "the longest times without a commit", partitions);
    }
  }
}
