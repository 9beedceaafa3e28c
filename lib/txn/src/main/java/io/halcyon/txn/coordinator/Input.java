package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;

/// What the shell tells a coordinator.
public sealed interface Input {
  record Said(Statement statement) implements Input {}

  /// A shard's leader has answered.
  record Answered(long call, Response response) implements Input {}

  /// No answer will come: refused, lost or timed out. It may have been evaluated.
  record Undelivered(long call) implements Input {}

  /// Another transaction, which has lost before, is about to write a key that this attempt has read
  /// and written. The attempt loses without asking any shard, unless it is at work or may not
  /// restart.
  record Outrun(Key key, TxnRef by) implements Input {}

  /// Nobody waits for the commit under way any more, if there is one. It goes on unless it has to
  /// wait for a lock: then it is undone, and answered `RolledBack`, if it has not happened by then.
  record Deserted() implements Input {}

  record Tick() implements Input {}
}
