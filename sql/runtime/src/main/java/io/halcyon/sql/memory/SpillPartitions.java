package io.halcyon.sql.memory;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hash-partitions rows into spill files, so that equal keys go to the same partition. Each
/// recursion level uses different bits of the hash, so a partition can be partitioned again. Owned
/// by one thread.
public final class SpillPartitions {
  public static final int COUNT = 16;

  /// The partition number of a row that is discarded.
  public static final int NONE = -1;

  /// The maximum recursion depth, at which the hash has no unused bits left.
  public static final int LEVELS_MAX = 7;

  private static final int BITS = 4;

  private final OperatorMemory memory;
  private final List<SqlType> types;
  private final @Nullable SpillFile[] files = new @Nullable SpillFile[COUNT];
  private final long[] rows = new long[COUNT];
  private long totalRows;

  public SpillPartitions(OperatorMemory memory, List<SqlType> types) {
    this.memory = memory;
    this.types = types;
  }

  /// Returns the partition for a hash.
  public int partitionOf(int hash) {
    int mixed = (hash ^ hash >>> 16) * 0x85ebca6b;
    mixed = (mixed ^ mixed >>> 13) * 0xc2b2ae35;
    mixed ^= mixed >>> 16;
    return Integer.rotateRight(mixed, BITS * memory.level()) & COUNT - 1;
  }

  /// Writes rows.
  ///
  /// @param parts the partition of each row, or {@link #NONE}
  public void add(Batch batch, int[] parts) {
    int[] counts = new int[COUNT];
    for (int row = 0; row < batch.size(); row++) {
      if (parts[row] != NONE) {
        counts[parts[row]]++;
      }
    }
    for (int part = 0; part < COUNT; part++) {
      if (counts[part] > 0) {
        int[] chosen = new int[counts[part]];
        int count = 0;
        for (int row = 0; row < batch.size(); row++) {
          if (parts[row] == part) {
            chosen[count++] = row;
          }
        }
        file(part).write(batch.select(chosen, count));
        rows[part] += count;
        totalRows += count;
      }
    }
  }

  private SpillFile file(int part) {
    SpillFile file = files[part];
    if (file == null) {
      file = memory.file(types);
      files[part] = file;
    }
    return file;
  }

  /// Returns the recursion level of a partition. If it received nearly all rows, most keys are
  /// equal and repartitioning would not help, so the result is {@link #LEVELS_MAX}.
  public int levelOf(int part) {
    boolean helped = rows[part] < totalRows - totalRows / 8;
    return helped ? memory.level() + 1 : LEVELS_MAX;
  }

  /// Returns a partition's rows in insertion order.
  public BatchSource read(int part) {
    SpillFile file = files[part];
    return file == null ? BatchSource.ofAll(List::of) : file.read();
  }

  /// Releases the disk space of a partition that is no longer needed.
  public void drop(int part) {
    SpillFile file = files[part];
    if (file != null) {
      file.close();
    }
  }
}
