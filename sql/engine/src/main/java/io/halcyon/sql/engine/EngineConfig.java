package io.halcyon.sql.engine;

import io.halcyon.sql.engine.spread.SpreadSettings;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.subscription.SubscriberTimeouts;
import java.nio.file.Path;
import java.time.Duration;

/// Bounds of the engine.
///
/// @param statementBytesMax bytes of rows that one statement may keep in memory: for sorts, hash
///   tables and the like
/// @param memoryBytesMax bytes of rows that all statements may keep in memory; never more than a
///   quarter of the heap
/// @param spillDirectory for the temporary files of sorts, joins and groups that have no room there
/// @param spillBytesMax bytes that all these files may have together
/// @param catalogLease for how long the process may go by its copy of the catalog without looking;
///   DDL waits for that long at most. Zero: every transaction looks
/// @param jobLease for how long a job stays the process's without a heartbeat
public record EngineConfig(
    long statementBytesMax,
    long memoryBytesMax,
    Path spillDirectory,
    long spillBytesMax,
    Duration catalogLease,
    Duration jobLease,
    SpreadSettings spread,
    SubscriberTimeouts subscriber) {
  /// The defaults, with catalog leases disabled.
  public static final EngineConfig DEFAULT =
      new EngineConfig(
          256L << 20,
          4L << 30,
          SpillSpace.systemDirectory(),
          64L << 30,
          Duration.ZERO,
          Duration.ofSeconds(15),
          SpreadSettings.DEFAULT,
          SubscriberTimeouts.DEFAULT);

  /// The heap size is divided by this: sorting doubles the memory of the rows, and other components
  /// need heap too.
  private static final int HEAP_PART = 4;

  public EngineConfig {
    if (statementBytesMax < 1 << 20 || memoryBytesMax < 1 << 20) {
      throw new IllegalArgumentException("a statement needs 1 MiB at least");
    }
    if (spillBytesMax < 0) {
      throw new IllegalArgumentException("the spill limit must not be negative");
    }
    if (catalogLease.isNegative()) {
      throw new IllegalArgumentException("the catalog lease must not be negative");
    }
    if (!jobLease.isPositive()) {
      throw new IllegalArgumentException("the job lease must be positive");
    }
    memoryBytesMax = Math.min(memoryBytesMax, Runtime.getRuntime().maxMemory() / HEAP_PART);
  }
}
