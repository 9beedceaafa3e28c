package io.halcyon.node.rebalance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RingChange;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.Optional;

/// The reason why a ring change cannot start.
///
/// @param retryable whether the cause is temporary and the caller could not foresee it
public record RingChangeRejection(String cause, boolean retryable) {
  private static final Duration RETRY_AFTER = Duration.ofMillis(250);

  static RingChangeRejection temporary(String cause) {
    return new RingChangeRejection(cause, true);
  }

  static RingChangeRejection invalid(String cause) {
    return new RingChangeRejection(cause, false);
  }

  /// Returns the refusal for the change in progress, if there is one.
  static Optional<RingChangeRejection> inProgress(ClusterState state) {
    return irreversible(state).or(() -> movingTokens(state));
  }

  /// Returns the refusal for a change in progress that cannot be undone.
  static Optional<RingChangeRejection> irreversible(ClusterState state) {
    if (state.hasSplit()) {
      return Optional.of(temporary("s" + state.getSplit().getParent() + " is being split"));
    }
    return Placements.isCreating(state)
        ? Optional.of(temporary("a placement rule is being created"))
        : Optional.empty();
  }

  private static Optional<RingChangeRejection> movingTokens(ClusterState state) {
    if (isMerging(state) && !TokenMoves.paused(state)) {
      return Optional.of(temporary("s" + state.getRingChange().getLeaving() + " is being merged"));
    }
    return state.hasRingChange() || state.hasTokenMove()
        ? Optional.of(invalid("tokens are already moving; wait for the move to finish, or undo it"))
        : Optional.empty();
  }

  private static boolean isMerging(ClusterState state) {
    if (state.getSharding().getDecisionsCount() == 0) {
      return false;
    }
    ShardingDecision last = state.getSharding().getDecisions(0);
    RingChange change = state.getRingChange();
    return last.getCause() == ShardingDecision.Cause.COLD
        && last.getShard() == change.getLeaving()
        && last.getMillis() == change.getStartedMillis();
  }

  /// Converts this refusal to an exception. Routers retry `Overloaded` until the call's deadline.
  /// Unlike `Unavailable`, it signals that the cluster works, so that waiting longer makes sense.
  HalcyonException exception(String prefix) {
    return new HalcyonException(
        retryable
            ? new Failure.Overloaded(prefix + cause, RETRY_AFTER)
            : new Failure.Invalid(prefix + cause));
  }
}
