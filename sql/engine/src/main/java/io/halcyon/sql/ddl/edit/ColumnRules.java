package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// The rules for the names, types and defaults of columns. Tables, views, composite types and
/// domains share them. Stateless.
public final class ColumnRules {
  private ColumnRules() {}

  /// Returns the column names of a relation that is defined by a query.
  ///
  /// @param given explicit names for the leading columns
  public static List<String> columnNames(List<OutputColumn> columns, List<String> given) {
    if (given.size() > columns.size()) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "too many column names were specified");
    }
    ColumnCountLimits.requireColumns(columns.size());
    List<String> names = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      String name = i < given.size() ? given.get(i) : columns.get(i).name();
      if (names.contains(name)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once".formatted(name));
      }
      names.add(name);
    }
    return names;
  }

  /// @throws SqlError if a column cannot have this type
  public static void requireStorable(SqlType type, String column, Position at) {
    requireNoPseudoType(type, column);
    boolean plain =
        type.kind() == SqlType.Kind.BASE || type.kind() == SqlType.Kind.ENUM || type.isRanges();
    if (!plain || !ValueCodec.writes(type)) {
      throw SqlError.unsupported("a column of type " + type, at);
    }
  }

  /// Binds a default expression and returns its stored form.
  ///
  /// @param column the name of the column or domain that has the default
  public static String resolveDefault(
      CatalogEditor editor, String text, String column, SqlType type, int modifier) {
    Expression written = StoredSql.parseUnresolved(text);
    try {
      RowExpressions overNothing = RowExpressions.over(editor.view(), editor.session(), null);
      return StoredSql.of(
          written, overNothing.assigned(written, column, type, modifier), editor.view());
    } catch (SqlError e) {
      throw e.sqlState().equals(SqlState.UNDEFINED_COLUMN)
          ? new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "cannot use column reference in DEFAULT expression")
          : e;
    }
  }

  public static void requireNoPseudoType(SqlType type, String column) {
    if (type.kind() == SqlType.Kind.PSEUDO) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "column \"%s\" has pseudo-type %s".formatted(column, type));
    }
  }
}
