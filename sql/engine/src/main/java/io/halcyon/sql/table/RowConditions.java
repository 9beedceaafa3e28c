package io.halcyon.sql.table;

import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.DomainCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the single-row constraints of a table: column domains, `NOT NULL` and `CHECK`. Owned by
/// one thread.
public final class RowConditions {
  private final TableDescriptor table;
  private final String schema;
  private final EvaluationContext context;
  private final EvaluationContext ofChecks;
  private final Predicate<ColumnDescriptor> columns;
  private final Map<Integer, DomainCheck> domains = new TreeMap<>();
  private final List<Check> checks = new ArrayList<>();

  private record Check(CheckDescriptor constraint, CompiledExpression condition) {}

  /// @param columns selects the columns whose domain and `NOT NULL` are checked
  /// @param counted selects the `CHECK` constraints
  RowConditions(
      TableLayout layout,
      String schema,
      EvaluationContext context,
      Predicate<ColumnDescriptor> columns,
      Predicate<CheckDescriptor> counted) {
    this.table = layout.table();
    this.schema = schema;
    this.context = context;
    this.ofChecks = layout.ofInvariants(context);
    this.columns = columns;
    layout
        .domains()
        .forEach((ordinal, conditions) -> {
          ColumnDescriptor column = table.columns().get(ordinal);
          if (columns.test(column)) {
            domains.put(
                ordinal,
                new DomainCheck(Objects.requireNonNull(column.sqlType().domain()), conditions));
          }
        });
    for (int i = 0; i < table.checks().size(); i++) {
      if (counted.test(table.checks().get(i))) {
        checks.add(
            new Check(
                table.checks().get(i),
                CompiledExpression.of(layout.checks().get(i), table.columns().size())));
      }
    }
  }

  /// Returns a checker of all constraints, for rows that are written.
  public static RowConditions all(TableLayout layout, String schema, EvaluationContext context) {
    return new RowConditions(layout, schema, context, _ -> true, _ -> true);
  }

  /// Checks rows that are about to be written.
  public void require(Batch rows) {
    Flaw flaw = flaw(rows);
    if (flaw == null) {
      return;
    }
    String message =
        flaw.ofCheck()
            ? "new row for relation \"%2$s\" violates check constraint \"%1$s\""
            : "null value in column \"%s\" of relation \"%s\" violates not-null constraint";
    throw error(flaw, message).withDetail(failing(table, rows, flaw.row(), context));
  }

  /// Checks existing rows during a schema change.
  void requireOfStored(Batch rows) {
    Flaw flaw = flaw(rows);
    if (flaw != null) {
      throw error(
          flaw,
          flaw.ofCheck()
              ? "check constraint \"%s\" of relation \"%s\" is violated by some row"
              : "column \"%s\" of relation \"%s\" contains null values");
    }
  }

  /// @param name the name of the `CHECK` constraint, or of the column that is NULL
  private record Flaw(int row, String name, boolean ofCheck) {}

  /// Returns the first violation found, or null. A domain violation is thrown instead.
  private @Nullable Flaw flaw(Batch rows) {
    domains.forEach(
        (ordinal, check) -> check.require(rows.columns().get(ordinal), rows.size(), context));
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      Vector values = rows.columns().get(i);
      if (column.notNull() && values.nulls() != null && columns.test(column)) {
        for (int row = 0; row < rows.size(); row++) {
          if (values.isNull(row)) {
            return new Flaw(row, column.name(), false);
          }
        }
      }
    }
    for (Check check : checks) {
      BooleanVector met = (BooleanVector) check.condition().evaluate(rows, ofChecks);
      for (int row = 0; row < rows.size(); row++) {
        if (!met.isNull(row) && !met.values()[row]) {
          return new Flaw(row, check.constraint().name(), true);
        }
      }
    }
    return null;
  }

  /// @param message a format string that takes the constraint or column name, and then the table
  ///   name
  private SqlError error(Flaw flaw, String message) {
    String text = message.formatted(flaw.name(), table.name());
    return flaw.ofCheck()
        ? new SqlError(SqlState.CHECK_VIOLATION, text)
            .about(new SqlError.Subject(schema, table.name(), null, null, flaw.name()))
        : new SqlError(SqlState.NOT_NULL_VIOLATION, text)
            .about(new SqlError.Subject(schema, table.name(), flaw.name(), null, null));
  }

  /// Returns the detail of an error about a row.
  public static String failing(
      TableDescriptor table, Batch rows, int row, EvaluationContext context) {
    StringBuilder text = new StringBuilder("Failing row contains (");
    String separator = "";
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      if (column.hidden()) {
        continue;
      }
      Object value = rows.columns().get(i).get(row);
      text.append(separator);
      text.append(
          value == null ? "null" : TextFormats.write(column.sqlType(), value, context.session()));
      separator = ", ";
    }
    return text.append(").").toString();
  }
}
