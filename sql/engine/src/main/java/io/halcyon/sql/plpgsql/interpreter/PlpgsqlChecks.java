package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.settings.PlpgsqlSettings.Check;
import io.halcyon.sql.settings.PlpgsqlSettings.Severity;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Checks the rows that `INTO` and assignments store in variables, as `STRICT` and the PL/pgSQL
/// settings require. Owned by the session's thread.
record PlpgsqlChecks(PlpgsqlSqlExecutor sqlExecutor) {
  private Severity severity(Check check) {
    return check.severity(sqlExecutor.environment().session().settings()::find);
  }

  /// Returns how many rows of a query must be read to check its `INTO`.
  int rowsNeeded(Step.Sql sql) {
    return sql.strict() || severity(Check.TOO_MANY_ROWS) != Severity.NONE ? 2 : 1;
  }

  /// Checks the number of rows of a statement with `INTO`.
  ///
  /// @param printParameters whether an error shows the statement's parameter values
  void requireRows(Step.Sql sql, PlpgsqlSqlExecutor.Result done, BooleanSupplier printParameters) {
    boolean dynamic = sql.source().dynamic();
    Severity severity;
    if (done.count() == 1) {
      return;
    } else if (sql.strict()) {
      severity = Severity.ERROR;
    } else if (done.count() == 0 || dynamic) {
      return;
    } else {
      severity = done.changes() ? Severity.ERROR : severity(Check.TOO_MANY_ROWS);
    }
    SqlError finding =
        done.count() == 0
            ? new SqlError(SqlState.NO_DATA_FOUND, "query returned no rows")
            : new SqlError(SqlState.TOO_MANY_ROWS, "query returned more than one row");
    if (done.count() > 1 && !dynamic) {
      finding = finding.withHint("Make sure the query returns a single row, or use LIMIT 1.");
    }
    List<String> parameters =
        printParameters.getAsBoolean() ? parameters(sql.source(), done) : List.of();
    report(
        severity,
        parameters.isEmpty()
            ? finding
            : finding.withDetail("parameters: " + String.join(", ", parameters)));
  }

  private List<String> parameters(Step.Source source, PlpgsqlSqlExecutor.Result done) {
    if (source.dynamic()) {
      return IntStream.range(0, done.using().size())
          .mapToObj(i -> shown("$" + (i + 1), done.using().get(i)))
          .toList();
    }
    Variables variables = sqlExecutor.variables();
    return variables
        .usedBy(() -> sqlExecutor.prepareWithConstants(source.text()))
        .entrySet()
        .stream()
        .sorted(Comparator.comparingInt(each -> variables.position(each.getValue())))
        .map(each -> shown(each.getKey(), typed(each.getValue())))
        .toList();
  }

  private static TypedValue typed(Variables.Variable variable) {
    return switch (variable) {
      case Variables.Single single -> single.typed();
      case Variables.Composite row ->
          row.values() == null
              ? new TypedValue(Types.RECORD, null)
              : new TypedValue(row.type(), Variables.valueOf(row));
    };
  }

  private String shown(String name, TypedValue parameter) {
    Object value = parameter.value();
    if (value == null) {
      return name + " = NULL";
    }
    String text =
        TextFormats.write(parameter.type(), value, sqlExecutor.environment().session().context());
    return name + " = " + QuotedLiteral.of(text);
  }

  /// Checks that a row has as many columns as there are target variables.
  void requireWidth(int columns, int targets) {
    Severity severity =
        columns == targets ? Severity.NONE : severity(Check.STRICT_MULTI_ASSIGNMENT);
    if (severity != Severity.NONE) {
      report(
          severity,
          new SqlError(
                  SqlState.DATATYPE_MISMATCH,
                  "number of source and target fields in assignment does not match")
              .withDetail(
                  "strict_multi_assignment check of %s is active."
                      .formatted(severity == Severity.ERROR ? "extra_errors" : "extra_warnings"))
              .withHint("Make sure the query returns the exact list of columns."));
    }
  }

  private void report(Severity severity, SqlError finding) {
    switch (severity) {
      case ERROR -> throw finding;
      case WARNING -> sqlExecutor.environment().notice("WARNING", finding);
      case NONE -> {}
    }
  }
}
