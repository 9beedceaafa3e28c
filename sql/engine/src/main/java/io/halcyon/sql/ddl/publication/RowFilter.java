package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A validated row filter of a publication. It is evaluated long after the write, in the session of
/// the stream's reader, so it may depend on nothing but the row and built-in objects.
///
/// @param text the stored SQL
/// @param columns the ids of the columns that it reads
record RowFilter(String text, List<Integer> columns) {
  private static final String ONLY_SIMPLE =
      "Only columns, constants, built-in operators, built-in data types, built-in collations, and "
          + "immutable built-in functions are allowed.";

  /// @throws SqlError 0A000 if the expression is not allowed in a row filter
  static RowFilter of(Expression written, TableDescriptor table, CatalogEditor editor) {
    BoundExpression bound =
        RowExpressions.over(editor.view(), editor.session(), editor.snapshot().described(table))
            .condition(written, "PUBLICATION WHERE");
    Set<Integer> columns = new TreeSet<>();
    check(bound, table, columns);
    return new RowFilter(
        StoredSql.ofCondition(written, table, editor.view(), editor.session()),
        List.copyOf(columns));
  }

  private static void check(BoundExpression part, TableDescriptor table, Set<Integer> columns) {
    String flaw = flaw(part, table);
    if (flaw != null) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "invalid publication WHERE expression", part.at())
          .withDetail(flaw);
    }
    if (part instanceof BoundExpression.Column column) {
      columns.add(table.columnNumber(column.name()));
    }
    BoundTrees.children(part).forEach(child -> check(child, table, columns));
  }

  /// Returns why a node is not allowed, regardless of its operands; null if it is.
  private static @Nullable String flaw(BoundExpression part, TableDescriptor table) {
    if (part instanceof BoundExpression.Subquery
        || part instanceof BoundExpression.ContextValue
        || part instanceof BoundExpression.Parameter
        || part instanceof BoundExpression.TextConversion) {
      return ONLY_SIMPLE;
    }
    SqlType type = part.type();
    if (part instanceof BoundExpression.Column read) {
      ColumnDescriptor column = table.column(read.name());
      if (column == null) {
        return "System columns are not allowed.";
      }
      type = column.sqlType();
    }
    if (type.declaredOid() >= CatalogSnapshot.FIRST_USER_ID || Extension.has(type)) {
      return "User-defined types are not allowed.";
    }
    if (Lists.any(
        BoundTrees.functions(part),
        function ->
            function.isOfUsers() || function.volatility() != Function.Volatility.IMMUTABLE)) {
      return "User-defined or built-in mutable functions are not allowed.";
    }
    Collation collation = type.collation();
    return collation != null && collation.oid() >= CatalogSnapshot.FIRST_USER_ID
        ? "User-defined collations are not allowed."
        : null;
  }
}
