package io.halcyon.sql.schema;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import java.util.Comparator;
import java.util.List;

/// When an action of `ALTER TABLE` is taken, wherever it stands among the others: the passes of
/// PostgreSQL's `ATPrepCmd`.
enum Pass {
  DROP,
  ALTER_TYPE,
  ADD_COLUMN,
  NOT_NULL,
  ADD_INDEX,
  ADD_OTHER,
  REST;

  static List<AlterAction> inOrder(List<AlterAction> actions) {
    return actions.stream().sorted(Comparator.comparing(Pass::of)).toList();
  }

  private static Pass of(AlterAction action) {
    return switch (action) {
      case AlterAction.DropColumn _, AlterAction.DropConstraint _ -> DROP;
      case AlterAction.ColumnChange change when change.action().startsWith("DROP ") -> DROP;
      case AlterAction.SetType _ -> ALTER_TYPE;
      case AlterAction.AddColumn _ -> ADD_COLUMN;
      case AlterAction.ColumnChange change when change.action().equals("SET NOT NULL") -> NOT_NULL;
      case AlterAction.AddConstraint(_, Constraint added) ->
          added.body() instanceof Constraint.Key || added.body() instanceof Constraint.Exclusion
              ? ADD_INDEX
              : ADD_OTHER;
      case AlterAction.SetDefault _, AlterAction.AddIdentity _ -> ADD_OTHER;
      default -> REST;
    };
  }
}
