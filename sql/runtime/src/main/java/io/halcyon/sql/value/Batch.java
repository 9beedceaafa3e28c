package io.halcyon.sql.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A batch of rows in columnar form. All columns have `size` rows. A batch may have rows but no
/// columns.
public record Batch(int size, List<Vector> columns) {
  /// The usual batch size: small enough for a column to stay in the L1 cache.
  public static final int ROWS = 1024;

  /// The column index that means "no column".
  public static final int NO_COLUMN = -1;

  /// One row without columns: the input of a query without `FROM`.
  public static final Batch SINGLE_ROW = new Batch(1, List.of());

  public Batch {
    columns = List.copyOf(columns);
  }

  /// Returns the given rows, in their order.
  public Batch select(int[] rows, int count) {
    List<Vector> selected = new ArrayList<>(columns.size());
    for (Vector column : columns) {
      Vector absent = NullVectors.select(column, count);
      selected.add(absent == null ? column.select(rows, count) : absent);
    }
    return new Batch(count, selected);
  }

  /// Returns the rows from `from`, inclusive, to `to`, exclusive.
  public Batch between(int from, int to) {
    return to - from == size ? this : select(IntStream.range(from, to).toArray(), to - from);
  }

  /// Returns the indexes of the rows in a range for which a boolean column is true.
  ///
  /// @param filter the column, or {@link #NO_COLUMN} for all rows of the range
  public int[] passing(int filter, int from, int to) {
    BooleanVector passes = filter == NO_COLUMN ? null : (BooleanVector) columns.get(filter);
    int[] rows = new int[to - from];
    int count = 0;
    for (int row = from; row < to; row++) {
      if (passes == null || (!passes.isNull(row) && passes.values()[row])) {
        rows[count++] = row;
      }
    }
    return count == rows.length ? rows : Arrays.copyOf(rows, count);
  }

  /// Returns one row's values.
  public @Nullable Object[] row(int row) {
    @Nullable Object[] values = new @Nullable Object[columns.size()];
    for (int column = 0; column < values.length; column++) {
      values[column] = columns.get(column).get(row);
    }
    return values;
  }

  /// Passes each row to `taker` as a single-row batch.
  public void forEachRow(Consumer<Batch> taker) {
    for (int row = 0; row < size(); row++) {
      taker.accept(between(row, row + 1));
    }
  }
}
