package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The checks that a coordinator's request must pass before it reaches the participant. Stateless.
public final class ParticipantPreconditions {
  private ParticipantPreconditions() {}

  /// Returns why this replica must serve no request at all (rule C4), or null.
  static @Nullable Failure checkLeader(ReplicaRole role) {
    if (role.isSystem()) {
      return new Failure.Invalid("the system shard takes no part in transactions");
    }
    Failure leaseFailure = role.checkLease();
    if (leaseFailure != null) {
      return leaseFailure;
    }
    return role.leader() == null ? role.notLeader() : null;
  }

  /// Returns why this shard must not serve the request (rule R1), or null.
  ///
  /// @param epoch see {@link Ownership#checkRange}
  static @Nullable Failure checkOwner(Ownership ownership, Request request, long epoch) {
    if (request.fencedByEpoch()) {
      Failure stale = ownership.checkRange(epoch);
      if (stale != null) {
        return stale;
      }
    }
    return switch (request) {
      case Request.Read read -> checkSpans(ownership, epoch, read.spans(), Function.identity());
      case Request.Lock lock -> checkKeys(ownership, lock.keys(), Function.identity());
      case Request.Prepare prepare -> checkKeys(ownership, prepare.writes(), Write::key);
      case Request.CommitOnePhase commit -> {
        Failure refused = ownership.check(commit.txn().anchor().bytes());
        refused = refused == null ? checkKeys(ownership, commit.writes(), Write::key) : refused;
        yield refused == null
            ? checkSpans(ownership, epoch, commit.checks(), Request.Check::span)
            : refused;
      }
      case Request.Refresh refresh ->
          checkSpans(ownership, epoch, refresh.checks(), Request.Check::span);
      case Request.Resolve resolve -> checkKeys(ownership, resolve.keys(), Function.identity());
      case Request.Push push -> ownership.check(push.target().anchor().bytes());
      case Request.Commit commit -> {
        Failure refused = ownership.check(commit.txn().anchor().bytes());
        yield refused == null ? checkKeys(ownership, commit.writes(), Write::key) : refused;
      }
      case Request.Abort abort -> ownership.check(abort.txn().anchor().bytes());
      case Request.Heartbeat heartbeat -> ownership.check(heartbeat.txn().anchor().bytes());
      case Request.NextValues next -> ownership.check(next.txn().anchor().bytes());
      case Request.Forget forget -> ownership.check(forget.txn().anchor().bytes());
      case Request.Status status -> ownership.check(status.txn().anchor().bytes());
      case Request.Release _, Request.Unlock _, Request.Touch _, Request.ResolveAll _ -> null;
      case Request.Apply _ -> new Failure.Invalid("an operation is not sent as a transaction");
    };
  }

  private static <T> @Nullable Failure checkKeys(
      Ownership ownership, List<T> parts, Function<T, Key> keyOf) {
    for (T part : parts) {
      Failure refused = ownership.check(keyOf.apply(part).bytes());
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  /// Checks the ownership of spans. In a partly owned range, reads skip the keys of other shards.
  public static <T> @Nullable Failure checkSpans(
      Ownership ownership, long epoch, List<T> parts, Function<T, Span> spanOf) {
    for (T part : parts) {
      Span span = spanOf.apply(part);
      Failure refused =
          span.isPoint() ? ownership.check(span.start().bytes()) : ownership.checkRange(epoch);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }
}
