package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.Request.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What must be unchanged for a transaction to commit, and up to when that is known already.
final class CommitChecks {
  private final Desk desk;
  private final Statement.Commit commit;
  // Without what is checked as if it had been read.
  private final List<Check> reliedOn;

  CommitChecks(Desk desk, Statement.Commit commit) {
    this.desk = desk;
    this.commit = commit;
    this.reliedOn = new ArrayList<>(commit.reliedOn());
  }

  /// Returns what was read and is not written, by shard.
  Map<ShardId, List<Check>> byShard() {
    return desk.attempt().commitChecks(desk.routing(), Long.MAX_VALUE);
  }

  /// Returns the least timestamp at which it may write: not below a version that it has seen. 0 if
  /// a leader's clock is to say.
  long least() {
    Attempt attempt = desk.attempt();
    return attempt.readAt() == 0 ? 0 : Math.max(attempt.readAt(), attempt.locks().latest());
  }

  /// Moves the snapshot of `READ_COMMITTED` up to what was locked since: the commit must not lie
  /// below a version that it has seen.
  void coverLocks() {
    Attempt attempt = desk.attempt();
    if (attempt.isolation() == Isolation.READ_COMMITTED && attempt.readAt() != 0) {
      for (List<Check> checks : byShard().values()) {
        checks.stream()
            .filter(check -> !check.keyOnly())
            .forEach(check -> attempt.readAt(Math.max(attempt.readAt(), check.from())));
      }
    }
  }

  /// Returns whether one message to the anchor's shard can check all, for a commit at the snapshot:
  /// what is there must fit, and what is elsewhere must be known up to the snapshot, which under
  /// `READ_COMMITTED` it need not be. Locks that are elsewhere must be verified there.
  boolean fit(ShardId anchor) {
    if (desk.attempt().writes().isEmpty()) {
      return true;
    }
    Map<ShardId, List<Check>> elsewhere = byShard();
    List<Check> there = elsewhere.remove(anchor);
    long snapshot = least();
    return (there == null || Pieces.size(there) <= desk.config().pieceBytesMax())
        && !Lists.any(
            elsewhere.values(),
            checks -> Lists.any(checks, check -> check.from() < snapshot || check.grant() != 0));
  }

  /// The commit is to be at a timestamp: what was relied on for less is from now on checked, too.
  void goUpTo(long at) {
    for (Check relied : reliedOn) {
      if (at > relied.from()) {
        desk.attempt().reads().read(relied.span(), relied.from());
      }
    }
    reliedOn.removeIf(relied -> at > relied.from());
  }

  /// Returns the greatest timestamp for which nothing more has to be checked.
  long notAfter() {
    long notAfter = commit.notAfter();
    for (Check relied : reliedOn) {
      notAfter = Math.min(notAfter, relied.from());
    }
    return notAfter;
  }

  /// Returns the greatest timestamp at which the anchor may decide without asking again, if all is
  /// unchanged up to `at`: what is written holds at any later one, what was only read does not.
  long latest(long at) {
    return byShard().isEmpty() ? notAfter() : at;
  }
}
