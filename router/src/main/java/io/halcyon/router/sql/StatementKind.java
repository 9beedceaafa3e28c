package io.halcyon.router.sql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Scripts;
import java.util.List;

/// What a unary call must know about a statement before it runs it.
enum StatementKind {
  /// A query that is not known to write.
  QUERY,
  /// It may write, and returns rows. Those must fit into the response before it may commit.
  WRITE_WITH_ROWS,
  /// It may write, and has no effect outside its transaction.
  WRITE,
  /// A `CALL` or `DO`. Outside a transaction block it may commit and go on.
  ROUTINE,
  /// It changes only the state of the session or the transaction.
  SESSION,
  /// DDL and maintenance, which may run as a job or in several transactions.
  OTHER;

  /// @throws SqlError if the text is not one statement, or the statement needs a session stream
  static StatementKind of(String sql) {
    TextValidation.require(sql, "The statement");
    List<Statement> statements = Scripts.parse(sql).statements();
    if (statements.size() != 1) {
      throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "the text must have exactly one statement, not " + statements.size())
          .withHint("Send several statements as a batch.");
    }
    return switch (statements.getFirst()) {
      case TransactionStatement _ -> throw needsSession("transaction control");
      case DataStatement.Copy _ -> throw needsSession("COPY");
      case SessionStatement.Listen _ -> throw needsSession("LISTEN");
      case Query _, SessionStatement.Show _ -> QUERY;
      case DataStatement.Insert insert -> ofDml(insert.returning());
      case DataStatement.Update update -> ofDml(update.returning());
      case DataStatement.Delete delete -> ofDml(delete.returning());
      case DataStatement.Merge _, SessionStatement.Notify _ -> WRITE;
      case RoutineStatement.CallProcedure _, RoutineStatement.Do _ -> ROUTINE;
      case SessionStatement.AlterSystem _, SessionStatement.Execute _ -> OTHER;
      case SessionStatement _, DataStatement.Lock _ -> SESSION;
      default -> OTHER;
    };
  }

  private static StatementKind ofDml(List<Query.Item> returning) {
    return returning.isEmpty() ? WRITE : WRITE_WITH_ROWS;
  }

  static SqlError needsSession(String what) {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, what + " needs a session")
        .withHint("Use Sql.Session. A call is one transaction, and takes settings in its request.");
  }
}
