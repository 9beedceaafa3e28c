package io.halcyon.txn.movement;

import io.halcyon.txn.movement.MoveRecord.Phase;

/// The state machine that moves tokens from one shard to another. The system shard's leader drives
/// it: it gets the {@link #next} step, executes it, and reports the result.
///
/// | phase | step | then |
/// |---|---|---|
/// | any | `Write` (takeover) | depends on the phase |
/// | copying | `Admit`, `ClearTarget`, `Follow` | copy |
/// | copying | `Copy`, much is left | copy |
/// | copying | `Copy`, little is left | `Write`: hand over with the ring's next epoch |
/// | handing over | `Release`, `Drain`, `Install` | publish |
/// | handing over, after a takeover | `Admit`: the target owns the tokens | publish |
/// | handing over, after a takeover | `Admit`: it does not, and never will in an earlier session | `Restore`, `Reopen`: copying |
/// | handing over | `Publish` | cleaning |
/// | cleaning | `ClearSource` | `Finish` |
/// | copying, cancelled | `Admit`, `ClearTarget` | `Finish` |
///
/// **No two shards serve a token at the same time (R1).** The target acquires the tokens only by
/// `Install`, which its leader accepts only in the latest admitted session. That session's
/// `Release` was replicated earlier. The source regains the tokens only after a target that did not
/// own them has admitted a later session. Epochs only increase, so a delayed step cannot undo a
/// later one. A deposed leader of the source serves only at or below the bound B that its log
/// carried up to the `Release` (C1), and the target writes above B.
///
/// If a step fails or its response is lost, the driver discards this object. The same driver or its
/// successor then takes the move over with a new object, in a new session.
///
/// Owned by its driver; not thread-safe.
public final class Movement {
  private MoveRecord record;
  private Step next;
  private boolean isCancelled;

  /// @param record the replicated record
  /// @param cancel whether to cancel the move, if that is still possible
  public Movement(MoveRecord record, boolean cancel) {
    this.record = record;
    this.isCancelled = cancel;
    this.next = new Step.Write(record.takenOver());
  }

  public MoveRecord record() {
    return record;
  }

  /// Returns the next step, which stays the same until {@link #done} is called.
  public Step next() {
    return next;
  }

  /// Returns whether the move is being cancelled.
  public boolean isCancelled() {
    return isCancelled;
  }

  /// Cancels the move, unless the handover has already begun.
  public void cancel() {
    if (!isCancelled && record.phase() == Phase.COPYING) {
      isCancelled = true;
      next = new Step.Write(record.takenOver());
    }
  }

  /// Reports that the current step has completed.
  ///
  /// @param yes for `Admit`, whether the target already owns the tokens; for `Copy`, whether little
  ///   is left
  /// @param ringEpoch the epoch of the replicated ring
  public void done(boolean yes, long ringEpoch) {
    next =
        switch (next) {
          case Step.Write write -> {
            boolean takenOver = write.record().attempt() > record.attempt();
            record = write.record();
            yield begun(takenOver);
          }
          case Step.Admit _ -> admitted(yes, ringEpoch);
          case Step.ClearTarget _ -> isCancelled ? new Step.Finish(false) : new Step.Follow();
          case Step.Follow _ -> new Step.Copy(record.session());
          case Step.Copy copy ->
              yes ? new Step.Write(record.next(Phase.HANDING_OVER, ringEpoch + 1)) : copy;
          case Step.Release release -> new Step.Drain(record.session(), release.epoch());
          case Step.Drain drain -> new Step.Install(drain.session(), drain.epoch());
          case Step.Install _ -> publish();
          case Step.Restore restore ->
              new Step.Reopen(record.next(Phase.COPYING, 0), restore.epoch());
          case Step.Reopen reopen -> {
            record = reopen.record();
            yield new Step.Write(record.takenOver());
          }
          case Step.Publish publish -> {
            record = publish.record();
            yield new Step.ClearSource();
          }
          case Step.ClearSource _ -> new Step.Finish(true);
          case Step.Finish finish -> finish;
        };
  }

  private Step begun(boolean takenOver) {
    return switch (record.phase()) {
      case COPYING -> new Step.Admit(record.session());
      case HANDING_OVER ->
          takenOver ? new Step.Admit(record.session()) : new Step.Release(record.epoch());
      case CLEANING -> new Step.ClearSource();
    };
  }

  private Step admitted(boolean owned, long ringEpoch) {
    if (record.phase() == Phase.HANDING_OVER) {
      return owned ? publish() : new Step.Restore(record.epoch() + 1);
    }
    return new Step.ClearTarget(record.session());
  }

  private Step publish() {
    return new Step.Publish(record.next(Phase.CLEANING, record.epoch()));
  }
}
