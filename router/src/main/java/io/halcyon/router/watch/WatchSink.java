package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.sql.statement.CurrentTenant;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The consumer of a watch's messages. Called only by the watch's event loop.
public interface WatchSink {
  /// Returns what the watch is for. Each purpose has its own bound on the number of watches.
  Purpose purpose();

  /// Returns the tenant to which the watch is charged. Called by the thread that opens it.
  default Tenant tenant() {
    return CurrentTenant.get();
  }

  /// Returns whether the client can accept another message without buffering.
  boolean ready();

  /// Returns why the client may no longer receive events; null while it may.
  default @Nullable Failure refusal() {
    return null;
  }

  void send(WatchResponse message);

  void end(Failure failure);

  /// Returns whether the watch resumes after a failure instead of ending. It drops its buffer, and
  /// continues after its last message once the consumer is ready. Except for `Overloaded`, it ends
  /// nevertheless after ten such restarts without a message.
  default boolean resumesAfter(Failure failure) {
    return false;
  }

  /// Returns whether the watch is internal to the router. An internal watch never waits for memory,
  /// because the requests that hold memory may be waiting for it, for example during an index
  /// build.
  default boolean isInternal() {
    return false;
  }

  /// Returns how long a shard may be out of reach before the watch ends with `Unavailable`. SQL
  /// sessions cannot move to another router, so they outlast a slow failover.
  default Duration unreachableMax() {
    return Duration.ofSeconds(purpose() == Purpose.SQL ? 30 : 10);
  }

  /// Returns whether the consumer wants no events, only the timestamps at or below which the
  /// target's shards accept no more commits.
  default boolean wantsOnlyProgress() {
    return false;
  }
}
