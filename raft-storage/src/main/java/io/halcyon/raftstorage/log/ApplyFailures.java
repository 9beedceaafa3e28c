package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;

/// The failures of a replica that does not apply a committed entry although its disk reports no
/// error.
public final class ApplyFailures {
  private static final String STALL = "the replica does not apply its log: ";

  private ApplyFailures() {}

  /// Returns the failure for the first stall at an entry. Reopening the replica may fix it.
  public static Failure stalled(String detail) {
    return new Failure.Unavailable(STALL + detail);
  }

  /// Returns the failure for a repeated stall at the same entry. The replica must be rebuilt.
  public static Failure stalledAgain(ShardId shard, String detail) {
    return new Failure.Corrupted(shard, STALL + detail, Failure.Origin.APPLY);
  }

  /// Returns the failure for an unexpected exception during apply. The replica must be rebuilt.
  public static Failure threw(String detail) {
    return new Failure.Internal(
        "the replica cannot apply its log: " + detail, Failure.Origin.APPLY);
  }

  /// Returns whether a failure is {@link #stalledAgain}. Such a replica has lost no vote or entry.
  public static boolean isRepeatedStall(Failure failure) {
    return failure instanceof Failure.Corrupted damage && damage.origin() == Failure.Origin.APPLY;
  }

  /// Returns whether a failure is {@link #threw}.
  public static boolean isException(Failure failure) {
    return failure instanceof Failure.Internal bug && bug.origin() == Failure.Origin.APPLY;
  }
}
