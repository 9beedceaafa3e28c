package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoleStatement.AlterRole;
import io.halcyon.sql.ast.RoleStatement.CreateRole;
import io.halcyon.sql.ast.RoleStatement.DropRole;
import io.halcyon.sql.ast.RoleStatement.GrantRole;
import io.halcyon.sql.auth.login.PasswordHashes;
import io.halcyon.sql.auth.login.ScramVerifier;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes role statements against a transaction's catalog. As in PostgreSQL 16, `CREATEROLE`
/// reaches only the roles on which the user has the admin option.
public final class RoleChanges {
  /// The attributes that a role can give or take only if it has them.
  private static final Set<Attribute> DELEGATED =
      Set.of(
          Attribute.SUPERUSER,
          Attribute.CREATE_DATABASE,
          Attribute.BYPASS_ROW_SECURITY,
          Attribute.REPLICATION);

  private static final Set<String> SERVERS = Set.of("node", "router");
  private static final Map<String, Attribute> FLAGS =
      Map.of(
          "superuser",
          Attribute.SUPERUSER,
          "login",
          Attribute.LOGIN,
          "createrole",
          Attribute.CREATE_ROLE,
          "createdb",
          Attribute.CREATE_DATABASE,
          "bypassrls",
          Attribute.BYPASS_ROW_SECURITY,
          "replication",
          Attribute.REPLICATION);

  private final CatalogTransaction transaction;
  private final SessionContext session;

  public RoleChanges(CatalogTransaction transaction, SessionContext session) {
    this.transaction = transaction;
    this.session = session;
  }

  private CatalogSnapshot catalog() {
    return transaction.snapshot();
  }

  private PrivilegeChecker privilegeChecker() {
    return PrivilegeChecker.of(catalog(), session);
  }

  private MembershipChanges memberships() {
    return new MembershipChanges(transaction, session);
  }

  private void put(RoleDescriptor role) {
    transaction.edit().put(role);
  }

  /// @return the command tag
  public String run(RoleStatement statement) {
    return switch (statement) {
      case CreateRole create -> create(create);
      case AlterRole alter -> alter(alter);
      case DropRole drop -> drop(drop);
      case GrantRole grant -> memberships().run(grant);
      case RoleStatement.GrantPrivileges grant ->
          new PrivilegeChanges(transaction, session).run(grant);
      case RoleStatement.GrantKeys grant -> new KeyGrants(transaction, session).run(grant);
      case RoleStatement.GrantDestinations grant ->
          new DestinationGrants(transaction, session).run(grant);
      case RoleStatement.AlterSettings settings ->
          new SettingChanges(transaction, session).run(settings);
      case RoleStatement.AlterDefaultPrivileges defaults ->
          new DefaultPrivileges(transaction, session).run(defaults);
      case RoleStatement.ReassignOwned reassign -> Owners.reassign(transaction, session, reassign);
      case RoleStatement.DropOwned _ ->
          throw new IllegalArgumentException("objects are dropped by the schema");
    };
  }

  /// Resolves a role specification.
  public static RoleDescriptor role(
      CatalogSnapshot catalog, SessionContext session, RoleSpec spec) {
    String name =
        switch (spec.kind()) {
          case NAMED -> spec.name();
          case CURRENT_ROLE, CURRENT_USER -> session.user();
          case SESSION_USER -> SecurityContext.of(session).sessionUser();
          case PUBLIC -> RoleDescriptor.PUBLIC.name();
        };
    RoleDescriptor found = catalog.role(name);
    if (found == null || (found.id() == RoleDescriptor.PUBLIC.id() && !isPublic(spec))) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"%s\" does not exist".formatted(name));
    }
    return found;
  }

  private static boolean isPublic(RoleSpec spec) {
    return spec.kind() == RoleSpec.Kind.PUBLIC;
  }

  private static SqlError denied(String message) {
    return new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, message);
  }

  private String create(CreateRole create) {
    if (!privilegeChecker().mayCreateRoles()) {
      throw denied("permission denied to create role");
    }
    String name = create.name();
    if (name.startsWith("pg_")
        || name.equals(RoleDescriptor.PUBLIC.name())
        || SERVERS.contains(name)) {
      throw new SqlError(
          SqlState.RESERVED_NAME, "role name \"%s\" is reserved".formatted(name), create.at());
    }
    if (catalog().role(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT, "role \"%s\" already exists".formatted(name), create.at());
    }
    Set<Attribute> attributes = create.kind().equals("USER") ? Set.of(Attribute.LOGIN) : Set.of();
    RoleDescriptor made = RoleDescriptor.of(transaction.ids().take(1), name, attributes);
    RoleDescriptor whole = changed(made, create.options());
    create.options().forEach(option -> requireOwnAttribute(option.name()));
    put(whole);
    memberships().administerCreated(whole);
    memberships().apply(whole, create.options());
    return "CREATE ROLE";
  }

  private String alter(AlterRole alter) {
    RoleDescriptor role = role(catalog(), session, alter.role());
    requireUnreserved(role);
    requireAltering(
        privilegeChecker(),
        role,
        alter.options().stream().allMatch(option -> option.name().equals("password")));
    RoleDescriptor changed = changed(role, alter.options());
    for (Option option : alter.options()) {
      requireOwnAttribute(option.name().replaceFirst("^no", ""));
    }
    if (role.id() == RoleDescriptor.FIRST.id() && !changed.is(Attribute.SUPERUSER)) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "the first role must remain a superuser");
    }
    put(changed);
    memberships().apply(changed, alter.options());
    return "ALTER ROLE";
  }

  /// @throws SqlError 42939 for a predefined role
  static void requireUnreserved(RoleDescriptor role) {
    if (PredefinedRole.has(role.id())) {
      throw new SqlError(
              SqlState.RESERVED_NAME, "role name \"%s\" is reserved".formatted(role.name()))
          .withDetail("Cannot alter reserved roles.");
    }
  }

  /// @param personal whether a role may make this change to itself
  /// @throws SqlError 42501 if the user may not alter the role
  static void requireAltering(
      PrivilegeChecker privilegeChecker, RoleDescriptor role, boolean personal) {
    boolean self = privilegeChecker.role() != null && privilegeChecker.role().id() == role.id();
    if (!self && !privilegeChecker.isSuperuser() && privilegeChecker.of(role).mayBeSuperuser()) {
      throw denied("must be superuser to alter superuser roles or change superuser attribute");
    }
    if (self && personal) {
      return;
    }
    if (!privilegeChecker.mayCreateRoles()) {
      throw denied("permission denied");
    }
    requireAdminOption(privilegeChecker, role, "alter");
  }

  private static void requireAdminOption(PrivilegeChecker user, RoleDescriptor role, String verb) {
    if (!user.administers(role)) {
      throw denied("permission denied to %s role".formatted(verb))
          .withDetail(
              "CREATEROLE also needs the admin option on role \"%s\".".formatted(role.name()));
    }
  }

  /// Returns the role with the attribute options applied. Membership options are handled
  /// separately.
  private RoleDescriptor changed(RoleDescriptor role, List<Option> options) {
    EnumSet<Attribute> attributes = EnumSet.noneOf(Attribute.class);
    attributes.addAll(role.attributes());
    String password = role.password();
    Long validUntil = role.validUntil();
    int connections = role.connections();
    int requests = role.requests();
    for (Option option : options) {
      String name = option.name();
      Attribute given = FLAGS.get(name);
      Attribute taken = name.startsWith("no") ? FLAGS.get(name.substring(2)) : null;
      if (given != null) {
        attributes.add(given);
      } else if (taken != null) {
        attributes.remove(taken);
      } else if (name.equals("noinherit")) {
        attributes.add(Attribute.NO_INHERIT);
      } else if (name.equals("inherit")) {
        attributes.remove(Attribute.NO_INHERIT);
      } else if (option.value() instanceof Option.Text(String time) && name.equals("valid until")) {
        validUntil = (Long) TextFormats.read(Types.TIMESTAMPTZ, -1, time, session);
      } else if (name.equals("password")) {
        password = verifier(role, option.value());
      } else if (option.value() instanceof Option.Numeral(String limit)
          && name.equals("connection limit")) {
        connections = limit(limit, "connection");
      } else if (option.value() instanceof Option.Numeral(String limit)
          && name.equals("request limit")) {
        requests = Math.max(0, limit(limit, "request"));
      } else if (!isOfMembers(name)) {
        throw SqlError.unsupported("the role option " + name.toUpperCase(java.util.Locale.ROOT));
      }
    }
    boolean promoted = attributes.contains(Attribute.SUPERUSER) && !role.is(Attribute.SUPERUSER);
    if (promoted && !privilegeChecker().isSuperuser()) {
      throw denied("must be superuser to create superusers");
    }
    return role.with(attributes, password).expiring(validUntil).limited(connections, requests);
  }

  /// Does nothing unless the word names one of the {@link #DELEGATED} attributes.
  private void requireOwnAttribute(String word) {
    Attribute attribute = FLAGS.get(word);
    if (attribute == null || !DELEGATED.contains(attribute)) {
      return;
    }
    PrivilegeChecker user = privilegeChecker();
    RoleDescriptor own = user.role();
    if (!user.isSuperuser() && (own == null || !own.is(attribute))) {
      throw denied(
          "must have the %s attribute to give or take it"
              .formatted(word.toUpperCase(java.util.Locale.ROOT)));
    }
  }

  private static boolean isOfMembers(String name) {
    return Set.of("in role", "role", "admin", "user", "add user", "drop user").contains(name);
  }

  private static int limit(String text, String what) {
    int limit = Integer.parseInt(text);
    if (limit < RoleDescriptor.UNLIMITED) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "invalid %s limit: %s".formatted(what, text));
    }
    return limit;
  }

  /// Returns the verifier for a plaintext password, or for one that psql's `\password` has already
  /// hashed.
  ///
  /// An unsupported hash leaves the role without a password. This is not an error, because
  /// `pg_dumpall` sets all other attributes of the role in the same statement.
  private @Nullable String verifier(RoleDescriptor role, Option.@Nullable Value value) {
    if (!(value instanceof Option.Text(String text)) || text.isEmpty()) {
      return null;
    }
    Optional<ScramVerifier> verifier = ScramVerifier.ofPasswordOrVerifier(text);
    if (verifier.isEmpty()) {
      String message =
          "role \"%s\" now has no password: %s cannot be used as one"
              .formatted(role.name(), PasswordHashes.describeUnsupported(text));
      session
          .services()
          .notices()
          .send(
              new SqlError(SqlState.WARNING, message)
                  .withHint(
                      "Set the password itself with ALTER ROLE %s PASSWORD '...', or with \\password in psql."
                          .formatted(QuotedName.of(role.name()))));
    }
    return verifier.map(ScramVerifier::text).orElse(null);
  }

  private String drop(DropRole drop) {
    if (!privilegeChecker().mayCreateRoles()) {
      throw denied("permission denied to drop role");
    }
    for (RoleSpec spec : drop.roles()) {
      if (drop.ifExists()
          && spec.kind() == RoleSpec.Kind.NAMED
          && catalog().role(spec.name()) == null) {
        String missing = "role \"%s\" does not exist".formatted(spec.name());
        SkipNotices.skip(new SqlError(SqlState.UNDEFINED_OBJECT, missing), session);
        continue;
      }
      drop(role(catalog(), session, spec));
    }
    return "DROP ROLE";
  }

  private void drop(RoleDescriptor role) {
    if (role.name().equals(session.user())) {
      throw new SqlError(SqlState.OBJECT_IN_USE, "current user cannot be dropped");
    }
    if (role.name().equals(SecurityContext.of(session).sessionUser())) {
      throw new SqlError(SqlState.OBJECT_IN_USE, "session user cannot be dropped");
    }
    if (role.is(Attribute.SUPERUSER) && !privilegeChecker().isSuperuser()) {
      throw denied("must be superuser to drop superusers");
    }
    requireAdminOption(privilegeChecker(), role, "drop");
    if (PredefinedRole.has(role.id())) {
      throw new SqlError(
          SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
          "cannot drop role %s because it is required by the database system"
              .formatted(role.name()));
    }
    boolean holds =
        role.owns().stream().anyMatch(object -> catalog().whole().find(object) != null)
            || Lists.any(role.entries().keySet(), object -> catalog().whole().find(object) != null)
            || role.privileges().keySet().stream()
                .anyMatch(object -> catalog().whole().find(object) != null);
    List<String> policies = new ArrayList<>();
    for (TableDescriptor table : catalog().whole().lookups().tablesWithPoliciesFor(role.id())) {
      for (Policy policy : table.security().policies()) {
        if (policy.roles().contains(role.id())) {
          policies.add("target of " + policy.described(table));
        }
      }
    }
    if (holds
        || !policies.isEmpty()
        || role.isBuiltIn()
        || DefaultPrivileges.referencesRole(role, catalog())) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "role \"%s\" cannot be dropped because some objects depend on it"
                  .formatted(role.name()))
          .withDetail(policies.isEmpty() ? null : String.join("\n", policies));
    }
    for (RoleDescriptor member : catalog().lookups().rolesIn(role.id())) {
      put(member.withMembership(role.id(), null));
    }
    transaction.edit().remove(role.id());
  }
}
