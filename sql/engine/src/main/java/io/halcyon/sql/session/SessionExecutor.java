package io.halcyon.sql.session;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.ReusableBinding;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Prepares and runs statements at the engine, in the session's current context. Owned by the
/// session's thread.
final class SessionExecutor {
  private final StatementExecutor engine;
  private final SessionTransaction transaction;
  private final Supplier<SessionContext> contexts;
  private final Supplier<Timeouts.Watch> statementTimeout;

  SessionExecutor(
      StatementExecutor engine,
      SessionTransaction transaction,
      Supplier<SessionContext> contexts,
      Supplier<Timeouts.Watch> statementTimeout) {
    this.engine = engine;
    this.transaction = transaction;
    this.contexts = contexts;
    this.statementTimeout = statementTimeout;
  }

  /// Returns the context of the current statement.
  SessionContext context() {
    return contexts.get();
  }

  /// See {@link StatementExecutor#prepare}.
  Prepared prepare(Statement statement, List<SqlType> declared) {
    return AsOfSystemTime.binding(
        this, transaction, statement, () -> engine.prepare(statement, declared, context()));
  }

  /// See {@link ReusableBinding#in}.
  Prepared prepare(ReusableBinding binding) {
    return binding.in(engine, context());
  }

  /// See {@link StatementExecutor#parametersOf}.
  List<SqlType> parametersOf(Statement statement, List<SqlType> declared) {
    return engine.parametersOf(statement, declared, context());
  }

  /// Opens the rows of a statement in the current transaction.
  Rows open(Invocation statement) {
    Prepared prepared = statement.prepared();
    AsOfSystemTime.applyTo(this, transaction, prepared);
    Rows rows =
        transaction.state() == SessionState.AUTOCOMMIT
            ? engine.executeLast(prepared, statement.parameters(), context())
            : engine.execute(prepared, statement.parameters(), context());
    return statement.described() ? prepared.asDescribed(rows) : rows;
  }

  /// Looks up names or privileges, as {@link StatementExecutor#lookUp} does.
  <T> T lookUp(Function<SessionContext, T> lookup) {
    transaction.requireNotAborted();
    try (var _ = statementTimeout.get()) {
      return engine.lookUp(context(), lookup);
    }
  }

  /// Parses a value from text. An object name, as in `nextval($1)`, is resolved now.
  ///
  /// @throws SqlError if the text is not a valid value
  Object parse(SqlType type, String text) {
    return Types.namesObjects(type.isArray() ? Types.elementOf(type) : type)
        ? lookUp(context -> TextFormats.read(type, -1, text, context))
        : TextFormats.read(type, -1, text, context());
  }

  /// The first value of the first row; null if there is none.
  record ScalarResult(@Nullable SqlType type, @Nullable Object value) {}

  /// Runs a query that the session itself issues to completion, in the current transaction.
  ScalarResult scalar(String sql) {
    return scalar(sql, List.of());
  }

  /// Runs a query with parameters to completion.
  ScalarResult scalar(String sql, List<TypedValue> using) {
    Statement statement = Scripts.parse(sql).statements().getFirst();
    Prepared prepared = engine.prepareFor(statement, using, context());
    @Nullable Object[] values = using.stream().map(TypedValue::value).toArray();
    try (Rows rows = engine.execute(prepared, values, context())) {
      Batch batch = prepared.returnsRows() ? rows.next() : null;
      Object value =
          batch == null || batch.columns().isEmpty() ? null : batch.columns().getFirst().get(0);
      while (batch != null) {
        batch = rows.next();
      }
      SqlType type = prepared.columns().isEmpty() ? null : prepared.columns().getFirst().type();
      return new ScalarResult(type, value);
    }
  }
}
