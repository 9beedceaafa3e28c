package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;

/// The errors that several kinds of DDL statement raise. Stateless.
public final class DdlErrors {
  private DdlErrors() {}

  public static SqlError undefinedRelation(QualifiedName name) {
    return new SqlError(
        SqlState.UNDEFINED_TABLE,
        "relation \"%s\" does not exist".formatted(String.join(".", name.parts())),
        name.at());
  }

  public static SqlError duplicateRelation(String name) {
    return new SqlError(SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name));
  }

  public static SqlError noColumn(TableDescriptor table, String name) {
    return new SqlError(
        SqlState.UNDEFINED_COLUMN,
        "column \"%s\" of relation \"%s\" does not exist".formatted(name, table.name()));
  }

  public static SqlError noSchema(String name) {
    return new SqlError(
        SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name));
  }

  public static void requireAutocommit(String statement, boolean autocommit) {
    if (!autocommit) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION, statement + " cannot run inside a transaction block");
    }
  }
}
