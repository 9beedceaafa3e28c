package io.halcyon.cli.migrate.database;

import io.halcyon.core.runtime.Lists;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.postgresql.PGConnection;

/// A session on one side. Every method throws {@link MigrationException} if the server fails. Not
/// thread-safe.
public final class Database implements AutoCloseable {
  /// Makes both sides print equal values alike, and overrides the defaults of the role and the
  /// database that would end or refuse a migration's statements.
  private static final String SETTINGS =
      """
      set search_path = ''; set timezone = 'UTC'; set intervalstyle = 'postgres';
      set bytea_output = 'hex'; set extra_float_digits = 3; set lc_monetary = 'C';
      set standard_conforming_strings = on; set client_min_messages = warning;
      set statement_timeout = 0; set lock_timeout = 0; set idle_in_transaction_session_timeout = 0;
      set default_transaction_read_only = off; set row_security = off;
      set default_transaction_isolation = 'read committed'
      """;

  /// A commit must be durable before the next step relies on it. The keepalives end the session of
  /// a vanished machine, and so release its locks.
  private static final String POSTGRESQL_SETTINGS =
      """
      select set_config(name, value, false)
      from (values ('tcp_keepalives_idle', '5'), ('tcp_keepalives_interval', '2'),
                   ('tcp_keepalives_count', '5'), ('idle_session_timeout', '0'),
                   ('transaction_timeout', '0'), ('synchronous_commit', 'on')) wanted (name, value)
      where current_setting(name, true) is not null
      """;

  private final Address address;
  private final Connection connection;

  private Database(Address address, Connection connection) {
    this.address = address;
    this.connection = connection;
  }

  public static Database open(Address address) {
    return open(address, address.jdbcProperties());
  }

  /// Opens a session that also takes the commands of logical replication.
  public static Database openForReplication(Address address) {
    Properties properties = address.jdbcProperties();
    properties.setProperty("replication", "database");
    return open(address, properties);
  }

  private static Database open(Address address, Properties properties) {
    properties.setProperty("ApplicationName", "halcyon migrate");
    properties.setProperty("assumeMinServerVersion", "10");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("tcpKeepAlive", "true");
    Database database;
    try {
      database = new Database(address, address.connect(properties));
    } catch (SQLException e) {
      MigrationException failure = new MigrationException("cannot connect to " + address, e);
      throw address.password().isEmpty() && failure.reason().contains("no password")
          ? new MigrationException(
              "%s needs a password; put it into --%s-password-file or ~/.pgpass"
                  .formatted(address, address.side().key()),
              failure)
          : failure;
    }
    try {
      database.execute(SETTINGS);
      if (address.side() == Side.SOURCE) {
        database.execute(POSTGRESQL_SETTINGS);
      }
      return database;
    } catch (MigrationException e) {
      database.close();
      throw e;
    }
  }

  /// Opens Halcyon's default database, which exists before the target does.
  public static Database openDefault(Address target) {
    return open(target.withDatabase("postgres"));
  }

  public Address address() {
    return address;
  }

  public Side side() {
    return address.side();
  }

  public boolean isSuperuser() {
    return hasRows("select 1 from pg_roles where rolname = current_user and rolsuper");
  }

  /// Runs one or more statements. Several run as one transaction.
  public void execute(String sql) {
    try (Statement statement = statement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  public List<Fields> query(String sql) {
    try (Statement statement = statement();
        ResultSet result = statement.executeQuery(sql)) {
      int columns = result.getMetaData().getColumnCount();
      List<Fields> rows = new ArrayList<>();
      while (result.next()) {
        List<String> values = new ArrayList<>(columns);
        for (int i = 1; i <= columns; i++) {
          values.add(Objects.requireNonNullElse(result.getString(i), ""));
        }
        rows.add(new Fields(values));
      }
      return rows;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /// Returns the first row of a query that always has one.
  public Fields row(String sql) {
    return query(sql).getFirst();
  }

  /// Returns the first column of a query.
  public List<String> texts(String sql) {
    return Lists.map(query(sql), row -> row.text(0));
  }

  public boolean hasRows(String sql) {
    return !query(sql).isEmpty();
  }

  private Statement statement() throws SQLException {
    Statement statement = connection.createStatement();
    statement.setEscapeProcessing(false);
    return statement;
  }

  /// Runs the work in a transaction, and commits it unless the work throws.
  public void inTransaction(Runnable work) {
    transaction(work, "commit");
  }

  /// Runs the work in a transaction that is rolled back.
  public void withoutEffect(Runnable work) {
    transaction(work, "rollback");
  }

  /// At SERIALIZABLE, Halcyon's DDL aborts the transactions in its way instead of waiting for them.
  private void transaction(Runnable work, String end) {
    execute(side() == Side.TARGET ? "begin isolation level serializable" : "begin");
    try {
      work.run();
    } catch (RuntimeException e) {
      try {
        execute("rollback");
      } catch (MigrationException lost) {
        e.addSuppressed(lost);
      }
      throw e;
    }
    execute(end);
  }

  /// Bounds each later statement, even if the server stops answering.
  public void limitStatements(Duration limit) {
    int millis = Math.clamp(limit.toMillis(), 1, 86_400_000);
    execute("set statement_timeout = " + millis);
    try {
      connection.setNetworkTimeout(Runnable::run, millis + 5_000);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /// Returns the driver's interface for `COPY` and replication.
  public PGConnection driver() throws SQLException {
    return connection.unwrap(PGConnection.class);
  }

  public MigrationException failure(SQLException cause) {
    return new MigrationException(address.toString(), cause);
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw failure(e);
    }
  }
}
