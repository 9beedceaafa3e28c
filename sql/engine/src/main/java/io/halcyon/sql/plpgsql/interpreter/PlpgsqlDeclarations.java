package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Creates the variables that a PL/pgSQL block declares. Owned by the session's thread.
record PlpgsqlDeclarations(PlpgsqlSqlExecutor sqlExecutor, Variables variables) {
  void declare(Step.Declared declared) {
    switch (declared) {
      case Step.Declaration variable -> declareVariable(variable);
      case Step.Alias(String name, List<String> other) -> variables.alias(name, other);
      case Step.BoundCursor cursor ->
          variables.declare(cursor.name(), Types.REFCURSOR, cursor.name()).bound = cursor;
    }
  }

  private void declareVariable(Step.Declaration declaration) {
    String shape = declaration.shape();
    List<OutputColumn> columns;
    boolean isRow = declaration.row();
    try {
      columns = shape == null ? null : columns(shape, declaration);
    } catch (SqlError missing) {
      isRow = !missing.sqlState().equals(SqlState.UNDEFINED_TABLE);
      columns =
          isRow ? columnsOfTable(declaration.type(), missing) : ofComposite(declaration, missing);
    }
    declare(declaration, columns, isRow);
  }

  /// `%TYPE` and `%ROWTYPE` need no privilege to read the table, because its row type reveals the
  /// same.
  private List<OutputColumn> columns(String shape, Step.Declaration declaration) {
    try {
      return sqlExecutor.columns(shape);
    } catch (SqlError refused) {
      if (!refused.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)) {
        throw refused;
      }
      try {
        List<String> table = new ArrayList<>(QuotedName.parts(declaration.type()));
        String field = declaration.row() ? "*" : QuotedName.of(table.removeLast());
        return sqlExecutor.columns(
            "SELECT (NULL::%s).%s".formatted(QuotedName.joined(table), field));
      } catch (SqlError _) {
        throw refused;
      }
    }
  }

  /// Returns the one column that has the type of `composite%ROWTYPE` or `composite.field%TYPE`.
  private List<OutputColumn> ofComposite(Step.Declaration declaration, SqlError noTable) {
    List<String> type = new ArrayList<>(QuotedName.parts(declaration.type()));
    String field = declaration.row() ? "" : "." + QuotedName.of(type.removeLast());
    String value = "SELECT (NULL::%s)".formatted(QuotedName.joined(type));
    try {
      if (sqlExecutor.columns(value).getFirst().type().isComposite()) {
        return sqlExecutor.columns(value + field);
      }
    } catch (SqlError e) {
      throw e.sqlState().equals(SqlState.UNDEFINED_OBJECT) ? noTable : e;
    }
    throw noTable;
  }

  /// A temporary table has no row type, but its name can still be the type of a variable.
  private List<OutputColumn> columnsOfTable(String name, SqlError noType) {
    if (!noType.sqlState().equals(SqlState.UNDEFINED_OBJECT)) {
      throw noType;
    }
    try {
      return sqlExecutor.columns("TABLE " + name);
    } catch (SqlError noTable) {
      throw noTable.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE) ? noTable : noType;
    }
  }

  private void declare(
      Step.Declaration declaration, @Nullable List<OutputColumn> columns, boolean isRow) {
    String initial = declaration.initial();
    TypedValue value =
        initial == null ? new TypedValue(Types.TEXT, null) : sqlExecutor.value(initial);
    boolean composite = columns != null && !isRow && columns.getFirst().type().isComposite();
    if (columns == null || isRow || composite) {
      Variables.Composite row =
          composite
              ? Variables.Composite.of(Objects.requireNonNull(columns).getFirst().type())
              : new Variables.Composite(columns);
      if (columns != null && isRow) {
        row.named = rowType(declaration.type());
      }
      variables.declare(declaration.name(), row);
      sqlExecutor.assign(row, value);
      return;
    }
    OutputColumn column = columns.getFirst();
    Variables.Single single =
        new Variables.Single(
            new OutputColumn(
                declaration.name(),
                declaration.collated() ? column.type() : variables.local(column.type()),
                column.modifier()));
    variables.declare(declaration.name(), single);
    single.notNull = declaration.notNull();
    sqlExecutor.assign(single, value);
    single.constant = declaration.constant();
  }

  /// Returns the row type of a table whose columns have just been looked up.
  private SqlType rowType(String table) {
    return sqlExecutor
        .environment()
        .session()
        .lookUp(context -> {
          CatalogView seen = context.services().lastCatalogView();
          return RowTypes.withoutFields(
              seen == null ? null : (Descriptor) seen.find(QuotedName.parts(table)));
        });
  }
}
