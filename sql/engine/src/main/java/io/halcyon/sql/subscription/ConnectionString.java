package io.halcyon.sql.subscription;

import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A connection string of libpq, of which all keys are supported and all values are valid. Neither
/// its errors nor {@link #toString} show a password. Immutable.
public final class ConnectionString {
  private static final int DEFAULT_PORT = 5432;
  private static final int PORT_MAX = 65_535;
  private static final String ANY = "(?s).*";
  private static final String NUMBER = "[0-9]{1,5}";
  private static final String HOST_NAME = "[A-Za-z0-9_.-]+|[0-9A-Fa-f.]*:[0-9A-Fa-f:.]+";
  private static final Set<String> SECRETS = Set.of("password", "sslpassword");

  /// The supported keys, each with a regular expression for its values.
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          Map.entry("host", ANY),
          Map.entry("hostaddr", ANY),
          Map.entry("port", "[0-9, ]*"),
          Map.entry("dbname", ANY),
          Map.entry("user", ANY),
          Map.entry("password", ANY),
          Map.entry("connect_timeout", NUMBER),
          Map.entry("application_name", ANY),
          Map.entry("fallback_application_name", ANY),
          Map.entry("options", ANY),
          Map.entry("replication", "database"),
          Map.entry("client_encoding", "(?i)utf-?8"),
          Map.entry("keepalives", "[01]"),
          Map.entry("keepalives_idle", NUMBER),
          Map.entry("keepalives_interval", NUMBER),
          Map.entry("keepalives_count", NUMBER),
          Map.entry("sslmode", "disable|allow|prefer|require|verify-ca|verify-full"),
          Map.entry("sslnegotiation", "postgres|direct"),
          Map.entry("sslrootcert", ANY),
          Map.entry("sslcert", ANY),
          Map.entry("sslkey", ANY),
          Map.entry("sslpassword", ANY),
          Map.entry("channel_binding", "disable|prefer|require"),
          Map.entry("gssencmode", "disable|prefer"),
          Map.entry(
              "target_session_attrs", "any|read-write|read-only|primary|standby|prefer-standby"),
          Map.entry("load_balance_hosts", "disable|random"));

  /// One server to try.
  ///
  /// @param name a host name or an IP address
  public record Host(String name, int port) {
    @Override
    public String toString() {
      return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
  }

  private final String text;
  private final Map<String, String> values;
  private final List<Host> hosts;

  private ConnectionString(String text, Map<String, String> values) {
    this.text = text;
    this.values = values;
    this.hosts = hostsOf(values);
  }

  /// @throws SqlError 42601 if the text is malformed, or has a key or value that is not supported
  public static ConnectionString parse(String text) {
    return validated(text, split(text));
  }

  /// Returns the keys and values of a text, also the empty ones, for a caller that adds defaults.
  ///
  /// @throws SqlError 42601 if the text is malformed
  public static Map<String, String> split(String text) {
    return ConnectionStringParser.parse(text);
  }

  /// @throws SqlError 42601 if a key or value is not supported
  public static ConnectionString of(Map<String, String> values) {
    return validated(join(values), new LinkedHashMap<>(values));
  }

  /// The reverse of {@link #split}. The text has the passwords.
  public static String join(Map<String, String> values) {
    return values.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + quoted(entry.getValue()))
        .collect(Collectors.joining(" "));
  }

  private static ConnectionString validated(String text, Map<String, String> values) {
    // A word after a password may be the rest of it.
    boolean afterSecret = false;
    for (Map.Entry<String, String> entry : values.entrySet()) {
      String allowed = KEYS.get(entry.getKey());
      if (allowed == null) {
        throw ConnectionStringParser.invalid(
                afterSecret
                    ? "invalid or unsupported connection option after the password"
                    : "invalid or unsupported connection option \"%s\"".formatted(entry.getKey()))
            .withHint("The options are " + String.join(", ", new TreeSet<>(KEYS.keySet())) + ".");
      }
      if (!entry.getValue().isEmpty() && !entry.getValue().matches(allowed)) {
        throw invalidValue(entry.getKey());
      }
      afterSecret |= SECRETS.contains(entry.getKey());
    }
    values.values().removeIf(String::isEmpty);
    return new ConnectionString(text, values);
  }

  private static SqlError invalidValue(String key) {
    return ConnectionStringParser.invalid(
        "invalid or unsupported value for connection option \"%s\"".formatted(key));
  }

  private static List<Host> hostsOf(Map<String, String> values) {
    if (values.containsKey("host") && values.containsKey("hostaddr")) {
      throw SqlError.unsupported("a connection string with both host and hostaddr");
    }
    String list = values.get(values.containsKey("host") ? "host" : "hostaddr");
    if (list == null) {
      return List.of();
    }
    String[] names = list.split(",", -1);
    String[] ports = values.getOrDefault("port", "").split(",", -1);
    if (ports.length > 1 && ports.length != names.length) {
      throw ConnectionStringParser.invalid(
          "could not match %d port numbers to %d hosts".formatted(ports.length, names.length));
    }
    List<Host> hosts = new ArrayList<>();
    for (int i = 0; i < names.length; i++) {
      if (!names[i].matches(HOST_NAME)) {
        throw invalidValue("host")
            .withHint("Give a host name or an IP address. Unix-domain sockets are not supported.");
      }
      hosts.add(new Host(names[i], port(ports[ports.length == 1 ? 0 : i].strip())));
    }
    return List.copyOf(hosts);
  }

  private static int port(String digits) {
    int port = digits.matches(NUMBER) ? Integer.parseInt(digits) : 0;
    if (!digits.isEmpty() && (port == 0 || port > PORT_MAX)) {
      throw invalidValue("port");
    }
    return digits.isEmpty() ? DEFAULT_PORT : port;
  }

  /// Returns the servers in the order in which they are written; empty if none is named.
  public List<Host> hosts() {
    return hosts;
  }

  /// Returns the value of a key, or `otherwise` if it is absent or empty.
  public String get(String key, String otherwise) {
    return values.getOrDefault(key, otherwise);
  }

  /// Returns `sslmode`, or its default. As in libpq, `require` verifies the server's certificate if
  /// an authority is named.
  public String sslMode() {
    String authority = get("sslrootcert", "");
    if (authority.equals("system")) {
      return get("sslmode", "verify-full");
    }
    String mode = get("sslmode", "prefer");
    return mode.equals("require") && !authority.isEmpty() ? "verify-ca" : mode;
  }

  /// Returns the string without its passwords, and as it was written if it has none.
  @Override
  public String toString() {
    // A repeated key or an escaped character could hide a password in the text.
    if (!text.contains("password") && !text.contains("@") && !text.contains("%")) {
      return text;
    }
    Map<String, String> shown = new LinkedHashMap<>(values);
    shown.keySet().removeAll(SECRETS);
    return join(shown);
  }

  private static String quoted(String value) {
    return value.matches("[^\\s'\\\\]+")
        ? value
        : "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
