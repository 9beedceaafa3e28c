package io.halcyon.txn.spill;

/// The units in which spilled writes are handled.
///
/// @param blockBytes target size of what is read from a file at once
/// @param mergedRuns how many spilled runs are merged into one
/// @param batchKeys most writes that one step of a commit reads back and distributes to shards
/// @param batchBytes the same in bytes, unless one write is larger
public record SpillConfig(int blockBytes, int mergedRuns, int batchKeys, long batchBytes) {
  public static final SpillConfig DEFAULT = new SpillConfig(16 << 10, 8, 16_000, 4 << 20);

  public SpillConfig {
    if (blockBytes < 1 || mergedRuns < 2 || batchKeys < 1 || batchBytes < 1) {
      throw new IllegalArgumentException("sizes must be positive, and a merge needs two runs");
    }
  }
}
