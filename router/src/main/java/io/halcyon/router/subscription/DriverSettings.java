package io.halcyon.router.subscription;

import io.halcyon.sql.subscription.ConnectionString;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/// Translates a connection string into the driver's URL and properties. Only the keys that are
/// named here reach the driver, which has others that load classes or read files. Stateless.
final class DriverSettings {
  /// The keys that mean the same to libpq and to the driver, with the driver's names.
  private static final Map<String, String> RENAMED =
      Map.of(
          "options", "options",
          "sslnegotiation", "sslNegotiation",
          "channel_binding", "channelBinding");

  private DriverSettings() {}

  static String url(ConnectionString connection) {
    String hosts =
        connection.hosts().stream()
            .map(host ->
                (host.name().contains(":") ? "[" + host.name() + "]" : host.name())
                    + ":"
                    + host.port())
            .collect(Collectors.joining(","));
    String database = connection.get("dbname", user(connection));
    return "jdbc:postgresql://" + hosts + "/" + URLEncoder.encode(database, StandardCharsets.UTF_8);
  }

  private static String user(ConnectionString connection) {
    return connection.get("user", "postgres");
  }

  static Properties properties(ConnectionString connection, String applicationName) {
    Properties properties = new Properties();
    properties.setProperty("replication", "database");
    properties.setProperty("assumeMinServerVersion", "10");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("socketFactory", SourceSockets.class.getName());
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("jaasLogin", "false");
    properties.setProperty("user", user(connection));
    // Without a password, the driver would look into the router's ~/.pgpass.
    properties.setProperty("password", connection.get("password", ""));
    properties.setProperty("ApplicationName", connection.get("application_name", applicationName));
    properties.setProperty("connectTimeout", connection.get("connect_timeout", "10"));
    // The kernel of a frozen server still accepts connections.
    properties.setProperty("socketTimeout", connection.get("connect_timeout", "10"));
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
    addTls(connection, properties);
    return properties;
  }

  private static String serverType(ConnectionString connection) {
    return switch (connection.get("target_session_attrs", "any")) {
      case "read-write", "primary" -> "primary";
      case "read-only", "standby" -> "secondary";
      case "prefer-standby" -> "preferSecondary";
      default -> "any";
    };
  }

  private static void addTls(ConnectionString connection, Properties properties) {
    String authority = connection.get("sslrootcert", "");
    boolean system = authority.equals("system");
    String mode = connection.get("sslmode", system ? "verify-full" : "prefer");
    // As in libpq, `require` verifies the certificate if there is an authority.
    properties.setProperty(
        "sslmode", mode.equals("require") && !authority.isEmpty() ? "verify-ca" : mode);
    if (system) {
      properties.setProperty("sslfactory", DefaultJavaSSLFactory.class.getName());
    } else if (!authority.isEmpty()) {
      properties.setProperty("sslrootcert", authority);
    }
    // These defaults keep the driver from offering a certificate in the router's home directory.
    // The key's suffix selects a key manager that opens no file if there is no certificate.
    properties.setProperty("sslcert", connection.get("sslcert", ""));
    properties.setProperty("sslkey", connection.get("sslkey", "none.der"));
    // Without one, the driver would prompt on the console.
    properties.setProperty("sslpassword", connection.get("sslpassword", ""));
    String certificate = connection.get("sslcert", "");
    if (!certificate.isEmpty() && !mode.equals("disable")) {
      // The driver would take every PEM key for an RSA key.
      properties.setProperty("pemKeyAlgorithm", keyAlgorithm(certificate));
    }
  }

  private static String keyAlgorithm(String certificate) {
    try (InputStream in = Files.newInputStream(Path.of(certificate))) {
      return CertificateFactory.getInstance("X.509")
          .generateCertificate(in)
          .getPublicKey()
          .getAlgorithm();
    } catch (IOException | CertificateException e) {
      throw PostgresSource.notConnected(
          "could not read certificate file \"%s\" (%s)".formatted(certificate, e));
    }
  }
}
