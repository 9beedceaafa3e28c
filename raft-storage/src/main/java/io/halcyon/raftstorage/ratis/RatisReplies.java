package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jspecify.annotations.Nullable;

/// Translates Ratis's replies and exceptions into proposal outcomes and failures.
///
/// The outcome depends on whether the entry reached the log, not on the exception's type. A
/// `NotLeaderException` occurs both before the append and when a leader steps down with the entry
/// in its log, in which case the next leader may commit it.
final class RatisReplies {
  private static final Duration RETRY_AFTER = Duration.ofMillis(20);

  private RatisReplies() {}

  /// Returns the outcome of a proposal that was not applied on this replica while it led.
  static Outcome outcome(ShardId shard, boolean mayBeAppended, @Nullable Throwable cause) {
    Throwable reason = unwrap(cause);
    if (mayBeAppended) {
      return new Outcome.Unknown(
          reason == null ? "answered before it was applied" : describe(reason));
    }
    return new Outcome.Rejected(failure(shard, reason));
  }

  /// Returns the failure of a request that had no effect.
  static Failure failure(ShardId shard, @Nullable Throwable reason) {
    return switch (reason) {
      case null -> new Failure.Unavailable("Raft gave no reason");
      case NotLeaderException e -> new Failure.NotLeader(shard, hint(e));
      case LeaderSteppingDownException _ -> new Failure.NotLeader(shard, null);
      case LeaderNotReadyException e -> new Failure.Unavailable(describe(e));
      case ServerNotReadyException e -> new Failure.Unavailable(describe(e));
      case ResourceUnavailableException e -> new Failure.Overloaded(describe(e), RETRY_AFTER);
      default -> new Failure.Unavailable(describe(reason));
    };
  }

  private static io.halcyon.core.id.@Nullable NodeId hint(NotLeaderException e) {
    RaftPeer leader = e.getSuggestedLeader();
    return leader == null ? null : GroupNames.node(leader.getId());
  }

  /// Returns why a request failed, or null if it succeeded.
  static @Nullable Throwable problem(@Nullable RaftClientReply reply, @Nullable Throwable thrown) {
    if (thrown != null) {
      return unwrap(thrown);
    }
    if (reply == null) {
      return new IllegalStateException("no reply");
    }
    return reply.isSuccess() ? null : reply.getException();
  }

  static @Nullable Throwable unwrap(@Nullable Throwable thrown) {
    Throwable reason = thrown;
    while (reason instanceof CompletionException && reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }

  static String describe(Throwable reason) {
    return reason.getClass().getSimpleName() + ": " + reason.getMessage();
  }
}
