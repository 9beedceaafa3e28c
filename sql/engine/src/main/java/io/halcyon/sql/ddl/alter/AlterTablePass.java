package io.halcyon.sql.ddl.alter;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The phase in which an `ALTER TABLE` action runs, regardless of its position in the statement.
/// Statements written for PostgreSQL rely on this order.
enum AlterTablePass {
  DROP,
  ALTER_TYPE,
  ADD_COLUMN,
  NOT_NULL,
  ADD_INDEX,
  ADD_OTHER,
  REST;

  /// The pending actions of one statement.
  static final class ActionQueue {
    private final List<AlterAction> written;
    private final List<AlterAction> ofNewColumns = new ArrayList<>();

    ActionQueue(List<AlterAction> actions) {
      written = new ArrayList<>(actions);
      written.sort(Comparator.comparing(AlterTablePass::of));
    }

    /// Queues the constraints of a new column, which may depend on columns and keys that are added
    /// later.
    void addConstraintsOf(AlterAction.AddColumn column, List<Constraint> constraints) {
      constraints.forEach(
          each -> ofNewColumns.add(new AlterAction.AddConstraint(column.at(), each)));
      ofNewColumns.sort(Comparator.comparing(AlterTablePass::of));
    }

    /// Removes and returns the next action, or null if none is left. Within a pass, the constraints
    /// of new columns come first.
    @Nullable AlterAction next() {
      if (ofNewColumns.isEmpty()) {
        return written.isEmpty() ? null : written.removeFirst();
      }
      boolean earlier =
          !written.isEmpty() && of(written.getFirst()).compareTo(of(ofNewColumns.getFirst())) < 0;
      return (earlier ? written : ofNewColumns).removeFirst();
    }
  }

  private static AlterTablePass of(AlterAction action) {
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
