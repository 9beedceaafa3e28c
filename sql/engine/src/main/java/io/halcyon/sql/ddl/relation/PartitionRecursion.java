package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.storage.StorageHints;
import io.halcyon.sql.error.SqlError;
import java.util.List;

/// Decides which tables of a partition hierarchy an action of `ALTER TABLE` is applied to. Indexes,
/// constraints and triggers are left to {@link PartitionInheritance}.
public record PartitionRecursion(CatalogEditor editor, TableDescriptor table, boolean only) {
  /// Returns the table and the partitions that the action recurses to, in processing order.
  ///
  /// @throws SqlError if partitioning does not allow the action
  public List<TableDescriptor> targets(AlterAction action) {
    requireAllowed(action);
    String column =
        switch (action) {
          case AlterAction.DropColumn drop -> drop.name();
          case AlterAction.SetType set -> set.column();
          case AlterAction.SetDefault set -> set.column();
          case AlterAction.ColumnChange change
              when !change.action().contains("IDENTITY") && !StorageHints.isHint(change) ->
              change.column();
          default -> null;
        };
    if (column == null || table.column(column) == null) {
      return List.of(table);
    }
    List<TableDescriptor> all =
        only ? List.of(table) : editor.snapshot().partitions().subtree(table);
    boolean drops = action instanceof AlterAction.DropColumn;
    if (drops || action instanceof AlterAction.SetType) {
      all.forEach(
          each -> new PartitionKeys(editor, each).requireUnused(column, drops ? "drop" : "alter"));
    }
    // The partitions' defaults depend on the sequence of the parent's column.
    return drops ? all.reversed() : all;
  }

  private void requireAllowed(AlterAction action) {
    switch (action) {
      case AlterAction.AddColumn _ when table.partition() != null ->
          throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "cannot add column to a partition");
      case AlterAction.SetType set when table.partition() != null ->
          throw invalid("cannot alter inherited column \"%s\"".formatted(set.column()));
      case AlterAction.AddColumn _, AlterAction.SetType _, AlterAction.DropConstraint _
          when only
              && !editor.snapshot().partitions().children(table).isEmpty()
              && !dropsKey(action) ->
          throw invalid("the partitions of \"%s\" must be changed too".formatted(table.name()))
              .withHint("Leave out ONLY.");
      case AlterAction.AddConstraint(_, Constraint constraint) when table.partitioned() -> {
        requireInheritable(constraint);
        if (constraint.body() instanceof Constraint.ForeignKey
            && (only || constraint.attributes().notValid())) {
          throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "cannot use ONLY or NOT VALID for a foreign key on partitioned table \"%s\""
                  .formatted(table.name()));
        }
      }
      default -> {
        // `PartitionRules` validates the result of other actions.
      }
    }
  }

  private boolean dropsKey(AlterAction action) {
    return action instanceof AlterAction.DropConstraint drop
        && !Lists.any(table.checks(), check -> check.name().equals(drop.name()));
  }

  /// Checks a new constraint of a partitioned table.
  static void requireInheritable(Constraint constraint) {
    if (constraint.attributes().noInherit()) {
      throw invalid("cannot add NO INHERIT constraint to partitioned table");
    }
    if (constraint.body() instanceof Constraint.Key key && key.index() != null) {
      throw SqlError.unsupported("USING INDEX on a partitioned table");
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_TABLE_DEFINITION, message);
  }
}
