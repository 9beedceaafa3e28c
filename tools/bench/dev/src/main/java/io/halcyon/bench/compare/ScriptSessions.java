package io.halcyon.bench.compare;

import io.halcyon.bench.load.TransactionTarget;
import io.halcyon.bench.load.TransactionTarget.Completion;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Sessions that run {@link SqlScript}s like `pgbench -M prepared --max-tries 100`: one round trip
/// for each prepared statement, with parameters and results as text. Each logical client has its
/// own connection and thread.
public final class ScriptSessions implements AutoCloseable {
  /// Serialization failure and deadlock.
  private static final Set<String> RETRYABLE =
      Set.of(SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);

  private static final int ATTEMPTS_MAX = 100;

  private record Client(Connection connection, ExecutorService thread) {}

  private final String url;
  private final List<Client> clients = new ArrayList<>();

  /// @param url a JDBC URL; no connection is opened yet
  public ScriptSessions(String url) {
    this.url = url;
  }

  /// Opens a session for each of `count` logical clients.
  public void connect(int count) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("prepareThreshold", "1");
    properties.setProperty("binaryTransfer", "false");
    while (clients.size() < count) {
      Thread.Builder thread = Thread.ofPlatform().daemon().name("bench-sql-" + clients.size());
      clients.add(
          new Client(
              DriverManager.getConnection(url, properties),
              Executors.newSingleThreadExecutor(thread.factory())));
    }
  }

  /// Runs a script once, on the calling thread and a session of its own. Its variables have the
  /// same values in every call.
  public void runOnce(SqlScript script) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, script, script.draw(Randomness.seeded(1)));
    }
  }

  /// Returns a target whose transaction is one run of the script.
  public TransactionTarget target(SqlScript script) {
    return (number, random, completion) -> {
      Client client = clients.get(number);
      Map<String, Long> values = script.draw(random);
      client
          .thread()
          .execute(() -> {
            try {
              executeWithRetries(client.connection(), script, values, completion);
            } catch (SQLException e) {
              completion.failed(e);
              return;
            }
            completion.committed();
          });
    };
  }

  private static void executeWithRetries(
      Connection connection, SqlScript script, Map<String, Long> values, Completion completion)
      throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        execute(connection, script, values);
        return;
      } catch (SQLException e) {
        try (Statement statement = connection.createStatement()) {
          statement.execute("ROLLBACK");
        } catch (SQLException broken) {
          e.addSuppressed(broken);
          throw e;
        }
        String state = String.valueOf(e.getSQLState());
        if (!RETRYABLE.contains(state) || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        completion.lost(state);
      }
    }
  }

  /// The driver caches a connection's prepared statements by their text.
  private static void execute(Connection connection, SqlScript script, Map<String, Long> values)
      throws SQLException {
    for (SqlScript.Statement statement : script.statements()) {
      try (PreparedStatement prepared = connection.prepareStatement(statement.sql())) {
        int position = 1;
        for (String parameter : statement.parameters()) {
          // Without a type, so that the server infers it.
          prepared.setObject(position++, String.valueOf(values.get(parameter)), Types.OTHER);
        }
        prepared.execute();
      }
    }
  }

  /// Aborts the connections, which does not wait for a running statement.
  @Override
  public void close() throws SQLException {
    for (Client client : clients) {
      client.thread().shutdownNow();
      client.connection().abort(Runnable::run);
    }
  }
}
