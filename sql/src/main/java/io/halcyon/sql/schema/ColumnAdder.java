package io.halcyon.sql.schema;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.StorageNumbers;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.EngineTransaction;
import io.halcyon.sql.engine.RowLoad;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `ALTER TABLE … ADD COLUMN`. If all rows that are there get the same value, the catalog keeps it
/// and they are not touched; else they are written anew.
record ColumnAdder(Schema schema, TableDescriptor table) {
  /// Adds the column, and returns its constraints, which are still to be added.
  List<Constraint> add(AlterAction.AddColumn add) {
    if (table.column(add.column().name()) != null) {
      if (add.ifNotExists()) {
        return List.of();
      }
      throw new SqlError(
          SqlState.DUPLICATE_COLUMN,
          "column \"%s\" of relation \"%s\" already exists"
              .formatted(add.column().name(), table.name()));
    }
    SchemaDescriptor place =
        (SchemaDescriptor) Objects.requireNonNull(schema.snapshot().find(table.schema()));
    TableMaker maker = new TableMaker(schema);
    int id = table.nextColumn();
    TableMaker.Made made = maker.column(add.column(), id, table.id(), table.name(), place);
    List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
    columns.add(made.column());
    TableDescriptor changed =
        maker.settled(table.withColumns(columns, id + 1), column -> column.id() == id);
    ColumnDescriptor column = changed.columnById(id);
    BoundExpression value = value(changed, column);
    if (isEmpty()) {
      schema.put(changed);
    } else if (value != null && (column.generated() == Generated.STORED || Volatile.is(value))) {
      rewrite(changed, value);
    } else {
      schema.put(changed.changing(id, known -> known.withMissing(missing(column, value))));
    }
    return made.constraints();
  }

  private EvaluationContext context() {
    return Executor.contextWithoutTables(schema.session());
  }

  private boolean isEmpty() {
    try (BatchSource rows = new IndexMaker(schema).open(table, context())) {
      return rows.next() == null;
    }
  }

  /// Returns what the rows that are there get, over their columns; null for NULL.
  private @Nullable BoundExpression value(TableDescriptor changed, ColumnDescriptor column) {
    String text = column.defaultOrDomains();
    RelationDescriptor relation = changed.relation(schema.snapshot().schemaName(table.schema()));
    return text == null
        ? null
        : RowExpressions.over(schema.view(), schema.session(), relation)
            .assigned(Texts.parse(text), column.name(), column.sqlType(), column.modifier());
  }

  private @Nullable String missing(ColumnDescriptor column, @Nullable BoundExpression bound) {
    Object value = bound == null ? null : CompiledExpression.value(bound, context());
    new DomainMaker(schema).require(column.sqlType(), value);
    if (value == null && column.notNull()) {
      throw new SqlError(
          SqlState.NOT_NULL_VIOLATION,
          "column \"%s\" of relation \"%s\" contains null values"
              .formatted(column.name(), table.name()));
    }
    return value == null ? null : Texts.write(column.sqlType(), value);
  }

  private void rewrite(TableDescriptor changed, BoundExpression value) {
    EngineTransaction transaction = schema.transaction();
    // The rows are read as the table was, whatever it is from here on.
    try (BatchSource rows = new IndexMaker(schema).open(table, context())) {
      schema.put(changed.stored(schema.newNumber(table)));
      EvaluationContext context = Executor.contextWithoutTables(schema.session());
      CompiledExpression compiled = CompiledExpression.of(value, table.columns().size());
      transaction.changes().statement(context);
      try (RowLoad load = RowLoad.rewriting(transaction, schema.storage(), table.id(), context)) {
        for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
          List<Vector> columns = new ArrayList<>(batch.columns());
          columns.add(compiled.evaluate(batch, context));
          load.add(new Batch(batch.size(), columns));
        }
        load.finish();
      }
    }
    StorageNumbers.drop(transaction.storage(), table);
  }
}
