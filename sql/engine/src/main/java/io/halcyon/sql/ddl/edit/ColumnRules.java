package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TypeUsers;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// The rules for the names, types and defaults of columns. Tables, views, composite types and
/// domains share them. Stateless.
public final class ColumnRules {
  private static final int NESTING_MAX = 32;
  private static final int MEMBERS_MAX = 10_000;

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
        type.kind() == SqlType.Kind.BASE
            || type.kind() == SqlType.Kind.ENUM
            || type.isRanges()
            || type.isComposite();
    if (!plain || !ValueCodec.writesLocally(type)) {
      throw SqlError.unsupported("a column of type " + type, at);
    }
    var _ = countMembers(type, 0, 0);
  }

  /// Adds the nested members of a type to a count, however often one occurs. Shards get them all.
  private static int countMembers(SqlType type, int depth, int counted) {
    if (depth > NESTING_MAX || counted > MEMBERS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a stored type can nest at most %d levels and %d fields"
              .formatted(NESTING_MAX, MEMBERS_MAX));
    }
    int count = counted;
    for (SqlType member : type.members()) {
      count = countMembers(member, depth + 1, count + 1);
    }
    return count;
  }

  /// Returns the error for a change of a type or row type whose values a table stores.
  public static SqlError isStored(Descriptor type, TableDescriptor user) {
    String holder =
        user.columns().stream()
            .filter(column ->
                column.sqlType().isContainer() && TypeUsers.contains(column.sqlType(), type))
            .map(column -> "column \"%s.%s\"".formatted(user.name(), column.name()))
            .findFirst()
            .orElseGet(() -> "an index of \"%s\"".formatted(user.name()));
    return new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED,
        type instanceof Relation
            ? "cannot alter table \"%s\" because %s uses its row type"
                .formatted(type.name(), holder)
            : "cannot alter type \"%s\" because %s uses it".formatted(type.name(), holder));
  }

  /// Binds a default expression and returns its stored form.
  ///
  /// @param column the name of the column or domain that has the default
  public static String resolveDefault(
      CatalogEditor editor, String text, String column, SqlType type, int modifier) {
    Expression written = withoutRowTypeCast(StoredSql.parseUnresolved(text), type, editor);
    try {
      return StoredSql.of(
          written,
          editor.view(),
          (names, each) ->
              RowExpressions.over(names, editor.session(), null)
                  .assigned(each, column, type, modifier));
    } catch (SqlError e) {
      throw e.sqlState().equals(SqlState.UNDEFINED_COLUMN)
          ? new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "cannot use column reference in DEFAULT expression")
          : e;
    }
  }

  /// Stored SQL cannot name a row type, but dumps cast each default to its column's type.
  private static Expression withoutRowTypeCast(
      Expression value, SqlType type, CatalogEditor editor) {
    if (RowTypes.relation(type.oid()) == 0
        || !(value instanceof Expression.Cast(var at, Expression operand, TypeName name))
        || !new TypeBinder(editor.view()).bind(name).type().equals(type)) {
      return value;
    }
    return switch (operand) {
      case Expression.StringLiteral _, Expression.Null _, Expression.Row _ -> operand;
      case Expression.ArrayConstructor array when array.elements().isEmpty() ->
          new Expression.StringLiteral(at, "{}");
      default -> value;
    };
  }

  public static void requireNoPseudoType(SqlType type, String column) {
    if (type.kind() == SqlType.Kind.PSEUDO) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "column \"%s\" has pseudo-type %s".formatted(column, type));
    }
  }
}
