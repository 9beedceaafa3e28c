package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The rows of `WITH RECURSIVE` (PostgreSQL's documentation, 7.8.2.1). A round is run when those of
/// the last one have been taken, so that `LIMIT` ends a recursion which has no end. Owned by one
/// thread.
final class RecursionSource implements BatchSource {
  private final BoundQuery.Recursion recursion;
  private final Supplier<List<Batch>> start;
  private final UnaryOperator<List<Batch>> step;
  private final List<SqlType> types;
  private final List<Integer> columns;
  private final Set<GroupKey> seen = new HashSet<>();
  private @Nullable List<Batch> round;
  private int taken;

  /// @param step makes a round's rows of those of the one before
  RecursionSource(
      BoundQuery.Recursion recursion,
      Supplier<List<Batch>> start,
      UnaryOperator<List<Batch>> step) {
    this.recursion = recursion;
    this.start = start;
    this.step = step;
    this.types = recursion.columns().stream().map(OutputColumn::type).toList();
    this.columns = IntStream.range(0, types.size()).boxed().toList();
  }

  @Override
  public @Nullable Batch next() {
    List<Batch> rows = round;
    if (rows == null || (taken == rows.size() && !rows.isEmpty())) {
      rows = rows == null ? start.get() : compact(step.apply(rows));
      rows = recursion.all() ? rows : DistinctSource.fresh(rows, columns, types, seen);
      round = rows;
      taken = 0;
    }
    return rows.isEmpty() ? null : rows.get(taken++);
  }

  /// Returns few rows as one batch of their own size. Others may share a larger one's memory, which
  /// who keeps the rounds' rows would keep.
  private List<Batch> compact(List<Batch> rows) {
    int count = rows.stream().mapToInt(Batch::size).sum();
    return count == 0 || count > Batch.ROWS / 2
        ? rows
        : List.of(Batches.copy(rows, recursion.columns()));
  }

  @Override
  public void close() {
    round = List.of();
  }
}
