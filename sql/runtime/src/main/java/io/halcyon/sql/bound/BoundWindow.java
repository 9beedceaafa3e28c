package io.halcyon.sql.bound;

import io.halcyon.sql.ast.Window.BoundKind;
import io.halcyon.sql.ast.Window.Exclusion;
import io.halcyon.sql.ast.Window.FrameUnit;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A window definition: partitioning, ordering and frame.
public record BoundWindow(List<BoundExpression> partition, List<SortKey> order, Frame frame) {
  /// The window frame: the rows that a function reads for the current row.
  public record Frame(FrameUnit unit, End start, End end, Exclusion exclusion) {
    /// All rows from the first of the partition to the last peer of the current one.
    public static final Frame DEFAULT =
        new Frame(
            FrameUnit.RANGE,
            new End(BoundKind.UNBOUNDED_PRECEDING, null, null),
            new End(BoundKind.CURRENT_ROW, null, null),
            Exclusion.NONE);
  }

  /// One bound of a frame.
  ///
  /// @param offset the same for all rows; null unless the kind is an offset
  /// @param inRange the `in_range` function for the sort column and the offset; null unless the
  ///   unit is `RANGE`
  public record End(BoundKind kind, @Nullable BoundExpression offset, @Nullable Function inRange) {
    End map(UnaryOperator<BoundExpression> change) {
      BoundExpression given = offset;
      return given == null ? this : new End(kind, change.apply(given), inRange);
    }
  }

  /// Returns all expressions of the window.
  List<BoundExpression> expressions() {
    List<BoundExpression> all = new ArrayList<>(partition);
    order.forEach(key -> all.add(key.expression()));
    for (End end : List.of(frame.start(), frame.end())) {
      BoundExpression offset = end.offset();
      if (offset != null) {
        all.add(offset);
      }
    }
    return all;
  }

  /// Returns a copy with `change` applied to each expression.
  BoundWindow map(UnaryOperator<BoundExpression> change) {
    return new BoundWindow(
        partition.stream().map(change).toList(),
        order.stream()
            .map(key ->
                new SortKey(change.apply(key.expression()), key.descending(), key.nullsFirst()))
            .toList(),
        new Frame(
            frame.unit(), frame.start().map(change), frame.end().map(change), frame.exclusion()));
  }
}
