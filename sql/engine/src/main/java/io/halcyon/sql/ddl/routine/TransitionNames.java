package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// The validated transition table names of a trigger's `REFERENCING` clause (PostgreSQL manual,
/// `CREATE TRIGGER`).
record TransitionNames(@Nullable String oldTable, @Nullable String newTable) {
  static TransitionNames of(RoutineStatement.CreateTrigger create) {
    String old = null;
    String now = null;
    for (RoutineStatement.Transition each : create.transitions()) {
      requireFit(create, each);
      if ((each.isNew() ? now : old) != null) {
        throw TriggerDdlExecutor.invalidDefinition(
            (each.isNew() ? "NEW" : "OLD") + " TABLE cannot be specified multiple times");
      }
      old = each.isNew() ? old : each.name();
      now = each.isNew() ? each.name() : now;
    }
    if (old != null && old.equals(now)) {
      throw TriggerDdlExecutor.invalidDefinition(
          "OLD TABLE name and NEW TABLE name cannot be the same");
    }
    return new TransitionNames(old, now);
  }

  private static void requireFit(
      RoutineStatement.CreateTrigger create, RoutineStatement.Transition transition) {
    if (!transition.table()) {
      throw refused("ROW variable naming in the REFERENCING clause is not supported")
          .withHint("Use OLD TABLE or NEW TABLE for naming transition tables.");
    }
    if (!create.timing().equals("AFTER")) {
      throw TriggerDdlExecutor.invalidDefinition(
          "transition table name can only be specified for an AFTER trigger");
    }
    if (Lists.any(create.events(), each -> each.event().equals("TRUNCATE"))) {
      throw refused("TRUNCATE triggers with transition tables are not supported");
    }
    if (create.events().size() > 1) {
      throw refused("transition tables cannot be specified for triggers with more than one event");
    }
    RoutineStatement.TriggerEvent event = create.events().getFirst();
    if (!event.columns().isEmpty()) {
      throw refused("transition tables cannot be specified for triggers with column lists");
    }
    if (event.event().equals(transition.isNew() ? "DELETE" : "INSERT")) {
      throw TriggerDdlExecutor.invalidDefinition(
          transition.isNew()
              ? "NEW TABLE can only be specified for an INSERT or UPDATE trigger"
              : "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
    }
  }

  private static SqlError refused(String message) {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, message);
  }
}
