package io.halcyon.sql.plan.explain;

import io.halcyon.sql.plan.physical.PhysicalPlan;
import org.jspecify.annotations.Nullable;

/// The runtime statistics of one operator, summed over all its executions. Owned by the statement's
/// thread.

public final class OperatorProfile {
  private long loops;
  private long rows;
  private long nanos;
  private long firstNanos = -1;
  private long spilledBytes;
  private long unjoinedRows;
  private boolean fellBack;
  private @Nullable PhysicalPlan replacement;

  /// Returns how many times the operator was opened and read.
  public long loops() {
    return loops;
  }

  /// Returns the number of rows produced in all loops.
  public long rows() {
    return rows;
  }

  /// Returns the time spent in all loops, including the operator's inputs.
  public long nanos() {
    return nanos;
  }

  /// Returns the time until the first rows.
  public long firstNanos() {
    return Math.max(0, firstNanos);
  }

  /// Records the start of a loop.
  public void asked() {
    loops++;
  }

  /// Records produced rows and the time that they took, in nanoseconds.
  public void gave(long count, long took) {
    nanos += took;
    if (firstNanos < 0) {
      firstNanos = nanos;
    }
    rows += count;
  }

  public void spilled(long bytes) {
    spilledBytes += bytes;
  }

  long spilledBytes() {
    return spilledBytes;
  }

  /// Records rows that the shards returned unjoined for the router to join.
  public void unjoined(long count) {
    unjoinedRows += count;
  }

  long unjoinedRows() {
    return unjoinedRows;
  }

  /// Records that an ordered scan or a fragment switched to its fallback.
  public void fellBack() {
    fellBack = true;
  }

  boolean hasFallenBack() {
    return fellBack;
  }

  /// Records the plan that a deferred limit ran.
  public void replacedBy(PhysicalPlan plan) {
    replacement = plan;
  }

  @Nullable PhysicalPlan replacement() {
    return replacement;
  }
}
