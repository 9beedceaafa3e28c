package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.Request.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tracks the keys that must be unchanged for a transaction to commit, and the timestamps up to
/// which they are already validated.
final class CommitChecks {
  private final CoordinatorContext context;
  private final TxnCommand.Commit commit;
  // The commit's assumptions, except those already moved to the read set.
  private final List<Check> assumptions;

  CommitChecks(CoordinatorContext context, TxnCommand.Commit commit) {
    this.context = context;
    this.commit = commit;
    this.assumptions = new ArrayList<>(commit.assumptions());
  }

  /// Returns the checks of keys that were read but not written, by shard.
  Map<ShardId, List<Check>> byShard() {
    return context.attempt().commitChecks(context.routing(), Long.MAX_VALUE);
  }

  /// Returns the minimum commit timestamp, which is not below any version that the transaction has
  /// seen. Returns 0 if a leader's clock should decide.
  long minTimestamp() {
    return context.attempt().readAt() == 0 ? 0 : lowerBound();
  }

  /// Like {@link #minTimestamp}, also for a transaction without a snapshot.
  long lowerBound() {
    Attempt attempt = context.attempt();
    return Math.max(commit.notBefore(), Math.max(attempt.readAt(), attempt.locks().latest()));
  }

  /// Advances a `READ_COMMITTED` snapshot to cover the rows locked since it was taken. The commit
  /// must not be below a version that the transaction depends on.
  void coverLocks() {
    Attempt attempt = context.attempt();
    attempt.locks().raiseLatest(attempt.newerReferences().minTimestamp(attempt));
    if (attempt.isolation() == Isolation.READ_COMMITTED && attempt.readAt() != 0) {
      for (List<Check> checks : byShard().values()) {
        checks.stream()
            .filter(check -> !check.keyOnly())
            .forEach(check -> attempt.snapshot().moveTo(Math.max(attempt.readAt(), check.from())));
      }
    }
  }

  /// Returns whether one request to the anchor's shard can validate a commit at the snapshot. The
  /// checks on that shard must fit in one message. The checks on other shards must already hold up
  /// to the snapshot, which is not guaranteed under `READ_COMMITTED`. A lock on another shard must
  /// be verified there, so it rules this out.
  boolean fitInOneRequest(ShardId anchor) {
    if (context.attempt().writes().isEmpty()) {
      return true;
    }
    Map<ShardId, List<Check>> elsewhere = byShard();
    List<Check> there = elsewhere.remove(anchor);
    long snapshot = minTimestamp();
    return (there == null || RequestChunker.size(there) <= context.config().pieceBytesMax())
        && !Lists.any(
            elsewhere.values(),
            checks -> Lists.any(checks, check -> check.from() < snapshot || check.grant() != 0));
  }

  /// Raises the commit timestamp. Assumptions that hold only up to an earlier timestamp move to the
  /// read set for validation.
  void raiseTimestamp(long at) {
    for (Check relied : assumptions) {
      if (at > relied.from()) {
        context.attempt().reads().read(relied.span(), relied.from());
      }
    }
    assumptions.removeIf(relied -> at > relied.from());
  }

  /// Returns the greatest timestamp at which no assumption needs validation.
  long notAfter() {
    long notAfter = commit.notAfter();
    for (Check relied : assumptions) {
      notAfter = Math.min(notAfter, relied.from());
    }
    return notAfter;
  }

  /// Returns the greatest commit timestamp that the anchor may choose on its own, given that all
  /// checks hold up to `at`. Written keys stay valid at any later timestamp; keys that were only
  /// read do not.
  long maxTimestamp(long at) {
    return byShard().isEmpty() ? notAfter() : at;
  }
}
