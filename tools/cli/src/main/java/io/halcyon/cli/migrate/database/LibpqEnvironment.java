package io.halcyon.cli.migrate.database;

import static java.util.Map.entry;

import io.halcyon.core.file.StrictFiles;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ConnectionString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// What libpq adds to a connection string: its variables, and the files in `~/.postgresql`
/// (PostgreSQL's manual, "Environment Variables" and "SSL Support"). The variables for a session's
/// settings, such as `PGOPTIONS` and `PGTZ`, are left out, because a migration sets its own.
record LibpqEnvironment(Map<String, String> variables) {
  /// The parameters that an address may have, with their variables.
  private static final Map<String, String> VARIABLES =
      Map.ofEntries(
          entry("host", "PGHOST"),
          entry("hostaddr", "PGHOSTADDR"),
          entry("port", "PGPORT"),
          entry("dbname", "PGDATABASE"),
          entry("user", "PGUSER"),
          entry("connect_timeout", "PGCONNECT_TIMEOUT"),
          entry("target_session_attrs", "PGTARGETSESSIONATTRS"),
          entry("load_balance_hosts", "PGLOADBALANCEHOSTS"),
          entry("sslmode", "PGSSLMODE"),
          entry("sslnegotiation", "PGSSLNEGOTIATION"),
          entry("sslrootcert", "PGSSLROOTCERT"),
          entry("sslcert", "PGSSLCERT"),
          entry("sslkey", "PGSSLKEY"),
          entry("channel_binding", "PGCHANNELBINDING"),
          entry("gssencmode", "PGGSSENCMODE"));

  /// Ignoring one of these would reach another server than `pg_dump` does, or check it less.
  private static final List<String> REFUSED =
      List.of(
          "PGSERVICE",
          "PGREQUIRESSL",
          "PGREQUIREAUTH",
          "PGSSLCERTMODE",
          "PGSSLCRL",
          "PGSSLCRLDIR",
          "PGSSLMINPROTOCOLVERSION",
          "PGSSLMAXPROTOCOLVERSION");

  /// Returns the parameters that an address may have, sorted.
  static Set<String> keys() {
    return new TreeSet<>(VARIABLES.keySet());
  }

  /// Returns the parameters with the missing ones added. Paths become absolute, because the servers
  /// get them too.
  ///
  /// @throws IllegalArgumentException if a variable or a file asks for what is not supported
  Map<String, String> complete(Map<String, String> given) {
    for (String name : REFUSED) {
      if (!variable(name).isEmpty()) {
        throw new IllegalArgumentException(name + " is not supported; unset it");
      }
    }
    Map<String, String> values = new LinkedHashMap<>(given);
    VARIABLES.forEach((key, name) -> values.computeIfAbsent(key, _ -> validated(key, name)));
    values.put("password", variable("PGPASSWORD"));
    values.values().removeIf(String::isEmpty);
    if (!values.getOrDefault("sslmode", "").equals("disable")) {
      addFiles(values);
    }
    return values;
  }

  private String variable(String name) {
    return variables.getOrDefault(name, "");
  }

  private String validated(String key, String name) {
    try {
      var _ = ConnectionString.of(Map.of(key, variable(name)));
      return variable(name);
    } catch (SqlError e) {
      throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
    }
  }

  private void addFiles(Map<String, String> values) {
    String home = variable("HOME").isEmpty() ? System.getProperty("user.home") : variable("HOME");
    Path directory = Path.of(home, ".postgresql");
    Map.of("sslrootcert", "root.crt", "sslcert", "postgresql.crt", "sslkey", "postgresql.key")
        .forEach((key, name) -> {
          String given = values.get(key);
          Path file = given == null ? directory.resolve(name) : Path.of(given);
          if (given == null ? exists(file) : !given.equals("system")) {
            values.put(key, file.toAbsolutePath().toString());
          }
        });
    Path revoked = directory.resolve("root.crl");
    if (values.containsKey("sslrootcert") && exists(revoked)) {
      throw new IllegalArgumentException(
          "certificate revocation lists are not supported; move %s away".formatted(revoked));
    }
  }

  private static boolean exists(Path file) {
    try {
      return StrictFiles.exists(file);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file, e);
    }
  }
}
