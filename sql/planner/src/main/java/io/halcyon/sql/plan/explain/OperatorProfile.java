package io.halcyon.sql.plan.explain;

import io.halcyon.sql.plan.physical.PhysicalPlan;
import org.jspecify.annotations.Nullable;

/// What one operator has done, over all the times that it ran. Owned by the statement's thread.

public final class OperatorProfile {
  private long loops;
  private long rows;
  private long nanos;
  private long firstNanos = -1;
  private long spilledBytes;
  private long unjoinedRows;
  private boolean fellBack;
  private @Nullable PhysicalPlan replacement;

  /// Returns how often it was opened and asked.
  public long loops() {
    return loops;
  }

  /// Returns how many rows it gave, in all loops.
  public long rows() {
    return rows;
  }

  /// Returns how long it took, with its inputs, in all loops.
  public long nanos() {
    return nanos;
  }

  /// Returns how long it took until the first rows.
  public long firstNanos() {
    return Math.max(0, firstNanos);
  }

  /// Notes that it was asked for rows.
  public void asked() {
    loops++;
  }

  /// Notes rows that it gave, and how long that took.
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

  /// Notes rows that shards have left to the router to join.
  public void unjoined(long count) {
    unjoinedRows += count;
  }

  long unjoinedRows() {
    return unjoinedRows;
  }

  /// Notes that an ordered scan or a fragment gave up for its fallback.
  public void fellBack() {
    fellBack = true;
  }

  boolean hasFallenBack() {
    return fellBack;
  }

  /// Notes the plan that a deferred limit ran.
  public void replacedBy(PhysicalPlan plan) {
    replacement = plan;
  }

  @Nullable PhysicalPlan replacement() {
    return replacement;
  }
}
