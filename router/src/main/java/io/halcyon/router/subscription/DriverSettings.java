package io.halcyon.router.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.subscription.ConnectionString;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.postgresql.Driver;

/// Makes the driver connect as libpq does with a connection string, for subscriptions and for
/// `halcyon migrate`. Only the keys that are named here reach the driver, which has others that
/// load classes or read files. Stateless.
public final class DriverSettings {
  private static final List<String> OPTIONAL_TLS = List.of("disable", "allow", "prefer");

  /// The keys that mean the same to libpq and to the driver, with the driver's names.
  private static final Map<String, String> RENAMED =
      Map.of(
          "options", "options",
          "sslnegotiation", "sslNegotiation",
          "channel_binding", "channelBinding");

  private DriverSettings() {}

  /// Opens a connection, which has no timeout after the login.
  ///
  /// @param properties those of {@link #properties}, with the caller's additions
  public static Connection connect(ConnectionString target, Properties properties)
      throws SQLException {
    requireStrongMode(target);
    try {
      return open(target, properties);
    } catch (SQLException e) {
      Optional<TlsSockets.UnusableFile> file = causeOf(e, TlsSockets.UnusableFile.class);
      SQLException failure =
          file.isEmpty()
              ? e
              : new SQLException(
                  file.get().getMessage(), SqlState.SQLCLIENT_UNABLE_TO_ESTABLISH_SQLCONNECTION, e);
      if (!target.sslMode().equals("prefer")
          || (file.isEmpty() && causeOf(e, SSLHandshakeException.class).isEmpty())) {
        throw failure;
      }
      // Unlike libpq, the driver gives up after a failed handshake.
      Properties plain = (Properties) properties.clone();
      plain.setProperty("sslmode", "disable");
      try {
        return open(target, plain);
      } catch (SQLException second) {
        throw new SQLException(
            failure.getMessage() + "; without TLS: " + second.getMessage(),
            second.getSQLState(),
            second);
      }
    }
  }

  private static void requireStrongMode(ConnectionString target) throws SQLException {
    String mode = target.sslMode();
    String weak = "weak sslmode \"%s\" may not be used with %s";
    // Anyone can get a certificate for some name from a public authority.
    if (target.get("sslrootcert", "").equals("system") && !mode.equals("verify-full")) {
      throw new SQLException(
          weak.formatted(mode, "sslrootcert=system (use \"verify-full\")"),
          SqlState.SQLCLIENT_UNABLE_TO_ESTABLISH_SQLCONNECTION);
    }
    if (target.get("sslnegotiation", "").equals("direct") && OPTIONAL_TLS.contains(mode)) {
      throw new SQLException(
          weak.formatted(mode, "sslnegotiation=direct"),
          SqlState.SQLCLIENT_UNABLE_TO_ESTABLISH_SQLCONNECTION);
    }
  }

  private static Connection open(ConnectionString target, Properties properties)
      throws SQLException {
    Connection connection = Objects.requireNonNull(new Driver().connect(url(target), properties));
    // Creating a slot, for example, may take any time.
    connection.setNetworkTimeout(Runnable::run, 0);
    return connection;
  }

  private static <T> Optional<T> causeOf(Throwable failure, Class<T> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  private static String url(ConnectionString connection) {
    String hosts =
        connection.hosts().stream()
            .map(ConnectionString.Host::toString)
            .collect(Collectors.joining(","));
    String database = connection.get("dbname", user(connection));
    return "jdbc:postgresql://" + hosts + "/" + URLEncoder.encode(database, StandardCharsets.UTF_8);
  }

  private static String user(ConnectionString connection) {
    return connection.get("user", "postgres");
  }

  static Properties ofSubscription(ConnectionString connection, String applicationName) {
    Properties properties = properties(connection);
    properties.setProperty("replication", "database");
    properties.setProperty("assumeMinServerVersion", "10");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("socketFactory", SourceSockets.class.getName());
    properties.setProperty("ApplicationName", connection.get("application_name", applicationName));
    return properties;
  }

  /// Returns the driver's properties for the login, the choice of a server, and TLS.
  public static Properties properties(ConnectionString connection) {
    Properties properties = new Properties();
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("jaasLogin", "false");
    properties.setProperty("user", user(connection));
    // Without a password, the driver would look into the router's ~/.pgpass.
    properties.setProperty("password", connection.get("password", ""));
    // libpq applies the timeout to each host, and the driver to all of them together.
    long seconds = connectTimeoutSeconds(connection);
    long inAll = seconds * Math.max(1, connection.hosts().size());
    properties.setProperty("connectTimeout", "" + Math.min(inAll, Integer.MAX_VALUE / 1000));
    // The kernel of a frozen server still accepts connections.
    properties.setProperty("socketTimeout", "" + seconds);
    properties.setProperty("tcpKeepAlive", "" + connection.get("keepalives", "1").equals("1"));
    properties.setProperty("targetServerType", serverType(connection));
    properties.setProperty("hostRecheckSeconds", "0");
    properties.setProperty(
        "loadBalanceHosts", "" + connection.get("load_balance_hosts", "").equals("random"));
    RENAMED.forEach((key, property) -> {
      if (!connection.get(key, "").isEmpty()) {
        properties.setProperty(property, connection.get(key, ""));
      }
    });
    properties.setProperty("sslmode", connection.sslMode());
    properties.setProperty("sslfactory", TlsSockets.class.getName());
    for (String key : List.of("sslrootcert", "sslcert", "sslkey", "sslpassword")) {
      properties.setProperty(key, connection.get(key, ""));
    }
    return properties;
  }

  /// Returns the timeout for each host; 0 for none.
  static int connectTimeoutSeconds(ConnectionString connection) {
    return Integer.parseInt(connection.get("connect_timeout", "10"));
  }

  private static String serverType(ConnectionString connection) {
    return switch (connection.get("target_session_attrs", "any")) {
      case "read-write", "primary" -> "primary";
      case "read-only", "standby" -> "secondary";
      case "prefer-standby" -> "preferSecondary";
      default -> "any";
    };
  }
}
