package io.halcyon.sql.table;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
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
public final class RowConstraints {
  private final TableDescriptor table;
  private final String schema;
  private final EvaluationContext context;
  private final TableLayout layout;
  private final Predicate<ColumnDescriptor> columns;
  private final Map<Integer, DomainCheck> domains = new TreeMap<>();
  private final List<Check> checks = new ArrayList<>();

  private record Check(CheckDescriptor constraint, CompiledExpression condition) {}

  /// @param columns selects the columns whose `NOT NULL` is checked
  /// @param withDomain selects the columns whose domain is checked
  /// @param counted selects the `CHECK` constraints
  public RowConstraints(
      TableLayout layout,
      String schema,
      EvaluationContext context,
      Predicate<ColumnDescriptor> columns,
      Predicate<ColumnDescriptor> withDomain,
      Predicate<CheckDescriptor> counted) {
    this.table = layout.table();
    this.schema = schema;
    this.context = context;
    this.layout = layout;
    this.columns = columns;
    layout
        .domains()
        .forEach((ordinal, conditions) -> {
          ColumnDescriptor column = table.columns().get(ordinal);
          if (withDomain.test(column)) {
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
                CompiledExpression.of(layout.checks().get(i), table.columns().size(), context)));
      }
    }
  }

  /// Returns a checker of all constraints, for rows that are written.
  public static RowConstraints all(TableLayout layout, String schema, EvaluationContext context) {
    return new RowConstraints(layout, schema, context, _ -> true, _ -> true, _ -> true);
  }

  /// Checks rows that are about to be written.
  ///
  /// @param kept null if all values are new
  public void require(Batch rows, @Nullable KeptValues kept) {
    requireDomains(rows, kept);
    RowViolation violation = firstViolation(rows);
    if (violation == null) {
      return;
    }
    String message =
        violation.isCheck()
            ? "new row for relation \"%2$s\" violates check constraint \"%1$s\""
            : "null value in column \"%s\" of relation \"%s\" violates not-null constraint";
    throw error(violation, message)
        .withDetail(failingRowDetail(table, rows, violation.row(), context));
  }

  /// Checks existing rows during a schema change.
  public void requireOfExisting(Batch rows) {
    requireDomains(rows, null);
    RowViolation violation = firstViolation(rows);
    if (violation != null) {
      throw error(
          violation,
          violation.isCheck()
              ? "check constraint \"%s\" of relation \"%s\" is violated by some row"
              : "column \"%s\" of relation \"%s\" contains null values");
    }
  }

  /// Checks the new values of rows against the domains of their columns.
  ///
  /// @param kept null if all values are new
  public void requireDomains(Batch rows, @Nullable KeptValues kept) {
    domains.forEach((ordinal, check) -> {
      Batch checked = kept == null ? rows : kept.withNewValue(table, rows, ordinal);
      if (checked.size() > 0) {
        layout.require(check, checked.columns().get(ordinal), checked.size(), context);
      }
    });
  }

  /// @param name the name of the `CHECK` constraint, or of the column that is NULL
  private record RowViolation(int row, String name, boolean isCheck) {}

  /// Returns the first violation found, or null.
  private @Nullable RowViolation firstViolation(Batch rows) {
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      Vector values = rows.columns().get(i);
      if (column.notNull() && values.nulls() != null && columns.test(column)) {
        for (int row = 0; row < rows.size(); row++) {
          if (values.isNull(row)) {
            return new RowViolation(row, column.name(), false);
          }
        }
      }
    }
    for (Check check : checks) {
      BooleanVector met = (BooleanVector) layout.evaluate(check.condition(), rows, context);
      for (int row = 0; row < rows.size(); row++) {
        if (!met.isNull(row) && !met.values()[row]) {
          return new RowViolation(row, check.constraint().name(), true);
        }
      }
    }
    return null;
  }

  /// @param message a format string that takes the constraint or column name, and then the table
  ///   name
  private SqlError error(RowViolation violation, String message) {
    String text = message.formatted(violation.name(), table.name());
    return violation.isCheck()
        ? new SqlError(SqlState.CHECK_VIOLATION, text)
            .about(new SqlError.Subject(schema, table.name(), null, null, violation.name()))
        : new SqlError(SqlState.NOT_NULL_VIOLATION, text)
            .about(new SqlError.Subject(schema, table.name(), violation.name(), null, null));
  }

  /// Returns the detail of an error about a row.
  public static String failingRowDetail(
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
