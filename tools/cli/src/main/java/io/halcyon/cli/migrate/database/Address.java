package io.halcyon.cli.migrate.database;

import static java.util.stream.Collectors.joining;

import io.halcyon.router.subscription.DriverSettings;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ConnectionString;
import io.halcyon.sql.subscription.ConnectionString.Host;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.jdbcurlresolver.PgPassParser;

/// Where a database is and how to log in, from a connection string of libpq.
///
/// @param database empty if none is named
/// @param password empty for none
/// @param tls libpq's parameters for TLS and for the choice of a server, where given
public record Address(
    Side side,
    List<Host> hosts,
    String database,
    String user,
    String password,
    Map<String, String> tls) {
  private static final Pattern USER = Pattern.compile("^(postgres(?:ql)?://)([^/?]*)@");
  private static final String FORM = "write it as postgresql://USER@HOST:PORT/DATABASE";
  private static final List<String> OWN_FIELDS =
      List.of("host", "hostaddr", "port", "dbname", "user", "password");

  /// Parses a connection string that is complete without libpq's variables and default files.
  ///
  /// @throws IllegalArgumentException with a message that does not quote the text, which may hold a
  ///   password by mistake
  public static Address parse(Side side, String text) {
    return of(side, split(side, text));
  }

  /// Parses a connection string as a libpq program with these variables does.
  ///
  /// @throws IllegalArgumentException as {@link #parse(Side, String)} does
  public static Address parse(Side side, String text, Map<String, String> environment) {
    Map<String, String> given = split(side, text);
    if (side == Side.TARGET) {
      // Its default is the source's name, and not PGDATABASE.
      given.putIfAbsent("dbname", "");
    }
    return of(side, new LibpqEnvironment(environment).complete(given));
  }

  /// Returns this database at the address that the other side uses for it. The text inherits the
  /// login, and the TLS parameters too unless it has its own `sslmode`.
  ///
  /// @throws IllegalArgumentException as {@link #parse(Side, String)} does
  public Address seenAs(String text) {
    Map<String, String> values = split(side, text);
    if (!values.containsKey("sslmode")) {
      tls.forEach(values::putIfAbsent);
    }
    Address remote = of(side, values).withDefaults(user, database);
    return remote.user.equals(user) ? remote.withPassword(password) : remote.withStoredPassword();
  }

  private static Map<String, String> split(Side side, String text) {
    Map<String, String> values;
    try {
      values = new LinkedHashMap<>(ConnectionString.split(withEncodedUser(text)));
    } catch (SqlError e) {
      throw new IllegalArgumentException(e.getMessage() + "; " + FORM, e);
    }
    if (text.isBlank()) {
      throw new IllegalArgumentException(FORM);
    }
    if (values.containsKey("password")) {
      throw new IllegalArgumentException(
          "other users can read command lines; put the password into --%s-password-file or ~/.pgpass"
              .formatted(side.key()));
    }
    for (String key : values.keySet()) {
      if (!LibpqEnvironment.keys().contains(key)) {
        throw new IllegalArgumentException(
            "unsupported parameter \"%s\"; use %s"
                .formatted(key, String.join(", ", LibpqEnvironment.keys())));
      }
    }
    return values;
  }

  /// Unlike libpq, released versions accept `@` in a URI's user name, which some services use.
  private static String withEncodedUser(String text) {
    return USER.matcher(text)
        .replaceFirst(found ->
            Matcher.quoteReplacement(found.group(1) + found.group(2).replace("@", "%40") + "@"));
  }

  private static Address of(Side side, Map<String, String> values) {
    String usualPort = side == Side.SOURCE ? "5432" : "7432";
    values.put(
        "port",
        Stream.of(values.getOrDefault("port", "").split(",", -1))
            .map(port -> port.isBlank() ? usualPort : port)
            .collect(joining(",")));
    ConnectionString parsed;
    try {
      parsed = ConnectionString.of(values);
    } catch (SqlError e) {
      throw new IllegalArgumentException(e.getMessage() + "; " + FORM, e);
    }
    if (parsed.hosts().isEmpty()) {
      throw new IllegalArgumentException("it names no host; " + FORM);
    }
    Map<String, String> others = new TreeMap<>(values);
    others.keySet().removeAll(OWN_FIELDS);
    others.values().removeIf(String::isEmpty);
    // Another libpq would skip an implied check if it lacked the file, or did not know `system`.
    if (parsed.sslMode().startsWith("verify")) {
      others.put("sslmode", parsed.sslMode());
    }
    return new Address(
        side,
        parsed.hosts(),
        parsed.get("dbname", ""),
        parsed.get("user", ""),
        parsed.get("password", ""),
        others);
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

  /// Without a password, takes the first that `~/.pgpass` or `PGPASSFILE` has for a host.
  public Address withStoredPassword() {
    if (!password.isEmpty()) {
      return this;
    }
    return hosts.stream()
        .map(host -> PgPassParser.getPassword(host.name(), "" + host.port(), database, user))
        .filter(Objects::nonNull)
        .findFirst()
        .map(this::withPassword)
        .orElse(this);
  }

  /// Returns libpq's connection string, with the password.
  public String connectionString() {
    return ConnectionString.join(values());
  }

  private Map<String, String> values() {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("host", hosts.stream().map(Host::name).collect(joining(",")));
    values.put("port", hosts.stream().map(host -> "" + host.port()).collect(joining(",")));
    values.put("dbname", database);
    values.put("user", user);
    if (!password.isEmpty()) {
      values.put("password", password);
    }
    values.putAll(new TreeMap<>(tls));
    return values;
  }

  Properties jdbcProperties() {
    Map<String, String> values = values();
    values.putIfAbsent("connect_timeout", "30");
    Properties properties = DriverSettings.properties(ConnectionString.of(values));
    // The driver then says that a password is missing, and not that it is empty.
    properties.remove("password", "");
    return properties;
  }

  /// @param properties those of {@link #jdbcProperties}, with those of the session
  Connection connect(Properties properties) throws SQLException {
    return DriverSettings.connect(ConnectionString.of(values()), properties);
  }

  @Override
  public String toString() {
    String servers = hosts.stream().map(Host::toString).collect(joining(","));
    return side.product() + " at " + servers + "/" + database;
  }
}
