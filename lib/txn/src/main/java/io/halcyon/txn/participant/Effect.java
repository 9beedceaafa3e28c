package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.txn.record.Change;
import java.util.List;

/// An action that the participant's host must execute, in list order.
public sealed interface Effect {
  /// Merge `latest` into the node's HLC, replicate the changes in one entry of this term, and then
  /// report `ProposalCompleted`. Several proposals may share an entry. If the HLC rejects `latest`
  /// as too far ahead, report `ProposalCompleted(false)` immediately. The entry's bound must be at
  /// or above `latest`.
  record Propose(long proposal, List<Change> changes, long latest) implements Effect {
    public Propose {
      changes = List.copyOf(changes);
    }
  }

  /// Respond to a call. First wait until the floor has passed `requiredFloor` (C2; 0 means no
  /// wait). If the liveness lease guards responses, then check it in the session in which the call
  /// arrived (C3). Then send.
  ///
  /// @param lockWaitMillis how long the call has waited for other transactions; for statistics only
  record Reply(long call, Response response, long requiredFloor, long lockWaitMillis)
      implements Effect {}

  /// Fail a call that had no effect, because the term is ending or the HLC rejected its timestamp.
  /// The sender may retry.
  record Drop(long call) implements Effect {}

  /// Fail a call with a specific failure, such as a read below the GC horizon, which a retry cannot
  /// fix.
  record Refuse(long call, Failure failure) implements Effect {}

  /// Run the read on a snapshot outside the step, then report `ReadDone` to the same participant.
  record Read(AsyncRead read) implements Effect {}

  /// Replicate an entry with a bound at or above `readAt` in this term, then report `BoundMoved`.
  record RenewBound(long readAt) implements Effect {}
}
