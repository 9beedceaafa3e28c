package io.halcyon.sql.execute.operator;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Order;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Hash-based `DISTINCT`, which returns the first of each set of equal rows. When the hash set is
/// full, unseen rows spill to hash partitions, which are processed after the input ends. Owned by
/// one thread.
public final class DistinctSource implements BatchSource {
  static final int ENTRY_BYTES = 120;

  private final BatchSource input;
  private final List<SqlType> types;
  private final boolean canSpill;
  private final OperatorMemory memory;
  private final Set<GroupKey> seen = new HashSet<>();
  private @Nullable SpillPartitions parts;
  private @Nullable BatchSource spilledResult;

  public DistinctSource(BatchSource input, List<SqlType> types, OperatorMemory memory) {
    this.input = input;
    this.types = types;
    this.canSpill = memory.canSpill(types);
    this.memory = memory;
    for (SqlType type : types) {
      if (!Order.exists(type)) {
        throw new SqlError(
            SqlState.UNDEFINED_FUNCTION,
            "could not identify an equality operator for type " + type);
      }
    }
  }

  @Override
  public @Nullable Batch next() {
    BatchSource rest = spilledResult;
    while (rest == null) {
      Batch rows = input.next();
      if (rows == null) {
        rest = spilledRows();
        spilledResult = rest;
        break;
      }
      Batch first = first(rows);
      if (first.size() > 0) {
        return first;
      }
    }
    Batch rows = rest.next();
    if (rows == null) {
      memory.close();
    }
    return rows;
  }

  private Batch first(Batch rows) {
    int[] kept = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      SpillPartitions others = parts;
      if (others != null) {
        spill(rows, row, others);
        break;
      }
      @Nullable Object[] values = rows.row(row);
      if (seen.add(GroupKey.of(types, values))) {
        kept[count++] = row;
        reserve(values);
      }
    }
    return rows.select(kept, count);
  }

  /// Reserves memory for a new distinct row, or starts to spill.
  private void reserve(@Nullable Object[] values) {
    if (!memory.offer(values, ENTRY_BYTES)) {
      if (canSpill) {
        parts = new SpillPartitions(memory, types);
      } else {
        memory.keep(values, ENTRY_BYTES);
      }
    }
  }

  /// Spills the rows that are not in the hash set.
  ///
  /// @param from the first row to consider
  private void spill(Batch rows, int from, SpillPartitions others) {
    int[] of = new int[rows.size()];
    Arrays.fill(of, SpillPartitions.NONE);
    for (int row = from; row < of.length; row++) {
      GroupKey key = GroupKey.of(types, rows.row(row));
      if (!seen.contains(key)) {
        of[row] = others.partitionOf(key.hashCode());
      }
    }
    others.add(rows, of);
  }

  /// Returns the distinct spilled rows. Called after the input has ended.
  private BatchSource spilledRows() {
    seen.clear();
    memory.release();
    SpillPartitions others = parts;
    return others == null
        ? BatchSource.ofAll(List::of)
        : new SpilledPartitionSource(
            part -> new DistinctSource(others.read(part), types, memory.ofPart(memory.level() + 1)),
            others);
  }

  @Override
  public void close() {
    input.close();
    BatchSource rest = spilledResult;
    if (rest != null) {
      rest.close();
    }
    memory.close();
  }
}
