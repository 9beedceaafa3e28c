package io.halcyon.node.replica.state;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.ReplicatedLog;
import org.jspecify.annotations.Nullable;

/// A replica's reference to its log. The log needs the replica's listener before it can be opened,
/// so the replica's parts exist before it does. Thread-safe.
public final class LogHandle {
  private final ShardId shard;
  private volatile @Nullable ReplicatedLog log;

  public LogHandle(ShardId shard) {
    this.shard = shard;
  }

  public void attach(ReplicatedLog opened) {
    log = opened;
  }

  /// @throws HalcyonException with `Unavailable` while the log is being opened
  public ReplicatedLog get() {
    ReplicatedLog current = log;
    if (current == null) {
      throw new HalcyonException(new Failure.Unavailable("shard " + shard + " is starting"));
    }
    return current;
  }

  public @Nullable ReplicatedLog getIfOpen() {
    return log;
  }
}
