package io.halcyon.sql.execute.aggregate;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.operator.SpilledPartitionSource;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.ObjectVector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hash aggregation, which stores only the aggregate states of each group. When memory is full,
/// existing groups continue to aggregate. Rows of new groups spill to hash partitions and are
/// aggregated afterwards. Partial aggregates from the shards spill in the same way. Owned by one
/// thread.
public final class HashAggregate implements BatchSource, GroupStates.GroupMemory {
  /// The memory overhead of a group excluding its keys, and of each aggregate state.
  private static final int GROUP_BYTES = 200;

  private static final int STATE_BYTES = 64;

  private final List<OutputColumn> columns;
  private final List<SqlType> types;
  private final BatchSource input;
  private final OperatorMemory memory;
  private final boolean canSpill;
  private final SpillPartitions rows;
  private final SpillPartitions partials;
  private final ByteSink bytes = new ByteSink();
  private final GroupStates states;
  private BatchSource spilledPartials = BatchSource.ofAll(List::of);
  private boolean begun;
  private boolean full;
  private @Nullable BatchSource spilledResult;
  // The spill partition of each row of the current batch; null if no row spills.
  private int @Nullable [] spillPartitions;
  private int size;

  /// @param columns the output columns: keys, then aggregates
  /// @param types the column types of the input rows
  /// @param states the group table, to which the input may also add partial aggregates
  public HashAggregate(
      List<OutputColumn> columns,
      List<SqlType> types,
      GroupStates states,
      BatchSource input,
      OperatorMemory memory) {
    this.columns = columns;
    this.types = types;
    this.states = states;
    this.input = input;
    this.memory = memory;
    this.canSpill = memory.canSpill(types);
    this.rows = new SpillPartitions(memory, types);
    this.partials = new SpillPartitions(memory, List.of(Types.BYTEA));
    states.setMemory(this);
  }

  @Override
  public @Nullable Batch next() {
    if (!begun) {
      begun = true;
      Batch groups = begin();
      if (groups.size() > 0) {
        return groups;
      }
    }
    BatchSource rest = spilledResult;
    Batch groups = rest == null ? null : rest.next();
    if (groups == null) {
      memory.close();
    }
    return groups;
  }

  private Batch begin() {
    for (Batch some = spilledPartials.next(); some != null; some = spilledPartials.next()) {
      for (int row = 0; row < some.size(); row++) {
        if (some.columns().getFirst().get(row) instanceof Bytes(byte[] group)) {
          StateCodec.readGroup(new ByteSource(group), states);
        }
      }
    }
    spilledPartials.close();
    try (input) {
      for (Batch some = input.next(); some != null; some = input.next()) {
        size = some.size();
        states.take(some);
        int[] parts = spillPartitions;
        if (parts != null) {
          rows.add(some, parts);
          spillPartitions = null;
        }
      }
    }
    Batch groups = Batches.of(states.results(), columns);
    states.clear();
    memory.release();
    if (full) {
      spilledResult = new SpilledPartitionSource(this::ofPart, rows, partials);
    }
    return groups;
  }

  private BatchSource ofPart(int part) {
    HashAggregate groups =
        new HashAggregate(
            columns, types, states.emptyCopy(), rows.read(part), memory.ofPart(memory.level() + 1));
    groups.spilledPartials = partials.read(part);
    return groups;
  }

  @Override
  public boolean tryAdmit(@Nullable Object[] keys, int aggregates) {
    if (full) {
      return false;
    }
    int more = GROUP_BYTES + STATE_BYTES * aggregates;
    if (!memory.offer(keys, more)) {
      if (canSpill) {
        full = true;
        return false;
      }
      memory.keep(keys, more);
    }
    return true;
  }

  @Override
  public void onGrowth(long bytes) {
    if (memory.offer(bytes)) {
      return;
    }
    // Admit no more groups. Existing groups cannot spill, but they usually stop growing soon.
    full |= canSpill && !states.keys().isEmpty();
    if (full) {
      memory.overdraw(bytes);
    } else {
      memory.keep(bytes);
    }
  }

  @Override
  public void spill(int row, GroupKey group) {
    int[] parts = spillPartitions;
    if (parts == null) {
      parts = new int[size];
      Arrays.fill(parts, SpillPartitions.NONE);
      spillPartitions = parts;
    }
    parts[row] = rows.partitionOf(group.hashCode());
  }

  @Override
  public void spill(GroupKey group, @Nullable Object[] keys, List<@Nullable Object[]> given) {
    bytes.reset();
    StateCodec.writeGroup(keys, given, bytes);
    Batch one =
        new Batch(
            1,
            List.of(
                new ObjectVector(new @Nullable Object[] {new Bytes(bytes.toBytes())}, 1, null)));
    partials.add(one, new int[] {partials.partitionOf(group.hashCode())});
  }

  @Override
  public void close() {
    begun = true;
    input.close();
    spilledPartials.close();
    BatchSource rest = spilledResult;
    if (rest != null) {
      rest.close();
    }
    memory.close();
  }
}
