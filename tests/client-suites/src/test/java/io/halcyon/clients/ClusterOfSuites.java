package io.halcyon.clients;

import io.halcyon.testkit.SharedCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The server that a suite runs against: a {@link SharedCluster}, with a database for the suite.
///
/// With `-Dhalcyon.clients.address=HOST:PORT` there is no cluster, and the suites use the server
/// there, which may be PostgreSQL itself. It must have a user and a database named halcyon.
public final class ClusterOfSuites implements BeforeAllCallback, AfterAllCallback {
  private static final String EXTERNAL_ADDRESS = System.getProperty("halcyon.clients.address", "");
  private static final String EXTERNAL_DATABASE = "halcyon";
  private static final String USER = "halcyon";

  private final SharedCluster shared;
  private String address = EXTERNAL_ADDRESS;
  private String database = EXTERNAL_DATABASE;

  /// Uses the cluster of three nodes.
  public ClusterOfSuites() {
    this(3);
  }

  public ClusterOfSuites(int nodes) {
    shared = SharedCluster.ofNodes(nodes);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (EXTERNAL_ADDRESS.isEmpty()) {
      shared.beforeAll(context);
      address = shared.routerPostgresAddress();
      database = shared.database();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    shared.afterAll(context);
  }

  /// Returns the host of the PostgreSQL port.
  public String host() {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /// Returns the PostgreSQL port.
  public String port() {
    return address.substring(address.lastIndexOf(':') + 1);
  }

  /// Returns the name of the only user.
  public String user() {
    return USER;
  }

  /// Returns the name of the suite's database.
  public String database() {
    return database;
  }

  /// Returns an address for pgjdbc.
  ///
  /// @param schema where names without a schema are looked up
  /// @param options further settings of the driver, each begun by `&`
  public String jdbc(String schema, String options) {
    return "jdbc:postgresql://%s/%s?user=%s&currentSchema=%s%s"
        .formatted(address, database, USER, schema, options);
  }

  /// Opens a connection of pgjdbc.
  public Connection connect(String schema, String options) throws SQLException {
    return DriverManager.getConnection(jdbc(schema, options));
  }

  /// Makes a schema, empty even if there was one.
  public void freshSchema(String schema) throws SQLException {
    try (Connection connection = connect("public", "");
        Statement statement = connection.createStatement()) {
      statement.execute("drop schema if exists " + schema + " cascade");
      statement.execute("create schema " + schema);
    }
  }
}
