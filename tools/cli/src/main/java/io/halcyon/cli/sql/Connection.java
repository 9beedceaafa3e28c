package io.halcyon.cli.sql;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlNotice;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import java.util.function.Consumer;

/// The command's SQL session, which `\connect` replaces. Not thread-safe, except for {@link
/// #session}.
final class Connection implements AutoCloseable {
  private final Consumer<SqlNotice> notices;
  private SqlClient client;
  private SqlOptions options;
  private volatile SqlSession session;

  Connection(SqlClient client, SqlOptions options, Consumer<SqlNotice> notices) {
    this.notices = notices;
    this.client = client.with(options);
    this.options = options;
    this.session = this.client.open();
    session.onNotice(notices);
  }

  SqlSession session() {
    return session;
  }

  /// Returns a client that opens further sessions in the same database.
  SqlClient client() {
    return client;
  }

  SqlOptions options() {
    return options;
  }

  /// Opens a session in a database and closes the old session. If opening fails, the old session
  /// stays open.
  void connect(String database) {
    SqlOptions changed = options.in(database);
    SqlClient other = client.with(changed);
    SqlSession opened = other.open();
    opened.onNotice(notices);
    session.close();
    session = opened;
    client = other;
    options = changed;
  }

  @Override
  public void close() {
    session.close();
  }
}
