package io.halcyon.router.sql;

import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a request with several executions. Consecutive executions that declare the same parameter
/// types share a prepared statement, and the engine may combine them. Owned by the session's
/// thread.
final class BatchRequest {
  /// Bounds the decoded parameters in memory, and the rows of a combined insert.
  private static final int SERIES_MAX = 1_000;

  private final String sql;
  private final SqlSession session;
  private final StatementCache statements;
  private final Client client;
  private final List<Function<List<SqlType>, @Nullable Object[]>> series = new ArrayList<>();

  /// For each position, the first parameter of the series that is not an untyped NULL, if any.
  private List<SqlParameter> declared = List.of();

  private BatchRequest(String sql, SqlSession session, StatementCache statements, Client client) {
    this.sql = sql;
    this.session = session;
    this.statements = statements;
    this.client = client;
  }

  /// Runs all executions, and commits them unless a transaction block is open.
  static void run(
      SqlExecute request, SqlSession session, StatementCache statements, Client client) {
    BatchRequest batch = new BatchRequest(request.getSql(), session, statements, client);
    batch.add(request.getParametersList());
    request.getMoreExecutionsList().forEach(row -> batch.add(row.getParametersList()));
    batch.runSeries();
    session.commitImplicit(client);
  }

  private void add(List<SqlParameter> row) {
    if (!series.isEmpty() && (series.size() == SERIES_MAX || !agrees(row))) {
      runSeries();
    }
    if (series.isEmpty()) {
      declared = new ArrayList<>(row);
    }
    for (int i = 0; i < row.size(); i++) {
      if (isUntypedNull(declared.get(i))) {
        declared.set(i, row.get(i));
      }
    }
    series.add(types -> new Parameters(row).values(types, session));
  }

  private boolean agrees(List<SqlParameter> row) {
    if (row.size() != declared.size()) {
      return false;
    }
    for (int i = 0; i < row.size(); i++) {
      SqlParameter given = row.get(i);
      SqlParameter known = declared.get(i);
      if (given.getType() != known.getType() && !isUntypedNull(given) && !isUntypedNull(known)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUntypedNull(SqlParameter parameter) {
    return parameter.getType() == 0 && !parameter.hasText() && !parameter.hasBytes();
  }

  private void runSeries() {
    statements
        .get(sql, new Parameters(declared).declared(session))
        .runEach(session, List.copyOf(series), client);
    series.clear();
  }
}
