package io.halcyon.txn.movement;

/// The next action in a token move. Every step is idempotent.
public sealed interface Step {
  /// Replicate the record, unless another record has replaced it.
  record Write(MoveRecord record) implements Step {}

  /// The target admits a session, or reports that it already owns the tokens.
  record Admit(MoveSession session) implements Step {}

  /// The target deletes the records left by an earlier attempt. If the driver knows that the source
  /// still tracks all changes to them, they are kept and {@link Follow} resumes from there
  /// (docs/internals/rebalancing.md#moving-tokens).
  record ClearTarget(MoveSession session) implements Step {}

  /// A replica of the source starts tracking which records are written.
  record Follow() implements Step {}

  /// The target copies records for a while.
  record Copy(MoveSession session) implements Step {}

  /// The source gives up the tokens, and reports the highest timestamp at which it may have served
  /// them.
  record Release(long epoch) implements Step {}

  /// The target copies the remaining changes.
  record Drain(MoveSession session, long epoch) implements Step {}

  /// The target owns the tokens, and writes above everything that the source has served.
  record Install(MoveSession session, long epoch) implements Step {}

  /// The source regains the tokens. The target does not own them, and never will in this attempt.
  record Restore(long epoch) implements Step {}

  /// Replicate the unchanged ring with a later epoch, together with the record.
  record Reopen(MoveRecord record, long epoch) implements Step {}

  /// Replicate the ring in which the target owns the tokens, with the record.
  record Publish(MoveRecord record) implements Step {}

  /// The source deletes its leftover records, unless the shard is being removed.
  record ClearSource() implements Step {}

  /// Remove the record, which completes the move.
  record Finish(boolean moved) implements Step {}
}
