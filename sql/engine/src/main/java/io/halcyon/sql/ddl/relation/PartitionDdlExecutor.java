package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Partition;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.table.backfill.PartitionValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Executes `PARTITION OF`, `ATTACH PARTITION` and `DETACH PARTITION`. No row moves between tables.
public record PartitionDdlExecutor(CatalogEditor editor, TableDescriptor parent) {
  public PartitionDdlExecutor {
    editor.privilegeChecker().requireOwner(parent.id());
    if (!parent.partitioned()) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "table \"%s\" is not partitioned".formatted(parent.name()));
    }
  }

  /// Returns the columns of a new partition.
  List<ColumnDescriptor> columns() {
    List<ColumnDescriptor> columns = new ArrayList<>();
    Lists.filter(parent.columns(), each -> !each.hidden())
        .forEach(each -> columns.add(each.inherited(columns.size() + 1)));
    return columns;
  }

  /// Applies the column options of a new partition to an inherited column.
  ///
  /// @return a column definition that has only these options
  CreateTableExecutor.ColumnWithConstraints override(
      List<ColumnDescriptor> columns, TableStatement.Column written, SchemaDescriptor place) {
    int ordinal =
        Lists.map(columns, ColumnDescriptor::name)
            .indexOf(ObjectLookup.requireColumn(parent, written.name()).name());
    ColumnDescriptor column = columns.get(ordinal);
    if (Lists.any(
        written.constraints(),
        each ->
            each.body() instanceof Constraint.Identity
                || each.body() instanceof Constraint.Generated)) {
      throw SqlError.unsupported("an identity or generated column in a partition", written.at());
    }
    // The remaining options do not depend on the type.
    TypeName any =
        new TypeName(
            written.at(),
            false,
            new QualifiedName(written.at(), List.of("pg_catalog", "text")),
            false,
            List.of(),
            null,
            List.of());
    CreateTableExecutor.ColumnWithConstraints defined =
        new CreateTableExecutor(editor)
            .buildColumn(
                new TableStatement.Column(
                    written.at(), written.name(), any, null, written.constraints()),
                column.id(),
                parent.id(),
                parent.name(),
                place);
    String value = defined.column().defaultText();
    columns.set(
        ordinal,
        (value == null ? column : column.withDefault(value, ColumnDescriptor.Generated.NO))
            .withNotNull(column.notNull() || defined.column().notNull()));
    return defined;
  }

  /// Executes `ATTACH PARTITION`.
  public void attach(TableDescriptor table, TableStatement.PartitionBound bound) {
    editor.privilegeChecker().requireOwner(table.id());
    if (table.partition() != null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is already a partition".formatted(table.name()));
    }
    if (editor.snapshot().partitions().isWithin(parent, table.id())) {
      throw new SqlError(SqlState.DUPLICATE_TABLE, "circular inheritance not allowed");
    }
    PartitionRules.requireColumnsOf(parent, table, SqlState.DATATYPE_MISMATCH);
    new PartitionInheritance(editor, parent, table.id()).requireChecks();
    requireRowsPublished(table);
    var _ = editor.rewritePlanFor(table);
    new TablePlacement(editor).attach(table, parent);
    link(table, bound);
    requireRows(editor.snapshot().table(table.id()), "partition constraint of relation");
    new PartitionInheritance(editor, parent, table.id()).inherit(_ -> true);
  }

  /// Attaching sends nothing to subscribers, and they copy only tables whose names are new to them.
  private void requireRowsPublished(TableDescriptor table) {
    for (TableDescriptor leaf : editor.snapshot().partitions().leaves(table)) {
      PublicationDescriptor publication = editor.snapshot().publications().hiding(leaf, parent);
      if (publication != null && validator().hasRows(leaf)) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "the rows of table \"%s\" would never reach the subscribers of publication \"%s\""
                    .formatted(leaf.name(), publication.name()))
            .withDetail(
                "The publication reports partitions as their root, which is not copied again.")
            .withHint(
                "Attach an empty table and insert the rows. Or add the table to the publication,"
                    + " let the subscribers copy it, and then attach it everywhere.");
      }
    }
  }

  /// Attaches a table that the statement has just created.
  void adopt(TableDescriptor table, TableStatement.PartitionBound bound) {
    link(table, bound);
    new PartitionInheritance(editor, parent, table.id()).inherit(_ -> true);
  }

  private void link(TableDescriptor table, TableStatement.PartitionBound written) {
    if (table.temporary() != parent.temporary()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "a partition of \"%s\" must be %s"
              .formatted(parent.name(), parent.temporary() ? "temporary" : "permanent"));
    }
    PartitionBound bound = new PartitionBounds(editor, parent, table.name()).bind(written);
    TableDescriptor fallback = editor.snapshot().partitions().scheme(parent).defaultPartition();
    // Two transactions that add partitions must conflict: their bounds might overlap.
    editor.put(parent);
    editor.put(table.withPartition(new Partition(parent.id(), bound, Map.of())));
    if (fallback != null) {
      requireRows(fallback, "updated partition constraint for default partition");
    }
  }

  private void requireRows(TableDescriptor partition, String constraint) {
    TableDescriptor leaf = validator().violating(partition);
    if (leaf != null) {
      throw new SqlError(
          SqlState.CHECK_VIOLATION,
          "%s \"%s\" is violated by some row".formatted(constraint, leaf.name()));
    }
  }

  private PartitionValidator validator() {
    return new PartitionValidator(
        editor.transaction().tableModifier(), Executor.contextWithoutTables(editor.session()));
  }

  /// Executes `DETACH PARTITION`. The table keeps its indexes and constraints but loses its
  /// inherited triggers.
  public void detach(AlterAction.Simple action) {
    TableDescriptor table =
        ObjectLookup.table(editor.view(), Objects.requireNonNull(action.name()));
    if (table.parent() != parent.id()) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" is not a partition of relation \"%s\""
              .formatted(table.name(), parent.name()));
    }
    if (action.suffix().equals("FINALIZE")) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "partition \"%s\" has no pending detach".formatted(table.name()));
    }
    validator().requireUnreferenced(table);
    editor.put(parent);
    editor
        .cascadeEffects()
        .runAlter(
            parent.id(),
            () -> {
              TableDescriptor detached = table.withPartition(null);
              for (TriggerDescriptor trigger : table.triggers()) {
                if (table.inheritedFrom(trigger.id()) != 0) {
                  detached = detached.replacing(trigger, null);
                }
              }
              editor.put(detached);
            });
  }
}
