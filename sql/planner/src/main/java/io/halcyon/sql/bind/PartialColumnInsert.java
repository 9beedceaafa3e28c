package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Binds `INSERT INTO t (a[1], a[2:3], b)`: assembles each column from the values of its elements
/// or fields, starting from NULL.
///
/// @param written the statement's column list
record PartialColumnInsert(
    List<DataStatement.Target> written, TargetRelation named, PartAssignment parts) {
  static boolean isUsedBy(DataStatement.Insert insert) {
    return Lists.any(insert.columns(), column -> !column.path().isEmpty());
  }

  /// Returns the column list with the entries for parts of a column collapsed into one.
  static List<DataStatement.Target> wholeColumns(List<DataStatement.Target> written) {
    List<DataStatement.Target> wholes = new ArrayList<>();
    Set<String> parted = new HashSet<>();
    for (DataStatement.Target column : written) {
      if (column.path().isEmpty() || parted.add(column.column())) {
        wholes.add(new DataStatement.Target(column.at(), column.column(), List.of()));
      }
    }
    return wholes;
  }

  /// Returns the rows of a source, with one column for each of the {@link #wholeColumns}.
  BoundQuery assemble(Query source, QueryBinder queries) {
    if (source.body() instanceof Query.Values values && InsertBinder.isPlain(source)) {
      List<List<BoundExpression>> all = new ArrayList<>();
      for (List<Expression> row : parts.expressions().spread(values)) {
        requireWidth(row.size(), source.at());
        all.add(
            assemble(
                IntStream.range(0, row.size())
                    .mapToObj(i -> parts.value(typeOf(written.get(i)), written.get(i), row.get(i)))
                    .toList()));
      }
      return new BoundQuery.Rows(columns(all.getFirst()), all);
    }
    BoundQuery given =
        queries.typed(
            source,
            null,
            (i, unknown) -> i < written.size() ? converted(written.get(i), unknown) : unknown);
    requireWidth(given.columns().size(), source.at());
    List<BoundExpression> row = assemble(RowFields.columnsOf(given, source.at()));
    return new BoundQuery.Project(given, columns(row), row);
  }

  private void requireWidth(int values, Position at) {
    if (values != written.size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          values > written.size()
              ? "INSERT has more expressions than target columns"
              : "INSERT has more target columns than expressions",
          at);
    }
  }

  private static List<OutputColumn> columns(List<BoundExpression> row) {
    return Lists.map(row, value -> new OutputColumn("", value.type(), -1));
  }

  private List<BoundExpression> assemble(List<BoundExpression> values) {
    Map<String, BoundExpression> columns = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      DataStatement.Target column = written.get(i);
      BoundExpression before =
          columns.getOrDefault(
              column.column(), new BoundExpression.Constant(column.at(), typeOf(column), -1, null));
      columns.put(
          column.column(),
          column.path().isEmpty()
              ? converted(column, values.get(i))
              : parts.bind(before, column, values.get(i)));
    }
    return List.copyOf(columns.values());
  }

  private BoundExpression converted(DataStatement.Target column, BoundExpression value) {
    return column.path().isEmpty()
        ? RowExpressions.assigned(
            value, column.column(), typeOf(column), -1, parts.context().coercion)
        : parts.converted(typeOf(column), column, value);
  }

  private SqlType typeOf(DataStatement.Target column) {
    return named.named().columns().get(named.position(column)).type().declaredAs(null);
  }
}
