package io.halcyon.sql.session;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.PlpgsqlSqlExecutor.TypedValue;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs a query that the session itself issues, in the current transaction. Stateless.
final class InternalQuery {
  private InternalQuery() {}

  /// The first value of the first row; null if there is none.
  record ScalarResult(@Nullable SqlType type, @Nullable Object value) {}

  /// Runs a query to completion.
  static ScalarResult run(SqlSession session, String sql) {
    return run(session, sql, List.of());
  }

  /// Runs a query with parameters to completion.
  static ScalarResult run(SqlSession session, String sql, List<TypedValue> using) {
    Statement statement = Scripts.parse(sql).statements().getFirst();
    Prepared prepared =
        PlpgsqlSqlExecutor.prepare(session.engine(), statement, using, session.context());
    @Nullable Object[] values = using.stream().map(TypedValue::value).toArray();
    try (Rows rows = session.engine().execute(prepared, values, session.context())) {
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
