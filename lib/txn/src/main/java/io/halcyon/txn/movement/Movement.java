package io.halcyon.txn.movement;

import io.halcyon.txn.movement.MoveRecord.Phase;

/// The order in which tokens move from one shard to another. Whoever leads the system shard drives
/// it: asks for the {@link #next} step, does it, says how it went.
///
/// | phase | step | then |
/// |---|---|---|
/// | any | `Write` (taken over) | by the phase |
/// | copying | `Admit`, `ClearTarget`, `Follow` | copy |
/// | copying | `Copy`, much is left | copy |
/// | copying | `Copy`, little is left | `Write`: hand over with the ring's next epoch |
/// | handing over | `Release`, `Drain`, `Install` | publish |
/// | handing over, taken over | `Admit`: the target owns the tokens | publish |
/// | handing over, taken over | `Admit`: it does not, and never will in an earlier session | `Restore`, `Reopen`: copying |
/// | handing over | `Publish` | cleaning |
/// | cleaning | `ClearSource` | `Finish` |
/// | copying, given up | `Admit`, `ClearTarget` | `Finish` |
///
/// **Why no two shards serve a token at once (R1).** The target owns the tokens only by `Install`,
/// which its leader takes only in the latest session admitted. That session's `Release` was
/// replicated before, and the source owns the tokens again only after a later session was admitted
/// to a target that did not own them. Epochs only rise, so no step that comes late undoes a later
/// one. What a deposed leader of the source still serves lies at or below the bound B that its log
/// carried up to the `Release` (C1), and the target writes above it.
///
/// When a step fails, or its answer is lost, the driver drops this object: the movement is taken
/// over with a new one, by the same driver or by the next, in a new session.
///
/// Owned by its driver; not thread-safe.
public final class Movement {
  private MoveRecord record;
  private Step next;
  private boolean givenUp;

  /// @param record as it is replicated
  /// @param giveUp whether the movement is to end without effect, if it still can
  public Movement(MoveRecord record, boolean giveUp) {
    this.record = record;
    this.givenUp = giveUp;
    this.next = new Step.Write(record.takenOver());
  }

  public MoveRecord record() {
    return record;
  }

  /// Returns what is to be done; the same until it is {@link #done}.
  public Step next() {
    return next;
  }

  /// Returns whether it is to end without effect.
  public boolean givenUp() {
    return givenUp;
  }

  /// Ends the movement without effect, unless the tokens are being handed over already.
  public void giveUp() {
    if (!givenUp && record.phase() == Phase.COPYING) {
      givenUp = true;
      next = new Step.Write(record.takenOver());
    }
  }

  /// The step is done.
  ///
  /// @param yes of `Admit`: the target owns the tokens already; of `Copy`: little is left
  /// @param ringEpoch of the ring as it is replicated
  public void done(boolean yes, long ringEpoch) {
    next =
        switch (next) {
          case Step.Write write -> {
            boolean takenOver = write.record().attempt() > record.attempt();
            record = write.record();
            yield begun(takenOver);
          }
          case Step.Admit _ -> admitted(yes, ringEpoch);
          case Step.ClearTarget _ -> givenUp ? new Step.Finish(false) : new Step.Follow();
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
