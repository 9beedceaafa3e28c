package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Transfers the ownership of objects. Stateless.
public final class Owners {
  private Owners() {}

  /// Transfers an object to a role. A table's owned sequences are transferred with it.
  ///
  /// @throws SqlError 42501 if the session's user does not own the object or is not a member of the
  ///   role; 42704 if the role does not exist
  public static void changeOwner(
      CatalogTransaction transaction, SessionContext session, Descriptor object, RoleSpec to) {
    CatalogSnapshot catalog = transaction.snapshot();
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, session);
    privilegeChecker.requireOwner(object.id());
    RoleDescriptor owner = requireMembership(catalog, session, to);
    if (object instanceof Relation relation && !privilegeChecker.isSuperuser()) {
      PrivilegeChecker.of(catalog, owner.name()).require(Privilege.CREATE, relation.schema());
    }
    Set<Integer> given = new TreeSet<>(Set.of(object.id()));
    catalog.sequencesOf(object.id()).forEach(sequence -> given.add(sequence.id()));
    if (object instanceof RangeDescriptor range) {
      given.add(range.multirangeId());
    } else if (object instanceof MultirangeDescriptor multirange) {
      given.add(multirange.rangeId());
    }
    transfer(transaction.edit(), given, owner);
  }

  /// Returns the objects that follow the owner of a catalog's database: the database, and schema
  /// `public` if it has the same owner, like the objects of `pg_database_owner` in PostgreSQL.
  public static Set<Integer> withDatabase(CatalogSnapshot inside) {
    int database = inside.database().id();
    SchemaDescriptor first = inside.schema(SchemaDescriptor.PUBLIC_NAME);
    return first != null && inside.owner(first.id()).id() == inside.owner(database).id()
        ? Set.of(database, first.id())
        : Set.of(database);
  }

  /// Transfers objects to a role, without privilege checks.
  public static void transfer(CatalogEdit edit, Set<Integer> given, RoleDescriptor owner) {
    Set<Integer> stored = new TreeSet<>();
    for (int object : given) {
      SchemaDescriptor temporary = edit.snapshot().temporarySchemaOf(object);
      if (temporary != null) {
        transferTemporary(edit, temporary, object, owner);
      } else if (object != SchemaDescriptor.TEMPORARY.id()) {
        stored.add(object);
      }
    }
    if (!stored.isEmpty()) {
      transferStored(edit, stored, owner);
    }
  }

  private static void transferTemporary(
      CatalogEdit edit, SchemaDescriptor schema, int object, RoleDescriptor owner) {
    CatalogSnapshot before = edit.snapshot();
    edit.put(
        schema.withGrants(
            object, List.of(new Grant(owner.id(), object, true, Set.of(), Set.of(), Set.of()))));
    if (before.owner(object).owns().contains(object)) {
      Acl.of(before, object).transferred(edit.snapshot()).changes().forEach(edit::put);
    }
  }

  private static void transferStored(CatalogEdit edit, Set<Integer> given, RoleDescriptor owner) {
    CatalogSnapshot before = edit.snapshot();
    // Privileges granted to the former owner are treated as part of ownership, and end with it.
    for (int object : given) {
      RoleDescriptor former = edit.snapshot().owner(object);
      if (former.privileges().containsKey(object)) {
        edit.put(former.with(object, Set.of()));
      }
      transferRevokedPrivileges(edit, object, owner.id());
    }
    for (int object : given) {
      for (RoleDescriptor role : edit.snapshot().grantees(object)) {
        if (role.owns().contains(object)) {
          edit.put(role.disowning(given));
        }
      }
    }
    // The bootstrap superuser implicitly owns every object that no other role lists.
    if (owner.id() != RoleDescriptor.FIRST.id()
        && edit.snapshot().find(owner.id()) instanceof RoleDescriptor now) {
      edit.put(now.owning(given));
    }
    for (int object : Lists.filter(given, each -> Acl.hasEntries(before, each))) {
      Acl.of(before, object).transferred(edit.snapshot()).changes().forEach(edit::put);
    }
  }

  /// Privileges revoked from the former owner are also revoked from the new one, unless the new
  /// owner was granted them.
  private static void transferRevokedPrivileges(CatalogEdit edit, int object, int to) {
    RoleDescriptor former = edit.snapshot().owner(object);
    Set<Privilege> forgone = new HashSet<>(former.forgoneOn(object));
    if (!forgone.isEmpty()
        && former.id() != to
        && edit.snapshot().find(to) instanceof RoleDescriptor newOwner) {
      forgone.removeIf(privilege -> newOwner.has(privilege, object));
      edit.put(former.forgoing(object, Set.of()));
      edit.put(newOwner.forgoing(object, forgone));
    }
  }

  /// Returns the specified role, of which the session's user must be a member. Without
  /// authentication, a user that has no role acts as the bootstrap superuser.
  ///
  /// @throws SqlError 42501 if the user is not a member; 42704 if the role does not exist
  public static RoleDescriptor requireMembership(
      CatalogSnapshot catalog, SessionContext session, RoleSpec spec) {
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, session);
    boolean self =
        spec.kind() == RoleSpec.Kind.NAMED
            ? session.user().equals(spec.name())
            : spec.kind() != RoleSpec.Kind.PUBLIC;
    if (self && privilegeChecker.role() == null && privilegeChecker.isSuperuser()) {
      return RoleDescriptor.FIRST;
    }
    RoleDescriptor role = RoleChanges.role(catalog, session, spec);
    if (role.id() == RoleDescriptor.PUBLIC.id()) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"public\" does not exist", spec.at());
    }
    if (!privilegeChecker.isMemberOf(role)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be member of role \"%s\"".formatted(role.name()),
          spec.at());
    }
    return role;
  }

  /// Executes `REASSIGN OWNED` for databases and for the objects in the current database. Granted
  /// privileges stay with their grantees.
  static String reassign(
      CatalogTransaction transaction,
      SessionContext session,
      RoleStatement.ReassignOwned reassign) {
    RoleDescriptor newOwner = requireMembership(transaction.snapshot(), session, reassign.to());
    for (RoleSpec spec : reassign.from()) {
      RoleDescriptor role =
          requireNonBuiltInRole(transaction, session, spec, "reassign ownership of");
      Set<Integer> here = new HashSet<>(role.owns());
      here.removeIf(id -> transaction.snapshot().find(id) == null);
      here.addAll(temporaryOf(role, transaction.snapshot()));
      transfer(transaction.edit(), here, newOwner);
    }
    return "REASSIGN OWNED";
  }

  /// Revokes all privileges of the given roles, except those in other databases, for `DROP OWNED`.
  ///
  /// @return the objects that the roles own
  public static List<Descriptor> revokeAll(
      CatalogTransaction transaction, SessionContext session, List<RoleSpec> roles) {
    Set<Integer> owned = new TreeSet<>();
    for (RoleSpec spec : roles) {
      RoleDescriptor role = requireNonBuiltInRole(transaction, session, spec, "drop");
      PrivilegeChecker privilegeChecker = PrivilegeChecker.of(transaction.snapshot(), session);
      // As with REVOKE, members may not revoke privileges that other roles granted to their group.
      for (int object : role.privileges().keySet()) {
        if (transaction.snapshot().find(object) != null) {
          privilegeChecker.requireOwner(object);
        }
      }
      if (!privilegeChecker.isSuperuser()
          && !(role.keys().isEmpty() && role.defaults().isEmpty())) {
        throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to drop objects");
      }
      owned.addAll(role.owns());
      owned.addAll(temporaryOf(role, transaction.snapshot()));
      transaction.edit().put(role.unprivilegedIn(transaction.snapshot()));
      DefaultPrivileges.removeOwnedBy(role, transaction.edit());
      for (int object : withAclItems(role, transaction.snapshot())) {
        if (transaction.snapshot().find(object) != null) {
          revokeItems(transaction, privilegeChecker, role, object, owned.contains(object));
        }
      }
    }
    return owned.stream()
        .flatMap(id -> Stream.ofNullable(transaction.snapshot().find(id)))
        .toList();
  }

  /// A database is visible from all others, but its built-in objects are not, and its owner does
  /// not own them.
  private static void revokeItems(
      CatalogTransaction transaction,
      PrivilegeChecker user,
      RoleDescriptor role,
      int object,
      boolean owned) {
    CatalogSnapshot catalog = transaction.snapshot();
    Predicate<Acl.Item> builtIn = each -> Acl.isOfBuiltIn(catalog, object, each.column());
    Acl acl = Acl.of(catalog, object);
    List<Acl.Item> revoked =
        Lists.filter(
            acl.items(),
            each ->
                each.grantee() == role.id()
                    && (builtIn.test(each) ? object == catalog.database().id() : !owned));
    if (revoked.isEmpty()) {
      return;
    }
    if (!user.isSuperuser() && Lists.any(revoked, builtIn)) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to drop objects");
    }
    user.requireOwner(object);
    acl.revoke(revoked::contains, false, true);
    acl.changes().forEach(transaction.edit()::put);
  }

  private static List<Integer> temporaryOf(RoleDescriptor role, CatalogSnapshot catalog) {
    return Lists.filter(
        Lists.map(catalog.temporary(), Descriptor::id),
        object -> catalog.grantee(role, object).owns().contains(object));
  }

  /// Returns the objects on which a role has privileges that only their {@link Acl} can revoke.
  private static List<Integer> withAclItems(RoleDescriptor role, CatalogSnapshot catalog) {
    Stream<Integer> temporary =
        catalog.temporary().stream()
            .map(Descriptor::id)
            .filter(object ->
                !catalog
                    .grantee(role, object)
                    .grantOn(object)
                    .equals(Grant.none(role.id(), object)));
    return Stream.concat(role.entries().keySet().stream(), temporary).toList();
  }

  private static RoleDescriptor requireNonBuiltInRole(
      CatalogTransaction transaction, SessionContext session, RoleSpec spec, String doing) {
    RoleDescriptor role = requireMembership(transaction.snapshot(), session, spec);
    if (role.isBuiltIn()) {
      throw new SqlError(
          SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
          "cannot %s objects owned by role %s because they are required by the database system"
              .formatted(doing, role.name()));
    }
    return role;
  }
}
