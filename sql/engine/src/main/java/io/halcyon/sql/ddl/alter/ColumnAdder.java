package io.halcyon.sql.ddl.alter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.expression.VolatileExpressions;
import io.halcyon.sql.ddl.relation.CreateTableExecutor;
import io.halcyon.sql.ddl.relation.PartitionInheritance;
import io.halcyon.sql.ddl.type.DomainDdlExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER TABLE … ADD COLUMN`. If all existing rows get the same value, the catalog stores
/// that value and the rows are not touched. Otherwise the table is rewritten.
record ColumnAdder(CatalogEditor editor, TableDescriptor table) {
  /// Adds the column and returns its constraints, which the caller must still add.
  List<Constraint> add(AlterAction.AddColumn add) {
    if (table.column(add.column().name()) != null) {
      editor.skipOrThrow(
          add.ifNotExists(),
          new SqlError(
              SqlState.DUPLICATE_COLUMN,
              "column \"%s\" of relation \"%s\" already exists"
                  .formatted(add.column().name(), table.name())));
      return List.of();
    }
    SchemaDescriptor place =
        (SchemaDescriptor) Objects.requireNonNull(editor.snapshot().find(table.schema()));
    CreateTableExecutor executor = new CreateTableExecutor(editor);
    int id = table.nextColumn();
    CreateTableExecutor.ColumnWithConstraints defined =
        executor.buildColumn(add.column(), id, table.id(), table.name(), place);
    List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
    columns.add(defined.column());
    TableDescriptor changed =
        executor.resolveExpressions(
            table.withColumns(columns, id + 1), column -> column.id() == id);
    fill(changed, id);
    for (TableDescriptor partition : editor.snapshot().partitions().descendants(table)) {
      new ColumnAdder(editor, partition).inherit(changed.columnById(id));
    }
    return defined.constraints();
  }

  private void inherit(ColumnDescriptor column) {
    if (column.identity()) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "cannot add an identity column to a table that has partitions");
    }
    int id = table.nextColumn();
    fill(
        table.withColumns(
            PartitionInheritance.appended(table.columns(), column.inherited(id)), id + 1),
        id);
  }

  /// Stores the descriptor with the new column and plans the column's value for existing rows.
  private void fill(TableDescriptor changed, int id) {
    ColumnDescriptor column = changed.columnById(id);
    BoundExpression value = value(changed, column);
    TableRewritePlan plan = editor.rewritePlanFor(table);
    boolean generated = column.generated() == Generated.STORED;
    if (value != null && !generated) {
      plan.setValue(id, value, false);
    }
    boolean varies = generated || (value != null && VolatileExpressions.isVolatile(value));
    Object constant = value == null || varies ? null : CompiledExpression.value(value, context());
    // A value that violates the domain is not an error if the table is empty. The rewrite therefore
    // reports it, at the first row.
    if (varies || !new DomainDdlExecutor(editor).allows(column.sqlType(), constant)) {
      plan.markForRewrite();
      editor.put(changed);
    } else {
      String missing = constant == null ? null : StoredSql.write(column.sqlType(), constant);
      editor.put(changed.changing(id, known -> known.withMissing(missing)));
    }
  }

  private EvaluationContext context() {
    return Executor.contextWithoutTables(editor.session());
  }

  /// Returns the expression that computes the new column from an existing row, or null if the value
  /// is NULL.
  private @Nullable BoundExpression value(TableDescriptor changed, ColumnDescriptor column) {
    String text = column.defaultOrDomains();
    RelationDescriptor relation = changed.relation(editor.snapshot().schemaName(table.schema()));
    return text == null
        ? null
        : RowExpressions.over(editor.view(), editor.session(), relation)
            .assigned(StoredSql.parse(text), column.name(), column.sqlType(), column.modifier());
  }
}
