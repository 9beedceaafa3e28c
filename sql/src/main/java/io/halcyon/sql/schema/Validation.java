package io.halcyon.sql.schema;

import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.BooleanVector;
import java.util.ArrayList;
import java.util.List;

/// Looks whether the rows that a table has meet a constraint.
final class Validation {
  private final Schema schema;

  Validation(Schema schema) {
    this.schema = schema;
  }

  /// `VALIDATE CONSTRAINT`: returns the table with the constraint known to hold.
  TableDescriptor validated(TableDescriptor table, String name) {
    List<CheckDescriptor> checks = new ArrayList<>(table.checks());
    for (int i = 0; i < checks.size(); i++) {
      if (checks.get(i).name().equals(name)) {
        if (!checks.get(i).validated()) {
          requireMet(table, checks.get(i));
        }
        checks.set(i, checks.get(i).valid());
        return table.withChecks(checks);
      }
    }
    List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
    for (int i = 0; i < keys.size(); i++) {
      if (keys.get(i).name().equals(name)) {
        if (!keys.get(i).validated()) {
          requireMet(table, keys.get(i));
        }
        keys.set(i, keys.get(i).valid());
        return table.withForeignKeys(keys);
      }
    }
    IndexDescriptor index = table.index(name);
    if (index == null || !index.constraint()) {
      throw TableAlterer.noConstraint(table, name);
    }
    throw new SqlError(
        SqlState.WRONG_OBJECT_TYPE,
        "constraint \"%s\" of relation \"%s\" is not a foreign key or check constraint"
            .formatted(name, table.name()));
  }

  /// @param table as the transaction's catalog has it, with the key
  void requireMet(TableDescriptor table, ForeignKeyDescriptor key) {
    EvaluationContext context = Executor.contextWithoutTables(schema.session());
    schema.transaction().changes().statement(context);
    new IndexMaker(schema)
        .forEach(
            table,
            context,
            rows -> schema.transaction().changes().checkForeignKey(table, key, rows));
    schema.transaction().changes().statementEnded();
  }

  void requireMet(TableDescriptor table, CheckDescriptor check) {
    RowExpressions expressions =
        RowExpressions.over(
            schema.view(),
            schema.session(),
            table.relation(schema.snapshot().schemaName(table.schema())));
    CompiledExpression condition =
        CompiledExpression.of(
            expressions.condition(Texts.parse(check.condition())), table.columns().size());
    EvaluationContext context = Executor.contextWithoutTables(schema.session());
    new IndexMaker(schema)
        .forEach(
            table,
            context,
            rows -> {
              BooleanVector met = (BooleanVector) condition.evaluate(rows, context);
              for (int row = 0; row < rows.size(); row++) {
                if (!met.isNull(row) && !met.values()[row]) {
                  throw violated(table, check);
                }
              }
            });
  }

  private SqlError violated(TableDescriptor table, CheckDescriptor check) {
    return new SqlError(
            SqlState.CHECK_VIOLATION,
            "check constraint \"%s\" of relation \"%s\" is violated by some row"
                .formatted(check.name(), table.name()))
        .about(
            new SqlError.Subject(
                schema.snapshot().schemaName(table.schema()),
                table.name(),
                null,
                null,
                check.name()));
  }

  /// @throws SqlError 23502
  void requireNoNulls(TableDescriptor table, ColumnDescriptor column) {
    int ordinal = table.ordinal(column.id());
    new IndexMaker(schema)
        .forEach(
            table,
            Executor.contextWithoutTables(schema.session()),
            rows -> {
              for (int row = 0; row < rows.size(); row++) {
                if (rows.columns().get(ordinal).isNull(row)) {
                  throw new SqlError(
                      SqlState.NOT_NULL_VIOLATION,
                      "column \"%s\" of relation \"%s\" contains null values"
                          .formatted(column.name(), table.name()));
                }
              }
            });
  }
}
