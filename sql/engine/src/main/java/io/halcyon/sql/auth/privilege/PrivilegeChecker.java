package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.NameTrust;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks a user's privileges against one version of the catalog. If that is a {@linkplain
/// CatalogSnapshot#asPastOf past one}, the user must still have them. Immutable.
public final class PrivilegeChecker {
  private final CatalogSnapshot catalog;
  private final @Nullable RoleDescriptor role;
  private final boolean superuser;
  private final List<RoleDescriptor> effectiveRoles;
  private final @Nullable PresentAccess present;

  /// @param later returns the same user's checker for the present catalog
  private PrivilegeChecker(
      CatalogSnapshot catalog,
      @Nullable RoleDescriptor role,
      boolean superuser,
      Function<CatalogSnapshot, PrivilegeChecker> later) {
    this.catalog = catalog;
    this.role = role;
    this.superuser = superuser;
    this.effectiveRoles = superuser ? List.of() : closure(catalog, role, true);
    CatalogSnapshot now = catalog.present();
    this.present = now == null ? null : new PresentAccess(catalog, now, later.apply(now));
  }

  /// Returns the checker for a session's current user. A name that logged in without a role and
  /// without authentication is a superuser.
  ///
  /// @throws SqlError if the session has set a role that it may not assume
  public static PrivilegeChecker of(CatalogSnapshot catalog, SessionContext session) {
    SecurityContext.Reason reason = SecurityContext.of(session).reason();
    if (reason == SecurityContext.Reason.ROLE) {
      SetRole.require(catalog, session, session.user());
    }
    return reason == SecurityContext.Reason.LOGIN
            || SessionRoles.boundId(session, session.user()) != 0
        ? ofName(catalog, session, session.user())
        : of(catalog, session.user());
  }

  /// Returns the checker for a name under which a session acts; see {@link SessionRoles}.
  public static PrivilegeChecker ofName(
      CatalogSnapshot catalog, SessionContext session, String name) {
    int bound = SessionRoles.boundId(session, name);
    return bound == 0
        ? of(catalog, name, !SessionRoles.isTrustedName(session))
        : ofRole(catalog, bound);
  }

  /// Returns the checker for the role with an id, or for `PUBLIC` if there is none.
  public static PrivilegeChecker ofRole(CatalogSnapshot catalog, int id) {
    RoleDescriptor role = catalog.find(id) instanceof RoleDescriptor found ? found : null;
    return new PrivilegeChecker(
        catalog, role, role != null && role.is(Attribute.SUPERUSER), now -> ofRole(now, id));
  }

  public static PrivilegeChecker of(CatalogSnapshot catalog, String user, boolean authenticated) {
    RoleDescriptor role = catalog.role(user);
    boolean trusted = role == null && !authenticated;
    return new PrivilegeChecker(
        catalog,
        role,
        trusted || (role != null && role.is(Attribute.SUPERUSER)),
        now -> of(now, user, authenticated));
  }

  /// Returns the checker for a named role, or for `PUBLIC` if no role has that name.
  public static PrivilegeChecker of(CatalogSnapshot catalog, String name) {
    return of(catalog, name, true);
  }

  /// Returns the checker for an object's {@linkplain CatalogSnapshot#owner owner}.
  public static PrivilegeChecker ofOwner(CatalogSnapshot catalog, int object) {
    RoleDescriptor owner = catalog.owner(object);
    boolean first = owner.id() == RoleDescriptor.FIRST.id();
    return new PrivilegeChecker(
        catalog,
        owner,
        first || owner.is(Attribute.SUPERUSER),
        now -> now.find(object) == null && !first ? of(now, owner.name()) : ofOwner(now, object));
  }

  /// Returns a role, all roles that it is transitively a member of, and `PUBLIC`.
  ///
  /// @param inherited whether to include only roles whose privileges it has without `SET ROLE`
  private static List<RoleDescriptor> closure(
      CatalogSnapshot catalog, @Nullable RoleDescriptor role, boolean inherited) {
    List<RoleDescriptor> found = new ArrayList<>();
    Deque<RoleDescriptor> next = new ArrayDeque<>();
    next.add(catalog.publicRole());
    if (role != null) {
      next.add(role);
    }
    while (!next.isEmpty()) {
      RoleDescriptor each = next.remove();
      if (!Lists.any(found, known -> known.id() == each.id())) {
        found.add(each);
        if (inherited && each.is(Attribute.NO_INHERIT)) {
          continue;
        }
        for (int group : each.memberOf()) {
          if (catalog.find(group) instanceof RoleDescriptor other) {
            next.add(other);
          }
        }
      }
    }
    return found;
  }

  /// Returns a role and those whose privileges it inherits, including `PUBLIC`.
  public static List<RoleDescriptor> inheritedBy(CatalogSnapshot catalog, RoleDescriptor role) {
    return closure(catalog, role, true);
  }

  public boolean isSuperuser() {
    return superuser && (present == null || present.user().isSuperuser());
  }

  /// Returns whether the user is a superuser, or can act as one by `SET ROLE`.
  public boolean mayBeSuperuser() {
    return superuser
        || Lists.any(closure(catalog, role, false), each -> each.is(Attribute.SUPERUSER));
  }

  /// Returns the checker for another role.
  public PrivilegeChecker of(RoleDescriptor other) {
    return of(catalog, other.name());
  }

  /// Returns the user's role, or null if the user has none.
  public @Nullable RoleDescriptor role() {
    return role;
  }

  /// Returns whether the user is the given role or inherits its privileges.
  public boolean hasPrivilegesOf(RoleDescriptor other) {
    return hasPrivilegesOf(other.id());
  }

  /// Returns whether the user is a superuser or inherits the privileges of a predefined role.
  public boolean hasPrivilegesOf(PredefinedRole predefined) {
    return hasPrivilegesOf(predefined.id);
  }

  private boolean hasPrivilegesOf(int roleId) {
    return (superuser || Lists.any(effectiveRoles, each -> each.id() == roleId))
        && (present == null || present.user().hasPrivilegesOf(roleId));
  }

  /// Returns whether the user, or a role that it may act as, has the admin option on a group.
  public boolean administers(RoleDescriptor group) {
    return superuser
        || (group.id() != PredefinedRole.START_BACKUP.id
            && Lists.any(closure(catalog, role, false), each -> each.administers(group.id())));
  }

  /// Returns whether a role's code may run with the user's privileges without being named. A
  /// superuser has the privileges of every role, but trusts only superusers.
  public boolean trusts(RoleDescriptor author) {
    return author.is(Attribute.SUPERUSER) || (!superuser && hasPrivilegesOf(author));
  }

  /// Returns what a session's statement trusts. Plain roles trust their search path. A function's
  /// body does not, because its caller chooses that path.
  public static NameTrust nameTrust(CatalogSnapshot catalog, SessionContext session) {
    FunctionDescriptor running = session.services().routineScope().runningFunction();
    return running != null
        ? new NameTrust(object -> catalog.customObjects().isTrustedIn(running, object), true)
        : new NameTrust(
            object -> {
              PrivilegeChecker user = of(catalog, session);
              return !user.superuser || user.trusts(catalog.owner(object.id()));
            },
            false);
  }

  /// Returns whether the user may act as a role.
  public boolean isMemberOf(RoleDescriptor other) {
    return (superuser || Lists.any(closure(catalog, role, false), each -> each.id() == other.id()))
        && (present == null || present.user().isMemberOf(other));
  }

  /// Returns whether the table's row-level security policies apply to the user.
  public boolean isSubjectToPoliciesOf(TableDescriptor table) {
    return table.security().enabled()
        && !superuser
        && !(role != null && role.is(Attribute.BYPASS_ROW_SECURITY))
        && (table.security().forced() || !isOwner(table.id()));
  }

  /// @throws SqlError 42501 if the catalog is a past one, and the table's policies have since
  ///   become stricter for the user
  public void requireCurrentPolicies(TableDescriptor table) {
    if (present != null && present.hidesMore(table, this)) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied for table %s as of an earlier time".formatted(table.name()))
          .withDetail("Its row-level security has changed since then.");
    }
  }

  /// Checks an object that the user reaches with another role's privileges. They must not show the
  /// user more of the past than a grant on the object would.
  ///
  /// @throws SqlError 42501 if the catalog is a past one, and that version is for its owner only
  public void requireEarlierVersion(Privilege privilege, int object) {
    if (present != null && !present.allows(privilege, object, _ -> true)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for %s as of an earlier time".formatted(describe(object)));
    }
  }

  /// Returns false if `row_security` is off, so that a statement must fail instead of being
  /// filtered by policies.
  public static boolean isRowSecurityOn(SessionContext session) {
    return !"off".equals(session.services().settings().find("row_security"));
  }

  /// Returns whether a policy for the given roles applies to the user.
  public boolean hasAnyRole(List<Integer> roles) {
    return hasAnyRole(roles::contains);
  }

  boolean hasAnyRole(IntPredicate wanted) {
    return Lists.any(effectiveRoles, each -> wanted.test(each.id()));
  }

  public boolean mayCreateRoles() {
    return superuser || (role != null && role.is(Attribute.CREATE_ROLE));
  }

  public boolean mayCreateDatabases() {
    return superuser || (role != null && role.is(Attribute.CREATE_DATABASE));
  }

  /// Returns whether the user may write feeds to a destination.
  public boolean mayUseDestination(String name) {
    return superuser || Lists.any(effectiveRoles, each -> each.destinations().contains(name));
  }

  /// Returns the user's privileges on keys of the key-value interface.
  public KeyPrivileges keyPrivileges() {
    return superuser ? KeyPrivileges.ALL : KeyPrivileges.of(effectiveRoles);
  }

  public boolean owns(int object) {
    return isOwner(object) && (present == null || present.owns(object));
  }

  private boolean isOwner(int object) {
    return superuser
        || Lists.any(effectiveRoles, each -> catalog.grantee(each, object).owns().contains(object));
  }

  public boolean hasPrivilege(Privilege privilege, int object) {
    return isGranted(privilege, object)
        && (present == null
            || present.allows(privilege, object, now -> now.hasPrivilege(privilege, object)));
  }

  private boolean isGranted(Privilege privilege, int object) {
    return superuser
        || object == SchemaDescriptor.TEMPORARY.id()
        || Lists.any(effectiveRoles, each -> catalog.grantee(each, object).has(privilege, object))
        || isImplied(privilege, catalog.find(object));
  }

  /// Returns whether the user has a privilege that no role lists.
  private boolean isImplied(Privilege privilege, @Nullable Descriptor object) {
    return switch (object) {
      case null -> false;
      case DatabaseDescriptor database -> database.ofEverybody().contains(privilege);
      case FunctionDescriptor function -> privilege == Privilege.EXECUTE && !function.restricted();
      case Descriptor type
          when privilege == Privilege.USAGE && DefaultPrivilege.Kind.definesType(type) ->
          !catalog.publicRole().forgoneOn(type.id()).contains(privilege);
      default ->
          Lists.any(effectiveRoles, each -> PredefinedRole.implies(each.id(), privilege, object));
    };
  }

  /// Returns whether the user may call a built-in function, or use a built-in type.
  public boolean hasPrivilege(BuiltInObject object) {
    return (superuser
            || object.open()
            || hasEntry(
                catalog.database().id(), each -> each.covers(object.privilege(), object.oid())))
        && (present == null || present.user().hasPrivilege(object));
  }

  /// Returns whether the user may define objects with a type. No role lacks that on a built-in one.
  public boolean mayUseType(int oid) {
    Descriptor definer = catalog.definerOf(oid);
    return definer == null || hasPrivilege(Privilege.USAGE, definer.id());
  }

  /// @throws SqlError 42501 if the user lacks the privilege
  public void require(Privilege privilege, int object) {
    if (!hasPrivilege(privilege, object)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + describe(object));
    }
  }

  /// @param column the column's `attnum`
  public boolean hasColumnPrivilege(Privilege privilege, int relation, int column) {
    return (isGranted(privilege, relation)
            || hasEntry(relation, each -> each.covers(privilege, column)))
        && (present == null
            || present.allows(
                privilege, relation, now -> now.hasColumnPrivilege(privilege, relation, column)));
  }

  public boolean hasAnyColumnPrivilege(Privilege privilege, int relation) {
    return (isGranted(privilege, relation)
            || hasEntry(relation, each -> each.privilege() == privilege))
        && (present == null
            || present.allows(
                privilege, relation, now -> now.hasAnyColumnPrivilege(privilege, relation)));
  }

  /// Returns whether the user has the grant option on a column, or on a {@linkplain AclEntry#WHOLE
  /// whole} object.
  public boolean mayGrant(Privilege privilege, int object, int column) {
    return owns(object, column)
        || hasEntry(object, each -> each.grantable() && each.covers(privilege, column));
  }

  /// A database's owner does not own its built-in objects.
  private boolean owns(int object, int column) {
    return Acl.isOfBuiltIn(catalog, object, column) ? superuser : owns(object);
  }

  private boolean hasEntry(int object, Predicate<AclEntry> wanted) {
    return Lists.any(
        effectiveRoles, each -> Lists.any(catalog.grantee(each, object).entriesOn(object), wanted));
  }

  /// Returns the id of the role as which the user grants or revokes: the owner, or else the first
  /// of the user's roles that holds the most of the needed grant options.
  public int grantor(Set<Privilege> privileges, int object, int column) {
    if (owns(object, column)) {
      return (Acl.isOfBuiltIn(catalog, object, column)
              ? RoleDescriptor.FIRST
              : catalog.owner(object))
          .id();
    }
    int best = Objects.requireNonNullElse(role, catalog.publicRole()).id();
    for (RoleDescriptor each : effectiveRoles) {
      if (grantOptions(each.id(), privileges, object, column).size()
          > grantOptions(best, privileges, object, column).size()) {
        best = each.id();
      }
    }
    return best;
  }

  /// Returns the subset of `privileges` that the user may grant as the role `grantor`.
  public List<Privilege> grantOptions(
      int grantor, Set<Privilege> privileges, int object, int column) {
    Set<AclEntry> held =
        catalog.find(grantor) instanceof RoleDescriptor found
            ? catalog.grantee(found, object).entriesOn(object)
            : Set.of();
    return Lists.filter(
        privileges,
        privilege ->
            owns(object, column)
                || Lists.any(held, each -> each.grantable() && each.covers(privilege, column)));
  }

  /// Requires a privilege on the given columns, by `attnum`, or on at least one column if none is
  /// given.
  ///
  /// @throws SqlError 42501 if the user lacks it
  public void requireColumns(Privilege privilege, int relation, Collection<Integer> columns) {
    if (!hasAnyColumnPrivilege(privilege, relation)
        || Lists.any(columns, column -> !hasColumnPrivilege(privilege, relation, column))) {
      require(privilege, relation);
    }
  }

  /// @throws SqlError 42501 if the user lacks `USAGE` on the relation's schema
  public void requireSchemaOf(int relation) {
    if (!isSuperuser() && catalog.find(relation) instanceof Relation found) {
      require(Privilege.USAGE, found.schema());
    }
  }

  /// Like {@link #requireColumns}, but also requires `USAGE` on the relation's schema.
  public void requireOn(Privilege privilege, int relation, Collection<Integer> columns) {
    requireSchemaOf(relation);
    requireColumns(privilege, relation, columns);
  }

  /// Like {@link #require}, but also requires `USAGE` on the relation's schema.
  public void requireOn(Privilege privilege, int relation) {
    requireSchemaOf(relation);
    require(privilege, relation);
  }

  /// @throws SqlError 42501 if the user does not own an object
  public void requireOwner(int object) {
    if (!owns(object)) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of " + describe(object));
    }
  }

  /// Returns the privileges that exist for an object, without that on a relation's row type.
  public Set<Privilege> privilegesOn(int object) {
    Descriptor found = catalog.find(object);
    DefaultPrivilege.Kind kind = found == null ? null : DefaultPrivilege.Kind.of(found);
    return kind == null ? Set.of() : kind.privileges();
  }

  public String describe(int object) {
    Descriptor found = catalog.find(object);
    return switch (found) {
      case null -> "an object that is gone";
      case Relation relation -> relation.described();
      case DatabaseDescriptor database -> "database " + database.name();
      case TablespaceDescriptor tablespace -> "tablespace " + tablespace.name();
      case SchemaDescriptor schema -> "schema " + schema.name();
      case SubscriptionDescriptor subscription -> "subscription " + subscription.name();
      case PublicationDescriptor publication -> "publication " + publication.name();
      case UserDefinedType type -> "type " + type.name();
      case CollationDescriptor collation -> "collation " + collation.name();
      case OperatorDescriptor operator -> "operator " + operator.name();
      case CustomObject custom -> custom.described(catalog);
      case FunctionDescriptor function -> function.kind() + " " + function.name();
      case RoleDescriptor other -> "role " + other.name();
    };
  }

  /// Returns a session's search path without the schemas on which its user lacks `USAGE`.
  public static List<String> searchPath(CatalogSnapshot catalog, SessionContext session) {
    PrivilegeChecker user = ofName(catalog, session, session.user());
    return Lists.filter(
        session.searchPath(),
        name -> {
          SchemaDescriptor schema = catalog.schema(name);
          return schema == null || user.hasPrivilege(Privilege.USAGE, schema.id());
        });
  }
}
