package io.halcyon.verify.run;

import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.OperationOutcome;
import io.halcyon.verify.workload.Workload;
import io.halcyon.verify.workload.WorkloadKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// The state of one workload during a run. Thread-safe.
final class WorkloadRun {
  private static final int NOTES_MAX = 50;

  /// How many opening and closing operations can be recorded, in addition to those of clients.
  static final int SPARE = 50_000;

  private final WorkloadKind kind;
  private final Workload workload;
  private final AtomicInteger operationsLeft;
  private final AtomicInteger spareLeft = new AtomicInteger(SPARE);
  private final Map<OperationOutcome, Long> counts = new ConcurrentHashMap<>();
  private final List<String> damaged = new ArrayList<>(); // guarded by itself
  private final List<String> gaps = new ArrayList<>(); // guarded by itself

  WorkloadRun(WorkloadKind kind, Workload workload, int operationsMax) {
    this.kind = kind;
    this.workload = workload;
    this.operationsLeft = new AtomicInteger(operationsMax);
  }

  WorkloadKind kind() {
    return kind;
  }

  Workload workload() {
    return workload;
  }

  void count(OperationOutcome outcome) {
    counts.merge(outcome, 1L, Long::sum);
  }

  long countOf(OperationOutcome outcome) {
    return counts.getOrDefault(outcome, 0L);
  }

  /// Claims one operation from the clients' budget.
  ///
  /// @return false if none is left
  boolean claimOperation() {
    return claim(operationsLeft);
  }

  /// Claims one operation from the budget for opening and closing.
  ///
  /// @return false if none is left
  boolean claimSpare() {
    return claim(spareLeft);
  }

  private static boolean claim(AtomicInteger of) {
    return of.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
  }

  /// Records that a client read a value that was never written.
  void damaged(String what) {
    note(damaged, what);
  }

  /// Records a problem that makes the verdict inconclusive.
  void recordGap(String what) {
    note(gaps, what);
  }

  private static void note(List<String> notes, String what) {
    synchronized (notes) {
      if (notes.size() < NOTES_MAX) {
        notes.add(what);
      }
    }
  }

  /// Returns whether nothing has made the verdict inconclusive so far.
  boolean isRunnable() {
    synchronized (gaps) {
      return gaps.isEmpty();
    }
  }

  /// Checks the recorded history. Call it when no client is running.
  WorkloadReport check(HistoryChecker checker) {
    List<String> notes =
        operationsLeft.get() > 0
            ? List.of()
            : List.of("ended before its time: no more operations may be recorded");
    synchronized (damaged) {
      synchronized (gaps) {
        return WorkloadReport.check(checker, kind, workload.history(), damaged, gaps, notes);
      }
    }
  }
}
