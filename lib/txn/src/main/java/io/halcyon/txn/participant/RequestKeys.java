package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the records that the evaluation of a request may read within a step. Reads and validation
/// access the state separately.
final class RequestKeys {
  private RequestKeys() {}

  /// Returns the keys that a request locks, writes or resolves.
  static List<Key> keysOf(Request request) {
    return switch (request) {
      case Request.Lock lock -> lock.keys();
      case Request.Apply apply -> apply.keys();
      case Request.NextValues next -> List.of(next.txn().anchor());
      case Request.Resolve resolve -> resolve.keys();
      default -> Lists.map(writesOf(request), Write::key);
    };
  }

  static List<Write> writesOf(Request request) {
    return switch (request) {
      case Request.Prepare prepare -> prepare.writes();
      case Request.CommitOnePhase commit -> commit.writes();
      case Request.Commit commit -> commit.writes();
      default -> List.of();
    };
  }

  /// Returns the transaction whose record and request outcome the request looks up; null for none.
  static @Nullable TxnRef decisionOf(Request request) {
    return switch (request) {
      case Request.Prepare prepare -> prepare.txn();
      case Request.CommitOnePhase commit -> commit.txn();
      case Request.Apply apply -> apply.txn();
      case Request.NextValues next -> next.txn();
      case Request.Commit commit -> commit.txn();
      case Request.Push push -> push.target();
      case Request.Abort abort -> abort.txn();
      case Request.Heartbeat heartbeat -> heartbeat.txn();
      case Request.Forget forget -> forget.txn();
      case Request.Status status -> status.txn();
      case Request.Read _,
          Request.Refresh _,
          Request.Lock _,
          Request.Resolve _,
          Request.ResolveAll _,
          Request.Release _,
          Request.Unlock _,
          Request.Touch _ ->
          null;
    };
  }
}
