package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import org.apache.ratis.util.Daemon;

/// The parent of the thread groups of a server's divisions: it learns of every thread that an
/// exception ends.
final class RatisThreads extends ThreadGroup {
  private final Thread.UncaughtExceptionHandler onDeath;

  /// @param onDeath told of Ratis's own threads only; others inherit the group by chance
  RatisThreads(NodeId node, Thread.UncaughtExceptionHandler onDeath) {
    super(node + "-raft");
    this.onDeath = onDeath;
  }

  @Override
  public void uncaughtException(Thread thread, Throwable cause) {
    super.uncaughtException(thread, cause);
    if (thread instanceof Daemon) {
      onDeath.uncaughtException(thread, cause);
    }
  }
}
