package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import org.apache.ratis.util.Daemon;

/// The parent thread group of a server's divisions. It reports every Ratis thread that dies of an
/// uncaught exception.
final class RatisThreads extends ThreadGroup {
  private final Thread.UncaughtExceptionHandler onDeath;

  /// @param onDeath called only for Ratis's own threads; other threads may inherit the group by
  ///   accident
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
