package io.halcyon.sql.auth.login;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.settings.SettingPrivileges;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The database and initial settings of a session that has been authorized to connect.
///
/// @param catalog the catalog against which it was authorized
/// @param stored the settings stored for its role and its database
/// @param storedSources where each of those is stored, as `pg_settings.source` names it
public record SessionStartup(
    CatalogSnapshot catalog,
    DatabaseDescriptor database,
    Map<String, String> stored,
    Map<String, String> storedSources,
    boolean superuser) {
  /// Authorizes a user to connect to a database.
  ///
  /// @param name the database name; empty for the default database
  /// @param authenticated whether the user's identity was verified
  /// @throws SqlError 3D000 if the database does not exist, 55000 if it accepts no connections,
  ///   42501 if the user lacks `CONNECT`
  public static SessionStartup of(
      CatalogSnapshot catalog, String name, String user, boolean authenticated) {
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, user, authenticated);
    RoleDescriptor role = privilegeChecker.role();
    DatabaseDescriptor database = catalog.database(name);
    // Given neither a user nor a database, as in `psql -h localhost`, clients send the login name
    // for both.
    boolean unspecified = name.isEmpty() || (name.equals(user) && role == null && !authenticated);
    if (database == null && unspecified) {
      database = catalog.whole().database();
    }
    if (database == null) {
      throw DatabaseDescriptor.missing(name)
          .withHint(
              "Connect to \"%s\" and use CREATE DATABASE to create other databases."
                  .formatted(catalog.whole().database().name()));
    }
    if (!database.allowsConnections()) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "database \"%s\" is not currently accepting connections".formatted(database.name()));
    }
    if (!privilegeChecker.hasPrivilege(Privilege.CONNECT, database.id())) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied for database \"%s\"".formatted(database.name()))
          .withDetail("User does not have CONNECT privilege.");
    }
    return of(catalog, database, role, privilegeChecker.isSuperuser());
  }

  /// Requires that a client's user is a role. Without authentication any name will do for as long
  /// as the first role is the only one that can log in, because it cannot have meant another.
  ///
  /// @throws SqlError 28000 otherwise
  public void requireKnownUser(String user, boolean authenticated) {
    if (catalog.role(user) == null
        && (authenticated || catalog.roles().stream().anyMatch(SessionStartup::isSecondLogin))) {
      throw new SqlError(
              SqlState.INVALID_AUTHORIZATION, "role \"%s\" does not exist".formatted(user))
          .withHint(
              "Log in as an existing role, such as \"%s\".".formatted(RoleDescriptor.FIRST.name()));
    }
  }

  private static boolean isSecondLogin(RoleDescriptor role) {
    return role.is(RoleDescriptor.Attribute.LOGIN) && role.id() != RoleDescriptor.FIRST.id();
  }

  /// Returns the settings with which a role's sessions in a database begin, whether or not it may
  /// connect.
  public static Map<String, String> settingsOf(
      CatalogSnapshot catalog, DatabaseDescriptor database, RoleDescriptor role) {
    return of(catalog, database, role, false).stored();
  }

  private static SessionStartup of(
      CatalogSnapshot catalog,
      DatabaseDescriptor database,
      @Nullable RoleDescriptor role,
      boolean superuser) {
    // Later entries take precedence, as in PostgreSQL.
    Map<String, String> stored = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    Map<String, String> sources = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    BiConsumer<String, Map<String, String>> add =
        (source, own) -> {
          Map<String, String> settings = AuditSettings.fromStored(own);
          stored.putAll(settings);
          settings.keySet().forEach(setting -> sources.put(setting, source));
        };
    add.accept("global", catalog.publicRole().settings());
    add.accept("database", database.settingsOf(catalog.publicRole()));
    if (role != null) {
      add.accept("user", role.settings());
      add.accept("database user", database.settingsOf(role));
    }
    return new SessionStartup(catalog, database, stored, sources, superuser);
  }

  /// Returns the session's initial settings.
  ///
  /// @param requested the settings in the client's connection request
  public Map<String, String> settings(Map<String, String> requested) {
    requested.forEach((name, value) -> SettingPrivileges.require(name, value, () -> superuser));
    Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    all.putAll(stored);
    if (!superuser) {
      // As an initial value, a limit would still apply after it has been raised.
      all.keySet().removeIf(name -> Limit.named(name) != null);
    }
    all.putAll(requested);
    return all;
  }

  /// Returns the sources of the stored settings that the connection request does not override.
  public Map<String, String> sources(Map<String, String> requested) {
    Map<String, String> sources = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    sources.putAll(storedSources);
    requested.keySet().forEach(sources::remove);
    return sources;
  }
}
