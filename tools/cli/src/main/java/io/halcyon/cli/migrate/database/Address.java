package io.halcyon.cli.migrate.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.jdbcurlresolver.PgPassParser;

/// Where a database is and how to log in, from a URI in libpq's form.
///
/// @param database empty if the URI names none
/// @param password empty for none
/// @param tls libpq's `sslmode`, `sslrootcert`, `sslcert` and `sslkey`, where given
public record Address(
    Side side,
    List<Host> hosts,
    String database,
    String user,
    String password,
    Map<String, String> tls) {
  private static final Pattern URI =
      Pattern.compile("postgres(?:ql)?://(?:([^/?]*)@)?([^/?@]+)(?:/([^?]*))?(?:\\?(.*))?");
  private static final Pattern HOST =
      Pattern.compile("(?:\\[([\\w:.]+)]|([\\w.-]+))(?::(\\d{1,5}))?");
  private static final List<String> TLS = List.of("sslmode", "sslrootcert", "sslcert", "sslkey");

  /// A server's name or IP address, and its port.
  public record Host(String name, int port) {
    @Override
    public String toString() {
      return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
  }

  /// Parses `postgresql://USER@HOST:PORT,HOST:PORT/DATABASE?sslmode=…`.
  ///
  /// @throws IllegalArgumentException with a message that does not quote the URI, which may hold a
  ///   password by mistake
  public static Address parse(Side side, String uri) {
    Matcher parts = URI.matcher(uri);
    if (!parts.matches()) {
      throw new IllegalArgumentException("write it as postgresql://USER@HOST:PORT/DATABASE");
    }
    Map<String, String> parameters = new TreeMap<>();
    for (String pair : parts.group(4) == null ? new String[0] : parts.group(4).split("&")) {
      int equals = pair.indexOf('=');
      parameters.put(pair.substring(0, Math.max(0, equals)), decode(pair.substring(equals + 1)));
    }
    String login = parts.group(1) == null ? "" : parts.group(1);
    if (login.contains(":") || parameters.containsKey("password")) {
      throw new IllegalArgumentException(
          "other users can read command lines; put the password into --%s-password-file or ~/.pgpass"
              .formatted(side.key()));
    }
    String user = parameters.getOrDefault("user", decode(login));
    parameters.remove("user");
    for (String name : parameters.keySet()) {
      if (!TLS.contains(name)) {
        throw new IllegalArgumentException(
            "unknown parameter \"%s\"; use %s".formatted(name, String.join(", ", TLS)));
      }
    }
    String database = parts.group(3) == null ? "" : decode(parts.group(3));
    return new Address(side, hosts(side, parts.group(2)), database, user, "", parameters);
  }

  private static List<Host> hosts(Side side, String list) {
    List<Host> hosts = new ArrayList<>();
    for (String each : list.split(",", -1)) {
      Matcher host = HOST.matcher(each);
      int usual = side == Side.SOURCE ? 5432 : 7432;
      int port =
          !host.matches() ? 0 : host.group(3) == null ? usual : Integer.parseInt(host.group(3));
      if (port < 1 || port > 65_535) {
        throw new IllegalArgumentException("write each server as HOST:PORT");
      }
      hosts.add(new Host(host.group(1) == null ? host.group(2) : host.group(1), port));
    }
    return List.copyOf(hosts);
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  /// Fills in the user and the database where the URI has none.
  public Address withDefaults(String otherUser, String otherDatabase) {
    return new Address(
        side,
        hosts,
        database.isEmpty() ? otherDatabase : database,
        user.isEmpty() ? otherUser : user,
        password,
        tls);
  }

  public Address withDatabase(String name) {
    return new Address(side, hosts, name, user, password, tls);
  }

  public Address withPassword(String secret) {
    return new Address(side, hosts, database, user, secret, tls);
  }

  /// Takes the password from `~/.pgpass` or `PGPASSFILE`, if that has one.
  public Address withStoredPassword() {
    Host first = hosts.getFirst();
    String stored =
        PgPassParser.getPassword(first.name(), String.valueOf(first.port()), database, user);
    return stored == null ? this : withPassword(stored);
  }

  /// Returns libpq's connection string, with the password.
  public String connectionString() {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("host", hosts.stream().map(Host::name).collect(joining(",")));
    values.put("port", hosts.stream().map(host -> "" + host.port()).collect(joining(",")));
    values.put("dbname", database);
    values.put("user", user);
    if (!password.isEmpty()) {
      values.put("password", password);
    }
    values.putAll(new TreeMap<>(tls));
    return values.entrySet().stream()
        .map(e -> e.getKey() + "='" + e.getValue().replace("\\", "\\\\").replace("'", "\\'") + "'")
        .collect(joining(" "));
  }

  String jdbcUrl() {
    return "jdbc:postgresql://" + servers() + "/" + URLEncoder.encode(database, UTF_8);
  }

  Properties jdbcProperties() {
    Properties properties = new Properties();
    properties.putAll(tls);
    properties.setProperty("user", user);
    if (!password.isEmpty()) {
      properties.setProperty("password", password);
    }
    return properties;
  }

  private String servers() {
    return hosts.stream().map(Host::toString).collect(joining(","));
  }

  @Override
  public String toString() {
    return side.product() + " at " + servers() + "/" + database;
  }
}
