package io.halcyon.verify.run;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.verify.database.WrongAnswerException;
import io.halcyon.verify.workload.Client;
import io.halcyon.verify.workload.OperationOutcome;
import io.halcyon.verify.workload.Workload;
import java.time.Duration;

/// One client of a workload, which runs operations sequentially until the run ends. Owned by its
/// thread.
final class ClientLoop implements Runnable {
  /// The backoff after a failure, because a failed server does not recover immediately.
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final WorkloadRun workloadRun;
  private final Client client;
  private final PhysicalClock clock;
  private final Stop stop;
  private final long intervalNanos;

  /// @param interval the target time between the starts of two operations
  ClientLoop(
      WorkloadRun workloadRun, Client client, PhysicalClock clock, Stop stop, Duration interval) {
    this.workloadRun = workloadRun;
    this.client = client;
    this.clock = clock;
    this.stop = stop;
    this.intervalNanos = interval.toNanos();
  }

  @Override
  public void run() {
    long due = clock.monotonicNanos();
    try {
      while (!stop.await(Duration.ofNanos(due - clock.monotonicNanos()))
          && workloadRun.claimOperation()) {
        OperationOutcome outcome = step(workloadRun.workload()::step);
        due = Math.max(due + intervalNanos, clock.monotonicNanos() - intervalNanos);
        if (outcome != OperationOutcome.OK) {
          due = Math.max(due, clock.monotonicNanos() + PAUSE.toNanos());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private OperationOutcome step(Workload.Step step) {
    OperationOutcome outcome;
    try {
      outcome = step.run(client);
    } catch (WrongAnswerException e) {
      workloadRun.damaged(String.valueOf(e.getMessage()));
      outcome = OperationOutcome.FAILED;
    }
    workloadRun.count(outcome);
    if (outcome == OperationOutcome.AMBIGUOUS) {
      client.becomeAnotherProcess();
    }
    return outcome;
  }

  /// Retries a step until it succeeds.
  ///
  /// @param untilNanos the deadline
  /// @return whether the step succeeded
  boolean insist(Workload.Step step, long untilNanos) throws InterruptedException {
    while (workloadRun.claimSpare()) {
      if (step(step) == OperationOutcome.OK) {
        return true;
      }
      if (clock.monotonicNanos() + PAUSE.toNanos() >= untilNanos || stop.await(PAUSE)) {
        return false;
      }
    }
    return false;
  }
}
