package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Rejects contradictory clauses in a column definition. Stateless.
final class ColumnDefinitionValidator {
  private ColumnDefinitionValidator() {}

  /// @param serial whether the column has a serial type, which implies a default and `NOT NULL`
  /// @throws SqlError 42601 if clauses conflict
  static void requireConsistent(TableStatement.Column column, boolean serial, String table) {
    List<String> sources = new ArrayList<>();
    Set<Boolean> nullable = new HashSet<>();
    if (serial) {
      sources.add("default");
      nullable.add(false);
    }
    for (Constraint constraint : column.constraints()) {
      switch (constraint.body()) {
        case Constraint.Nullability(boolean allowed) -> nullable.add(allowed);
        case Constraint.DefaultValue _ -> sources.add("default");
        case Constraint.Generated _ -> sources.add("generation expression");
        case Constraint.Identity _ -> {
          sources.add("identity");
          nullable.add(false);
        }
        default -> {
          // Other constraints conflict with nothing.
        }
      }
    }
    String where = " for column \"%s\" of table \"%s\"".formatted(column.name(), table);
    if (sources.size() > 1) {
      String which =
          sources.get(0).equals(sources.get(1))
              ? "multiple %s values".formatted(sources.get(0))
              : "both %s and %s".formatted(sources.get(0), sources.get(1));
      throw new SqlError(SqlState.SYNTAX_ERROR, which + " specified" + where, column.at());
    }
    if (nullable.size() > 1) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "conflicting NULL/NOT NULL declarations" + where, column.at());
    }
  }
}
