package io.halcyon.sql.printer;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Callbacks that override how the printer writes names and strings.
public interface Spelling {
  Spelling AS_WRITTEN = new Spelling() {};

  /// Returns the value to print for the string literal at a position.
  default String literal(Position at, String value) {
    return value;
  }

  /// Returns replacement SQL for an expression, or null to print it unchanged. The replacement must
  /// bind at least as tightly.
  default @Nullable String insteadOf(Expression expression) {
    return null;
  }

  /// Returns replacement SQL for any quoted string, or null to print it.
  default @Nullable String insteadOfString(String value) {
    return null;
  }

  /// Returns replacement SQL for the value of a named option, or null to print it.
  default @Nullable String insteadOfOption(String name, Option.Value value) {
    return null;
  }

  /// Returns replacement SQL for a value of `SET` or `ALTER SYSTEM`, or null to print it.
  default @Nullable String insteadOfSetting(String name, Option.Value value) {
    return null;
  }

  default QualifiedName type(QualifiedName name) {
    return name;
  }

  default QualifiedName collation(QualifiedName name) {
    return name;
  }

  default QualifiedName function(QualifiedName name) {
    return name;
  }

  /// @param at the position of the operation
  default OperatorName operator(OperatorName name, Position at) {
    return name;
  }

  /// Called with each CTE.
  default void onCommonTable(Query.CommonTable table) {}

  /// Returns the name of a table or view that a statement reads or writes. Not called for CTEs.
  default QualifiedName relation(QualifiedName name) {
    return name;
  }

  /// Returns the alias of an item of `FROM` other than a join, or null for none.
  default TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
    return written;
  }

  /// Returns the alias of the table that a statement writes, or null for none.
  default @Nullable String targetAlias(QualifiedName table, @Nullable String written) {
    return written;
  }

  /// Returns the name of an item of `FROM` in a locking clause.
  default QualifiedName locked(QualifiedName item) {
    return item;
  }

  /// Returns the column that `INSERT` or `SET` assigns.
  default DataStatement.Target target(DataStatement.Target target) {
    return target;
  }

  /// Returns the constraint of the `ON CONFLICT` clause at a position.
  default String constraint(String name, Position at) {
    return name;
  }

  /// Returns the qualified name of a column.
  default List<String> column(List<String> parts) {
    return parts;
  }

  /// Returns the replacement for the body of a query.
  default Query.Body body(Query.Body body) {
    return body;
  }

  /// Returns the replacement for a join.
  default TableRef.Join join(TableRef.Join join) {
    return join;
  }

  /// Returns the column list of an `INSERT`, or of the `INSERT` action of a `MERGE`.
  default List<DataStatement.Target> insertedColumns(
      Object insert, List<DataStatement.Target> written) {
    return written;
  }

  /// Returns the items of a select list or of `RETURNING`.
  default List<Query.Item> items(List<Query.Item> written) {
    return written;
  }
}
