package io.halcyon.client;

import io.halcyon.proto.v1.SqlDescription;
import java.util.List;

/// The parameter types and result columns of a statement.
///
/// @param parameterTypes the SQL type names of `$1`, `$2` and so on
/// @param returnsRows whether the statement returns a result set, which may have no columns
public record SqlStatementInfo(
    List<String> parameterTypes, boolean returnsRows, List<SqlColumn> columns) {
  public SqlStatementInfo {
    parameterTypes = List.copyOf(parameterTypes);
    columns = List.copyOf(columns);
  }

  static SqlStatementInfo of(SqlDescription description) {
    return new SqlStatementInfo(
        description.getParametersList().stream().map(type -> type.getName()).toList(),
        description.getReturnsRows(),
        description.getColumnsList().stream().map(SqlColumn::of).toList());
  }
}
