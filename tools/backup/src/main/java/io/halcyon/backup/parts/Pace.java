package io.halcyon.backup.parts;

/// Follows one step of a part, and may slow it down or stop it. Used by the step's thread.
@FunctionalInterface
public interface Pace {
  int PAGE_BYTES = 2 << 20;

  /// Reports what the step has read since the last call. May block, or throw to stop the step.
  void advance(long records, long bytes) throws InterruptedException;

  /// Returns whether the step should end as soon as it can, so that its work is not lost.
  default boolean isCheckpointDue() {
    return false;
  }

  /// Returns how much to ask of a shard at a time.
  default int pageBytes() {
    return PAGE_BYTES;
  }
}
