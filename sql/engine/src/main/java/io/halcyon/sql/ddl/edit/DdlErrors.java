package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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

  /// Returns the error for a drop without `CASCADE`.
  ///
  /// @param lines each says `x depends on y`. As in PostgreSQL, only the first about each `x` is
  ///   shown
  public static SqlError hasDependents(String dropped, List<String> lines) {
    Set<String> seen = new HashSet<>();
    List<String> shown =
        Lists.filter(lines, line -> seen.add(line.substring(0, line.indexOf(" depends on "))));
    return new SqlError(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot drop %s because other objects depend on it".formatted(dropped))
        .withDetail(String.join("\n", shown))
        .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
  }
}
