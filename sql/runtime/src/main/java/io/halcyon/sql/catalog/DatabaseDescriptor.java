package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A database: a set of schemas that only its own sessions see (docs/adr/0071).
///
/// @param ofEverybody the privileges of `PUBLIC` on it. They are not stored with the role, because
///   the first database grants them without anything being stored
/// @param settings the initial session settings, by role id; those for all roles are under the id
///   of {@link RoleDescriptor#PUBLIC}
/// @param impliesPublic whether it has the schema {@link SchemaDescriptor#PUBLIC} although that is
///   not stored
/// @param collation the default collation; null for code point order
/// @param tablespace the id of the default tablespace; 0 for `pg_default`
/// @param chosenGroup the colocation group that was chosen for it; see {@link #colocationGroup}
/// @param template whether every role that may create databases may copy it
public record DatabaseDescriptor(
    int id,
    String name,
    boolean allowsConnections,
    Set<Privilege> ofEverybody,
    Map<Integer, Map<String, String>> settings,
    boolean impliesPublic,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Collation collation,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tablespace,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer chosenGroup,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean template)
    implements Descriptor {
  /// PostgreSQL's OID of `postgres`.
  public static final int FIRST_ID = 5;

  /// An alias of the first database, to which tools connect in order to create their own.
  public static final String MAINTENANCE_NAME = "postgres";

  /// The privileges of `PUBLIC` on a new database.
  public static final Set<Privilege> OPEN = Set.of(Privilege.CONNECT, Privilege.TEMPORARY);

  /// The built-in database, which always exists.
  public static final DatabaseDescriptor FIRST =
      new DatabaseDescriptor(
          FIRST_ID, "halcyon", true, OPEN, Map.of(), true, null, null, 0, null, false);

  public DatabaseDescriptor {
    ofEverybody = Set.copyOf(ofEverybody);
    settings = Map.copyOf(settings);
  }

  /// Returns a new database with default settings.
  public static DatabaseDescriptor of(int id, String name) {
    return new DatabaseDescriptor(
        id, name, true, OPEN, Map.of(), false, null, null, 0, null, false);
  }

  /// Returns the error for an unknown database name.
  public static SqlError missing(String name) {
    return new SqlError(
        SqlState.INVALID_CATALOG_NAME, "database \"%s\" does not exist".formatted(name));
  }

  public DatabaseDescriptor named(String other) {
    return new DatabaseDescriptor(
        id,
        other,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor allowingConnections(boolean allows) {
    return new DatabaseDescriptor(
        id,
        name,
        allows,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor markedAsTemplate(boolean marked) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        marked);
  }

  public DatabaseDescriptor withId(int other) {
    return new DatabaseDescriptor(
        other,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor withPublicPrivileges(Set<Privilege> allowed) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        allowed,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  /// Returns the settings that are specific to a role.
  public Map<String, String> settingsOf(RoleDescriptor role) {
    return settings.getOrDefault(role.id(), Map.of());
  }

  public DatabaseDescriptor withSettings(RoleDescriptor role, Map<String, String> values) {
    Map<Integer, Map<String, String>> all = new HashMap<>(settings);
    all.put(role.id(), Map.copyOf(values));
    all.values().removeIf(Map::isEmpty);
    return withSettings(all);
  }

  /// @param all the settings by role id
  public DatabaseDescriptor withSettings(Map<Integer, Map<String, String>> all) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        all,
        impliesPublic,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor withoutImpliedPublic() {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        false,
        comment,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor commented(@Nullable String text) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        text,
        collation,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor collated(@Nullable Collation by) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        by,
        tablespace,
        chosenGroup,
        template);
  }

  public DatabaseDescriptor inTablespace(int other) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        other,
        chosenGroup,
        template);
  }

  /// Returns the colocation group of its new tables and sequences. A database from before cluster
  /// version 20 has the one that its id gives.
  public int colocationGroup() {
    return chosenGroup == null ? id % ColocationGroups.COUNT : chosenGroup;
  }

  /// @param group null for the group that its id gives
  public DatabaseDescriptor inColocationGroup(@Nullable Integer group) {
    return new DatabaseDescriptor(
        id,
        name,
        allowsConnections,
        ofEverybody,
        settings,
        impliesPublic,
        comment,
        collation,
        tablespace,
        group,
        template);
  }
}
