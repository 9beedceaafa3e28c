package io.halcyon.txn.movement;

/// What is to be done next in a movement; each may be done again.
public sealed interface Step {
  /// Replicate the record, unless another one has taken its place.
  record Write(MoveRecord record) implements Step {}

  /// The target admits a session, or says that it owns the tokens already.
  record Admit(Session session) implements Step {}

  /// The target deletes what an earlier attempt has left, unless the driver knows that all of it is
  /// still followed; then {@link Follow} goes on with that
  /// (docs/internals/rebalancing.md#moving-tokens).
  record ClearTarget(Session session) implements Step {}

  /// A replica of the source begins to note which records are written.
  record Follow() implements Step {}

  /// The target copies records for a while.
  record Copy(Session session) implements Step {}

  /// The source owns the tokens no more. It says how far it may have served them.
  record Release(long epoch) implements Step {}

  /// The target copies what was written since, until nothing is left.
  record Drain(Session session, long epoch) implements Step {}

  /// The target owns the tokens, and writes above everything that the source has served.
  record Install(Session session, long epoch) implements Step {}

  /// The source owns the tokens again: the target does not, and never will in this attempt.
  record Restore(long epoch) implements Step {}

  /// Replicate a ring that is as before, but of a later epoch, with the record.
  record Reopen(MoveRecord record, long epoch) implements Step {}

  /// Replicate the ring in which the target owns the tokens, with the record.
  record Publish(MoveRecord record) implements Step {}

  /// The source deletes what it has left, unless it is to end.
  record ClearSource() implements Step {}

  /// Remove the record: the movement is over.
  record Finish(boolean moved) implements Step {}
}
