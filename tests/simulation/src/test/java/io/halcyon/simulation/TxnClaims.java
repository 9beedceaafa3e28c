package io.halcyon.simulation;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks that a transaction blocks others only on keys that it has asked to lock or write. Any
/// other wait could cause a false deadlock.
final class TxnClaims {
  private record Claim(Owner owner, Key key) {}

  private final Set<Claim> claims = new HashSet<>();

  /// Returns the keys that a request locks or writes.
  static List<Key> keysOf(Request request) {
    return switch (request) {
      case Request.Lock lock -> lock.keys();
      case Request.Apply apply -> apply.keys();
      case Request.NextValues next -> List.of(next.txn().anchor());
      case Request.Prepare prepare -> keysOf(prepare.writes());
      case Request.CommitOnePhase commit -> keysOf(commit.writes());
      case Request.Commit commit -> keysOf(commit.writes());
      default -> List.of();
    };
  }

  private static List<Key> keysOf(List<Write> writes) {
    return writes.stream().map(Write::key).toList();
  }

  void requested(Request request) {
    TxnRef txn =
        switch (request) {
          case Request.Lock lock -> lock.txn();
          case Request.Apply apply -> apply.txn();
          case Request.NextValues next -> next.txn();
          case Request.Prepare prepare -> prepare.txn();
          case Request.CommitOnePhase commit -> commit.txn();
          case Request.Commit commit -> commit.txn();
          default -> null;
        };
    if (txn != null) {
      keysOf(request).forEach(key -> claims.add(new Claim(txn.id().owner(), key)));
    }
  }

  void answered(Response response) {
    if (response instanceof Response.Waiting waiting) {
      waiting.blockers().forEach(blocker -> blocks(blocker.txn(), waiting.key()));
    } else if (response instanceof Response.LockRefused refused) {
      refused.blockers().forEach(blocker -> blocks(blocker.txn(), refused.key()));
    } else if (response instanceof Response.WriteConflict(Key key, _, TxnRef by, _) && by != null) {
      blocks(by, key);
    }
  }

  private void blocks(TxnRef txn, Key key) {
    TxnOracle.check(
        claims.contains(new Claim(txn.id().owner(), key)),
        "blocks others on " + key + ", which it has not asked for",
        txn);
  }
}
