package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.plpgsql.Conditions;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.settings.PlpgsqlSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The errors and notices that a PL/pgSQL body raises, and the errors that it is handling. Owned by
/// the session's thread.
final class PlpgsqlErrors {
  /// The errors that no handler catches: the transaction must be retried, or the user has cancelled
  /// it.
  private static final Set<String> UNCATCHABLE =
      Set.of(SqlState.QUERY_CANCELED, SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);

  private final PlpgsqlSqlExecutor sqlExecutor;
  private final Deque<SqlError> handled = new ArrayDeque<>();

  PlpgsqlErrors(PlpgsqlSqlExecutor sqlExecutor) {
    this.sqlExecutor = sqlExecutor;
  }

  /// Returns the handler of an error.
  ///
  /// @throws SqlError that error, if there is none
  static Step.Handler handler(Step.Block block, SqlError error) {
    if (!UNCATCHABLE.contains(error.sqlState())) {
      for (Step.Handler handler : block.handlers()) {
        if (handler.sqlStates().stream()
            .anyMatch(each -> Conditions.covers(each, error.sqlState()))) {
          return handler;
        }
      }
    }
    throw error;
  }

  <T extends @Nullable Object> T handling(SqlError error, Supplier<T> handler) {
    handled.push(error);
    try {
      return handler.get();
    } finally {
      handled.pop();
    }
  }

  /// Returns the error that is being handled.
  ///
  /// @param statementName the name of the statement that needs it, for the error message
  SqlError current(String statementName) {
    if (handled.isEmpty()) {
      throw new SqlError(
          SqlState.STACKED_DIAGNOSTICS_WITHOUT_HANDLER,
          statementName + " cannot be used outside an exception handler");
    }
    return handled.element();
  }

  /// Returns a field of the error that is being handled; an empty string if the field is not set.
  String diagnostic(Step.Diagnostics.Item item) {
    SqlError error = current("GET STACKED DIAGNOSTICS");
    SqlError.Subject subject =
        Objects.requireNonNullElse(
            error.subject(), new SqlError.Subject(null, null, null, null, null));
    String found =
        switch (item) {
          case ROW_COUNT, PG_CONTEXT -> throw new IllegalArgumentException("no error has " + item);
          case RETURNED_SQLSTATE -> error.sqlState();
          case MESSAGE_TEXT -> error.message();
          case PG_EXCEPTION_DETAIL -> error.detail();
          case PG_EXCEPTION_HINT -> error.hint();
          case PG_EXCEPTION_CONTEXT -> error.context();
          case SCHEMA_NAME -> subject.schema();
          case PG_DATATYPE_NAME -> subject.dataType();
          case CONSTRAINT_NAME -> subject.constraint();
          case TABLE_NAME -> subject.table();
          case COLUMN_NAME -> subject.column();
        };
    return found == null ? "" : found;
  }

  /// Returns the error or notice of a `RAISE`.
  SqlError raised(Step.Raise raise) {
    String condition = option(raise, "errcode", raise.condition());
    String usual =
        raise.level().equals("EXCEPTION")
            ? SqlState.RAISE_EXCEPTION
            : SqlState.SUCCESSFUL_COMPLETION;
    String state = condition == null ? usual : Conditions.sqlState(condition);
    String message =
        option(raise, "message", raise.format().isEmpty() ? condition : message(raise));
    SqlError error =
        new SqlError(state, message == null ? state : message)
            .withDetail(option(raise, "detail", null))
            .about(
                new SqlError.Subject(
                    option(raise, "schema", null),
                    option(raise, "table", null),
                    option(raise, "column", null),
                    option(raise, "datatype", null),
                    option(raise, "constraint", null)));
    String hint = option(raise, "hint", null);
    return hint == null ? error : error.withHint(hint);
  }

  private String message(Step.Raise raise) {
    StringBuilder message = new StringBuilder(raise.format().getFirst());
    for (int i = 0; i < raise.arguments().size(); i++) {
      message.append(
          Objects.requireNonNullElse(sqlExecutor.text(raise.arguments().get(i)), "<NULL>"));
      message.append(raise.format().get(i + 1));
      ValueLimit.require(message.length());
    }
    return message.toString();
  }

  private @Nullable String option(Step.Raise raise, String name, @Nullable String otherwise) {
    String expression = raise.options().get(name);
    if (expression == null) {
      return otherwise;
    }
    String text = sqlExecutor.text(expression);
    if (text == null) {
      throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "RAISE statement option cannot be null");
    }
    return text;
  }

  void require(Step.Assert assertion) {
    boolean checked =
        sqlExecutor
            .environment()
            .session()
            .settings()
            .get(PlpgsqlSettings.CHECK_ASSERTS)
            .equals("on");
    if (checked && !sqlExecutor.isTrue(assertion.condition())) {
      String expression = assertion.message();
      String message = expression == null ? null : sqlExecutor.text(expression);
      throw new SqlError(SqlState.ASSERT_FAILURE, message == null ? "assertion failed" : message);
    }
  }
}
