package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.SqlArray;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Iterates a PL/pgSQL loop. Owned by the session's thread.
interface PlpgsqlLoopIterator extends AutoCloseable {
  /// Sets the loop's variables for the next iteration; returns false if there is none.
  boolean next();

  @Override
  default void close() {}

  /// Starts a loop, and declares its loop variable if it has its own.
  static PlpgsqlLoopIterator of(
      Step.LoopHeader header, PlpgsqlSqlExecutor sqlExecutor, Variables variables) {
    return switch (header) {
      case Step.While(String condition) -> () -> condition == null || sqlExecutor.isTrue(condition);
      case Step.Range range -> counting(range, sqlExecutor, variables);
      case Step.OverElements over -> elements(over, sqlExecutor, variables);
      case Step.OverCursor over -> new PlpgsqlCursors(sqlExecutor).iterate(over);
      case Step.OverRows over -> new OfRows(over, sqlExecutor);
    };
  }

  private static PlpgsqlLoopIterator counting(
      Step.Range range, PlpgsqlSqlExecutor sqlExecutor, Variables variables) {
    long from = number(range.from(), "lower bound", sqlExecutor);
    long to = number(range.to(), "upper bound", sqlExecutor);
    long by = number(range.by(), "BY value", sqlExecutor);
    if (by <= 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "BY value of FOR loop must be greater than zero");
    }
    long step = range.reverse() ? -by : by;
    Variables.Single counter = variables.declare(range.name(), Types.INT4, null);
    return each(
        LongStream.iterate(from, at -> range.reverse() ? at >= to : at <= to, at -> at + step)
            .iterator(),
        at -> variables.set(counter, Math.toIntExact(at)));
  }

  private static int number(String expression, String what, PlpgsqlSqlExecutor sqlExecutor) {
    if (sqlExecutor.value(expression, Types.INT4) instanceof Integer number) {
      return number;
    }
    throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, what + " of FOR loop cannot be null");
  }

  private static PlpgsqlLoopIterator elements(
      Step.OverElements over, PlpgsqlSqlExecutor sqlExecutor, Variables variables) {
    TypedValue given = sqlExecutor.value(over.array());
    if (given.value() == null) {
      throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "FOREACH expression must not be null");
    }
    if (!(given.value() instanceof SqlArray array)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "FOREACH expression must yield an array, not type " + given.type());
    }
    // An unnamed variable accounts for the array's memory.
    var _ = variables.declare("", given.type(), array);
    List<Variables.Variable> targets = Lists.map(over.targets(), variables::target);
    if (over.dimensions() > array.dimensions()) {
      throw new SqlError(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "slice dimension (%d) is out of the valid range 0..%d"
              .formatted(over.dimensions(), array.dimensions()));
    }
    if (over.dimensions() > 0) {
      return each(
          array.slices(over.dimensions()).iterator(),
          slice ->
              sqlExecutor.assignSpread(
                  targets, new TypedValue(given.type().declaredAs(null), slice)));
    }
    return each(
        IntStream.range(0, array.elements().length).iterator(),
        at ->
            sqlExecutor.assignSpread(
                targets, new TypedValue(array.elementType(), array.elements()[at])));
  }

  private static <T> PlpgsqlLoopIterator each(Iterator<T> values, Consumer<T> round) {
    return () -> {
      boolean more = values.hasNext();
      if (more) {
        round.accept(values.next());
      }
      return more;
    };
  }

  /// Iterates over the rows of a query, as a cursor does.
  final class OfRows implements PlpgsqlLoopIterator {
    /// The fetch sizes. A loop that exits early has locked at most this many rows ahead, as in
    /// PostgreSQL.
    private static final int FIRST_ROWS = 10;

    private static final int MORE_ROWS = 50;

    private final List<List<String>> targets;
    private final PlpgsqlSqlExecutor sqlExecutor;
    private final Rows rows;
    private final Runnable over;
    private @Nullable Batch batch;
    private int row;

    OfRows(Step.OverRows over, PlpgsqlSqlExecutor sqlExecutor) {
      this.targets = over.targets();
      this.sqlExecutor = sqlExecutor;
      this.rows = sqlExecutor.open(over.source());
      this.over = sqlExecutor.environment().registerLoop(rows);
    }

    @Override
    public boolean next() {
      boolean first = batch == null;
      if (batch == null || ++row == batch.size()) {
        batch = rows.next(first ? FIRST_ROWS : MORE_ROWS);
        row = 0;
      }
      // If there are no rows, the variables become NULL; otherwise they keep the last row.
      if (batch != null || first) {
        sqlExecutor.assign(targets, rows.columns(), batch, row);
      }
      return batch != null;
    }

    @Override
    public void close() {
      over.run();
      rows.close();
    }
  }
}
