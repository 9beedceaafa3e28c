package io.halcyon.sql.execute.operator;

import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Hash-based `INTERSECT` and `EXCEPT`: returns the left rows that do, or do not, occur in the
/// right input. The right rows are counted in memory. When memory is full, rows with other keys
/// spill from both inputs to hash partitions, which are processed after the left input ends. Owned
/// by one thread.
public final class HashSetOperation implements BatchSource {
  private final BatchSource left;
  private final BatchSource right;
  private final Kind kind;
  private final OperatorMemory memory;
  private final Map<GroupKey, long[]> counts = new HashMap<>();
  private final SpillPartitions lefts;
  private final SpillPartitions rights;
  private boolean full;
  private @Nullable BatchSource rows;

  /// @param intersect true for `INTERSECT`, false for `EXCEPT`
  /// @param all whether each right row matches only one left row, as with `ALL`
  public record Kind(List<SqlType> types, boolean intersect, boolean all) {}

  public HashSetOperation(BatchSource left, BatchSource right, Kind kind, OperatorMemory memory) {
    this.left = left;
    this.right = right;
    this.kind = kind;
    this.memory = memory;
    this.lefts = new SpillPartitions(memory, kind.types());
    this.rights = new SpillPartitions(memory, kind.types());
  }

  @Override
  public @Nullable Batch next() {
    if (rows == null) {
      try (right) {
        for (Batch some = right.next(); some != null; some = right.next()) {
          count(some);
        }
      }
      rows =
          BatchSources.chain(
              List.of(
                  BatchSources.mapped(left, this::matched),
                  BatchSources.lazily(this::spilledRows)));
    }
    Batch found = rows.next();
    if (found == null) {
      memory.close();
    }
    return found;
  }

  private void count(Batch some) {
    int[] parts = new int[some.size()];
    for (int row = 0; row < parts.length; row++) {
      @Nullable Object[] values = some.row(row);
      GroupKey key = GroupKey.of(kind.types(), values);
      long[] count = counts.get(key);
      parts[row] =
          count == null && full ? rights.partitionOf(key.hashCode()) : SpillPartitions.NONE;
      if (count != null) {
        count[0]++;
      } else if (!full) {
        // The row that exceeds the limit is added too, so each level makes progress however large
        // the rows are.
        counts.put(key, new long[] {1});
        reserve(values);
      }
    }
    rights.add(some, parts);
  }

  private void reserve(@Nullable Object[] values) {
    if (!memory.offer(values, DistinctSource.ENTRY_BYTES)) {
      full = memory.canSpill(kind.types());
      if (!full) {
        memory.keep(values, DistinctSource.ENTRY_BYTES);
      }
    }
  }

  private Batch matched(Batch some) {
    int[] parts = new int[some.size()];
    int[] kept = new int[some.size()];
    int size = 0;
    for (int row = 0; row < parts.length; row++) {
      GroupKey key = GroupKey.of(kind.types(), some.row(row));
      long[] count = counts.get(key);
      parts[row] = count == null && full ? lefts.partitionOf(key.hashCode()) : SpillPartitions.NONE;
      boolean has = count != null && (!kind.all() || count[0]-- > 0);
      if (parts[row] == SpillPartitions.NONE && has == kind.intersect()) {
        kept[size++] = row;
      }
    }
    lefts.add(some, parts);
    return some.select(kept, size);
  }

  /// Returns the results for the spilled rows. Called after both inputs have ended.
  private BatchSource spilledRows() {
    counts.clear();
    memory.release();
    return full
        ? new SpilledPartitionSource(
            part ->
                new HashSetOperation(
                    lefts.read(part), rights.read(part), kind, memory.ofPart(memory.level() + 1)),
            lefts,
            rights)
        : BatchSources.of(List.of());
  }

  @Override
  public void close() {
    left.close();
    right.close();
    if (rows != null) {
      rows.close();
    }
    rows = BatchSources.of(List.of());
    memory.close();
  }
}
