package io.halcyon.testkit;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;

/// Commits DDL without its metadata locks, so that only validation is left to stop a table's user.
/// DDL goes ahead like that if it holds a row for which the user waits.
public final class DeadlockedDdl {
  private DeadlockedDdl() {}

  /// Returns when the DDL has committed and the user's transaction is idle again.
  ///
  /// @param user in a transaction that the DDL has to wait for
  /// @param lockRow a query that locks a row, which the DDL leaves unchanged
  public static void commit(Connection changer, String ddl, Connection user, String lockRow)
      throws SQLException {
    run(changer, "begin; " + lockRow);
    CompletableFuture<Void> waiting =
        CompletableFuture.runAsync(
            () -> {
              try {
                run(user, lockRow);
              } catch (SQLException e) {
                throw new AssertionError(lockRow, e);
              }
            },
            Thread::startVirtualThread);
    run(changer, ddl + "; commit");
    waiting.join();
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
