package io.halcyon.txn.coordinator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.spill.BufferedWrite;

/// Resolves the intents of a spilled attempt in the background. Two batches are in flight at a
/// time, so that the other shards have work while the slowest finishes a batch.
final class BatchedResolution {
  private static final int OPEN_MAX = 2;

  private final Desk desk;
  private final WriteBatches batches;
  private final TxnRef txn;
  private final TxnOutcome outcome;
  private final boolean ended;
  private final Desk.Resolved done;
  private int open;

  /// @param ended whether the transaction has ended, so that its locks are released too
  BatchedResolution(
      Desk desk,
      WriteBatches batches,
      TxnRef txn,
      TxnOutcome outcome,
      boolean ended,
      Desk.Resolved done) {
    this.desk = desk;
    this.batches = batches;
    this.txn = txn;
    this.outcome = outcome;
    this.ended = ended;
    this.done = done;
  }

  void proceed(Turn turn) {
    while (open < OPEN_MAX && batches.hasNext()) {
      open++;
      desk.resolve(
          turn, txn, Lists.map(batches.next(), BufferedWrite::key), outcome, ended, this::resolved);
    }
    if (open == 0) {
      done.all(turn);
    }
  }

  private void resolved(Turn turn) {
    open--;
    proceed(turn);
  }
}
