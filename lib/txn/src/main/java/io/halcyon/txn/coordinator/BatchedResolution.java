package io.halcyon.txn.coordinator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.spill.BufferedWrite;

/// Resolves the intents of a spilled attempt in the background. Two batches are in flight at a
/// time, so that the other shards have work while the slowest finishes a batch.
final class BatchedResolution {
  private static final int IN_FLIGHT_MAX = 2;

  private final CoordinatorContext context;
  private final WriteBatches batches;
  private final TxnRef txn;
  private final TxnOutcome outcome;
  private final boolean ended;
  private final CoordinatorContext.CleanupCallback done;
  private int inFlight;

  /// @param ended whether the transaction has ended, so that its locks are released too
  BatchedResolution(
      CoordinatorContext context,
      WriteBatches batches,
      TxnRef txn,
      TxnOutcome outcome,
      boolean ended,
      CoordinatorContext.CleanupCallback done) {
    this.context = context;
    this.batches = batches;
    this.txn = txn;
    this.outcome = outcome;
    this.ended = ended;
    this.done = done;
  }

  void proceed(CoordinatorStep step) {
    while (inFlight < IN_FLIGHT_MAX && batches.hasNext()) {
      inFlight++;
      context.resolve(
          step,
          txn,
          Lists.map(batches.next(), BufferedWrite::key),
          outcome,
          ended,
          this::onBatchResolved);
    }
    if (inFlight == 0) {
      done.onComplete(step);
    }
  }

  private void onBatchResolved(CoordinatorStep step) {
    inFlight--;
    proceed(step);
  }
}
