package io.halcyon.sql.execute.operator;

import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Processes spilled hash partitions one after another, and concatenates their results. Owned by
/// one thread.
public final class SpilledPartitionSource implements BatchSource {
  private final IntFunction<BatchSource> open;
  private final List<SpillPartitions> parts;
  private int part = -1;
  private @Nullable BatchSource current;

  /// @param open opens the operator that processes a partition
  /// @param parts the spilled inputs; each partition's files are deleted after it has been
  ///   processed
  public SpilledPartitionSource(IntFunction<BatchSource> open, SpillPartitions... parts) {
    this.open = open;
    this.parts = List.of(parts);
  }

  @Override
  public @Nullable Batch next() {
    while (part < SpillPartitions.COUNT) {
      BatchSource source = current;
      if (source != null) {
        Batch rows = source.next();
        if (rows != null) {
          return rows;
        }
        source.close();
        current = null;
        parts.forEach(each -> each.drop(part));
      }
      if (++part < SpillPartitions.COUNT) {
        current = open.apply(part);
      }
    }
    return null;
  }

  @Override
  public void close() {
    part = SpillPartitions.COUNT;
    BatchSource source = current;
    current = null;
    if (source != null) {
      source.close();
    }
  }
}
