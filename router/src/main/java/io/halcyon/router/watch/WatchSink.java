package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.WatchResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The consumer of a watch's messages. Called only by the watch's event loop.
public interface WatchSink {
  /// The {@link #unreachableMax} of clients that resume on another router by themselves.
  Duration UNREACHABLE_MAX = Duration.ofSeconds(10);

  /// The {@link #unreachableMax} of SQL sessions, which cannot move and should outlast a failover.
  Duration SQL_UNREACHABLE_MAX = Duration.ofSeconds(30);

  /// Returns whether the client can accept another message without buffering.
  boolean ready();

  /// Returns why the client may no longer receive events; null while it may.
  default @Nullable Failure refusal() {
    return null;
  }

  void send(WatchResponse message);

  void end(Failure failure);

  /// Returns whether the watch is internal to the router. An internal watch never waits for memory,
  /// because the requests that hold memory may be waiting for it, for example during an index
  /// build.
  default boolean isInternal() {
    return false;
  }

  /// Returns how long a shard may be out of reach before the watch ends with `Unavailable`.
  default Duration unreachableMax() {
    return UNREACHABLE_MAX;
  }

  /// Returns whether the consumer wants no events, only the timestamps at or below which the
  /// target's shards accept no more commits.
  default boolean wantsOnlyProgress() {
    return false;
  }
}
