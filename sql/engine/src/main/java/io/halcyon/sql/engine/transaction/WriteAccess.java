package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionMode;

/// Rejects writes in read-only transactions. Stateless.
public final class WriteAccess {
  private WriteAccess() {}

  /// @throws SqlError if the transaction is read-only
  public static void require(EngineTransaction transaction, Statement statement) {
    require(transaction.mode(), command(statement));
  }

  /// Throws if the mode is read-only, naming the operation `what` in the error.
  public static void require(TransactionMode mode, String what) {
    if (mode.readOnly() || mode.readAt() != null) {
      throw refused(what);
    }
  }

  public static SqlError refused(String what) {
    return new SqlError(
        SqlState.READ_ONLY_SQL_TRANSACTION,
        "cannot execute %s in a read-only transaction".formatted(what));
  }

  private static String command(Statement statement) {
    return switch (statement) {
      case Query _ -> "SELECT";
      case DataStatement.Insert _ -> "INSERT";
      case DataStatement.Update _ -> "UPDATE";
      case DataStatement.Delete _ -> "DELETE";
      case DataStatement.Merge _ -> "MERGE";
      case DataStatement.Truncate _ -> "TRUNCATE TABLE";
      case TableStatement.RefreshView _ -> "REFRESH MATERIALIZED VIEW";
      default -> "a change of the schema";
    };
  }
}
