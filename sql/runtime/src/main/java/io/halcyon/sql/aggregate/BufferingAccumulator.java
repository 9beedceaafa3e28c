package io.halcyon.sql.aggregate;

import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The accumulator of aggregates that buffer all their rows: `array_agg`, `string_agg`, `json_agg`,
/// ...
final class BufferingAccumulator implements Accumulator {
  /// Computes the result from the buffered rows.
  interface Finisher {
    @Nullable Object of(List<@Nullable Object[]> rows);
  }

  private final List<SqlType> types;
  private final Finisher finish;
  private final List<@Nullable Object[]> rows = new ArrayList<>();
  private long keptBytes;

  /// @param types the argument types
  BufferingAccumulator(List<SqlType> types, Finisher finish) {
    this.types = types;
    this.finish = finish;
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    rows.add(arguments);
    keptBytes += SizeEstimator.of(arguments);
  }

  @Override
  public long keptBytes() {
    return keptBytes;
  }

  /// The partial state is one array of rows.
  @Override
  public @Nullable Object[] partial() {
    @Nullable Object[] records = new @Nullable Object[rows.size()];
    for (int i = 0; i < records.length; i++) {
      records[i] = Row.anonymous(types, rows.get(i));
    }
    return new @Nullable Object[] {SqlArray.of(io.halcyon.sql.type.Types.RECORD, records)};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    SqlArray records = (SqlArray) Objects.requireNonNull(partial[0]);
    for (@Nullable Object row : Arrays.asList(records.elements())) {
      add(((Row) Objects.requireNonNull(row)).values());
    }
  }

  @Override
  public @Nullable Object result() {
    return finish.of(rows);
  }
}
