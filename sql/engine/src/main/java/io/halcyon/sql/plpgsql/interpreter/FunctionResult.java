package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Collects the result of one function call, converted to the types of its columns. Owned by the
/// session's thread.
final class FunctionResult {
  private final List<OutputColumn> columns;
  private final boolean isRow;
  private final boolean ofSqlFunction;
  private final PlpgsqlSqlExecutor sqlExecutor;
  private final MemoryBudget memory;
  private final List<Variables.Variable> parameters;

  /// Null stands for a row that is NULL.
  private final List<@Nullable Object @Nullable []> rows = new ArrayList<>();

  /// @param isRow whether the result is a row, however few its columns
  /// @param parameters the output parameters
  FunctionResult(
      List<OutputColumn> columns,
      boolean isRow,
      boolean ofSqlFunction,
      List<Variables.Variable> parameters,
      PlpgsqlSqlExecutor sqlExecutor,
      MemoryBudget memory) {
    this.columns = columns;
    this.isRow = isRow;
    this.ofSqlFunction = ofSqlFunction;
    this.parameters = parameters;
    this.sqlExecutor = sqlExecutor;
    this.memory = memory;
  }

  /// Adds the value of an expression.
  void add(String expression) {
    if (sqlExecutor.named(expression) instanceof Variables.Composite row
        && isRow
        && row.has(columns)) {
      keep(row.values());
    } else {
      add(List.of(sqlExecutor.value(expression)), true);
    }
  }

  /// Adds the row of a `RETURN NEXT`.
  void addNext(@Nullable String expression) {
    if (expression == null && parameters.isEmpty()) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "RETURN NEXT must have a parameter");
    }
    if (expression != null && !parameters.isEmpty()) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "RETURN NEXT cannot have a parameter in function with OUT parameters");
    }
    if (expression == null) {
      addParameters();
    } else {
      add(expression);
    }
  }

  void addParameters() {
    keep(parameters.stream().<@Nullable Object>map(Variables::valueOf).toArray());
  }

  /// Adds the rows of a query, closes it, and returns the number of rows.
  ///
  /// @param all false to add only the first row
  long addAll(Rows query, boolean all) {
    try (query) {
      // Also if there is no row. One column may be the whole row.
      if (isRow && query.columns().size() > 1) {
        requireWidth(query.columns().size());
      }
      long count = 0;
      for (Batch batch = query.next(); batch != null; batch = all ? query.next() : null) {
        for (int row = 0; row < (all ? batch.size() : 1); row++, count++) {
          List<TypedValue> values = new ArrayList<>();
          for (OutputColumn column : query.columns()) {
            values.add(new TypedValue(column.type(), batch.columns().get(values.size()).get(row)));
          }
          addRow(query.columns(), values);
        }
      }
      return count;
    }
  }

  /// Adds one row of a query with the given columns.
  void addRow(List<OutputColumn> given, List<TypedValue> values) {
    add(takesRow(values) ? List.of(row(given, values)) : values, false);
  }

  private void requireWidth(int given) {
    if (given != columns.size()) {
      throw mismatch()
          .withDetail("It has %d columns, where %d are expected.".formatted(given, columns.size()));
    }
  }

  /// Returns whether the columns of a query are the fields of the one value that is returned.
  private boolean takesRow(List<TypedValue> given) {
    return !isRow
        && columns.getFirst().type().isRow()
        && (given.size() > 1 || !given.getFirst().type().isRow());
  }

  private static TypedValue row(List<OutputColumn> columns, List<TypedValue> fields) {
    return new TypedValue(
        Types.RECORD,
        new Row(
            Lists.map(columns, OutputColumn::name),
            Lists.map(fields, TypedValue::type),
            fields.stream().<@Nullable Object>map(TypedValue::value).toArray()));
  }

  /// @param lenient whether to convert a value through text if necessary
  private void add(List<TypedValue> given, boolean lenient) {
    List<TypedValue> values = given;
    if (isRow && given.size() == 1 && given.getFirst().value() instanceof Row row) {
      values =
          IntStream.range(0, row.types().size())
              .mapToObj(i -> new TypedValue(row.types().get(i), row.values()[i]))
              .toList();
    } else if (isRow
        && given.size() == 1
        && given.getFirst().value() == null
        && (lenient || columns.size() > 1 || given.getFirst().type().isRow())) {
      keep(null);
      return;
    } else if (isRow && lenient) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot return non-composite value from function returning composite type");
    }
    requireWidth(values.size());
    @Nullable Object[] row = new @Nullable Object[values.size()];
    for (int i = 0; i < row.length; i++) {
      TypedValue value = values.get(i);
      SqlType type = columns.get(i).type();
      if (!lenient
          && value.value() != null
          && !value.type().equals(Types.TEXT)
          && !new PlpgsqlConversions(sqlExecutor)
              .isAssignable(value.type(), type.declaredAs(null))) {
        throw mismatch()
            .withDetail(
                "Column %d is of type %s, where %s is expected."
                    .formatted(i + 1, value.type(), type));
      }
      row[i] = sqlExecutor.converted(value, type, columns.get(i).modifier());
    }
    keep(row);
  }

  private SqlError mismatch() {
    return ofSqlFunction
        ? new SqlError(SqlState.INVALID_FUNCTION_DEFINITION, "return type mismatch in function")
        : new SqlError(
            SqlState.DATATYPE_MISMATCH, "structure of query does not match function result type");
  }

  private void keep(@Nullable Object @Nullable [] row) {
    var _ =
        memory.reserve(SizeEstimator.ofValue(row == null ? null : Row.anonymous(List.of(), row)));
    rows.add(row);
  }

  /// Returns the values of the first row; null if there is none, or it is NULL.
  @Nullable Object @Nullable [] first() {
    return rows.isEmpty() ? null : rows.getFirst();
  }

  /// Returns the result of a function that returns one value, or one row.
  @Nullable Object value() {
    @Nullable Object[] row = first();
    if (row == null || !isRow) {
      return row == null ? null : row[0];
    }
    return new Row(
        Lists.map(columns, OutputColumn::name), Lists.map(columns, OutputColumn::type), row);
  }

  /// Returns the result of a function that returns a set.
  List<@Nullable Object> set() {
    List<@Nullable Object> set = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      set.add(row == null || isRow ? row : row[0]);
    }
    return set;
  }
}
