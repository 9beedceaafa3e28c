package io.halcyon.sql.execute;

import io.halcyon.sql.memory.Parts;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Processes spilled hash partitions one after another, and concatenates their results. Owned by
/// one thread.
final class PartByPart implements BatchSource {
  private final IntFunction<BatchSource> open;
  private final List<Parts> parts;
  private int part = -1;
  private @Nullable BatchSource now;

  /// @param open opens the operator that processes a partition
  /// @param parts the spilled inputs; each partition's files are deleted after it has been
  ///   processed
  PartByPart(IntFunction<BatchSource> open, Parts... parts) {
    this.open = open;
    this.parts = List.of(parts);
  }

  @Override
  public @Nullable Batch next() {
    while (part < Parts.COUNT) {
      BatchSource source = now;
      if (source != null) {
        Batch rows = source.next();
        if (rows != null) {
          return rows;
        }
        source.close();
        now = null;
        parts.forEach(each -> each.drop(part));
      }
      if (++part < Parts.COUNT) {
        now = open.apply(part);
      }
    }
    return null;
  }

  @Override
  public void close() {
    part = Parts.COUNT;
    BatchSource source = now;
    now = null;
    if (source != null) {
      source.close();
    }
  }
}
