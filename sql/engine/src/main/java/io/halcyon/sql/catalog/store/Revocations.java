package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.reference.ReferenceRecorder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The privileges that roles lose between two versions of the catalog, and the transactions that
/// this concerns (docs/internals/catalog-and-ddl.md#revocations). Immutable.
final class Revocations {
  private final CatalogSnapshot before;
  private final CatalogSnapshot after;
  private final Set<Access> lost = new LinkedHashSet<>();
  // Those that include `USAGE`, the only privilege on a schema that DML needs.
  private final Set<Access> usageLost = new HashSet<>();
  // The roles that have lost a privilege on all relations.
  private final Set<Integer> allDataLost = new HashSet<>();

  /// @param ids the objects to compare; those that are not roles are ignored
  Revocations(CatalogSnapshot from, CatalogSnapshot to, Collection<Integer> ids) {
    this.before = from.whole();
    this.after = to.whole();
    for (int id : ids) {
      if (before.find(id) instanceof RoleDescriptor old) {
        add(old, new DescriptorDiff(old, after.find(id)).newRole(), after.find(id) == null);
      }
      if (after.find(id) instanceof RoleDescriptor now) {
        addViewsOfFirstRole(new DescriptorDiff(before.find(id), now).oldRole(), now);
      }
    }
  }

  /// The first role's ownership is not recorded, so only the new owner shows that it has ended.
  private void addViewsOfFirstRole(RoleDescriptor old, RoleDescriptor now) {
    for (int object : old.objectsDifferingIn(now)) {
      if (now.owns().contains(object)
          && before.find(object) instanceof ViewDescriptor
          && before.owner(object).id() == RoleDescriptor.FIRST.id()) {
        add(RoleDescriptor.FIRST, object, false);
      }
    }
  }

  private void add(RoleDescriptor old, RoleDescriptor now, boolean dropped) {
    boolean inheritance = now.is(Attribute.NO_INHERIT) != old.is(Attribute.NO_INHERIT);
    if (dropped || inheritance || !now.attributes().containsAll(old.attributes())) {
      lost.add(new Access(old.id(), Access.ATTRIBUTES));
    }
    for (int object : old.objectsDifferingIn(now)) {
      if (!now.grantOn(object).includes(old.grantOn(object))) {
        add(old, object, old.has(Privilege.USAGE, object) && !now.has(Privilege.USAGE, object));
      }
    }
    Lists.filter(old.groups(), group -> old.administers(group) && !now.administers(group))
        .forEach(group -> lost.add(new Access(old.id(), group)));
    if (dropped || inheritance || !now.memberOf().containsAll(old.memberOf())) {
      List<Integer> kept = inheritance ? List.of(old.id()) : Memberships.closure(old.id(), after);
      for (int id : Memberships.closure(old.id(), before)) {
        if (!kept.contains(id) && before.find(id) instanceof RoleDescriptor group) {
          addGroup(old, group);
        }
      }
    }
  }

  /// A former member loses the group's privileges, admin options and policies.
  private void addGroup(RoleDescriptor member, RoleDescriptor group) {
    lost.add(new Access(member.id(), group.id()));
    group
        .withoutObjects()
        .objectsDifferingIn(group)
        .forEach(object -> add(member, object, group.has(Privilege.USAGE, object)));
    before.dependents(group.id()).forEach(table -> add(member, table.id(), false));
    Lists.filter(group.groups(), group::administers)
        .forEach(other -> lost.add(new Access(member.id(), other)));
    if (group.id() == PredefinedRole.READ_ALL_DATA.id
        || group.id() == PredefinedRole.WRITE_ALL_DATA.id) {
      allDataLost.add(member.id());
      before.all().stream()
          .filter(each -> each instanceof Relation || each instanceof SchemaDescriptor)
          .forEach(each -> add(member, each.id(), true));
    }
  }

  private void add(RoleDescriptor role, int object, boolean usage) {
    if (after.find(object) != null) {
      lost.add(new Access(role.id(), object));
      if (usage) {
        usageLost.add(new Access(role.id(), object));
      }
    }
  }

  /// Returns the losses by object.
  Set<Access> all() {
    return lost;
  }

  /// Returns the losses as DML knows them. It records its tables but no other objects, so its
  /// database stands for those.
  Set<Access> forDml() {
    Set<Access> scoped = new LinkedHashSet<>();
    for (Access access : lost) {
      scopes(access).forEach(scope -> scoped.add(new Access(access.role(), scope)));
    }
    return scoped;
  }

  private List<Integer> scopes(Access access) {
    int id = access.object();
    return switch (after.find(id)) {
      case null -> List.of(id);
      // One lock for a database replaces one for each of its relations.
      case Descriptor relation
          when relation instanceof Relation && allDataLost.contains(access.role()) ->
          List.of(after.databaseOf(relation));
      case TableDescriptor _, RoleDescriptor _ -> List.of(id);
      case DatabaseDescriptor _,
          TablespaceDescriptor _,
          PublicationDescriptor _,
          SubscriptionDescriptor _ ->
          List.of();
      case ViewDescriptor view -> {
        List<Descriptor> sources = sources(view);
        boolean local = keepsAccess(access) || sources.stream().allMatch(this::usesOnlyRelations);
        yield Stream.concat(
                tablesAmong(sources).stream(),
                local ? Stream.empty() : Stream.of(after.databaseOf(view)))
            .toList();
      }
      // The behaviour of these functions depends on their owner.
      case FunctionDescriptor function when function.definer() || function.overloads() ->
          List.of(after.databaseOf(function));
      case SchemaDescriptor _ when !usageLost.contains(access) -> List.of();
      // Only DDL needs `USAGE` on a type.
      case UserDefinedType _
          when !Memberships.closure(access.role(), before).contains(before.owner(id).id()) ->
          List.of();
      // A statement on any table may use a schema, sequence, type or function.
      case Descriptor other -> keepsAccess(access) ? List.of() : List.of(after.databaseOf(other));
    };
  }

  /// Returns the ids of the objects that any role may have used with a lost privilege of an owner:
  /// views, aggregates and the expressions of tables are checked against their owners.
  Set<Integer> objectsThroughOwners() {
    Set<Integer> reached = new HashSet<>();
    Set<Integer> databases = new HashSet<>();
    for (Access access : lost) {
      for (Descriptor user : ownedUsersOf(access)) {
        boolean dependent = user.id() != access.object();
        switch (user) {
          case ViewDescriptor view -> {
            List<Descriptor> sources = sources(view);
            boolean ofTable = after.find(access.object()) instanceof TableDescriptor;
            reached.addAll(ofTable ? List.of(access.object()) : tablesAmong(sources));
            if (Lists.any(sources, SequenceDescriptor.class::isInstance)) {
              databases.add(after.databaseOf(view));
            }
          }
          case TableDescriptor table when dependent -> reached.add(table.id());
          case FunctionDescriptor function
              when function.overloads() || (dependent && function.aggregate() != null) ->
              databases.add(after.databaseOf(function));
          // A transaction that has run it as a superuser validates no object privileges.
          case FunctionDescriptor function
              when function.definer()
                  && !dependent
                  && before.owner(function.id()).is(Attribute.SUPERUSER) ->
              databases.add(after.databaseOf(function));
          default -> {
            // It is used with the privileges of the transaction's own roles.
          }
        }
      }
    }
    databases.forEach(database -> reached.addAll(ids(after.in(database))));
    return reached;
  }

  /// Returns the remaining objects that may use a lost privilege, and whose owner has lost it.
  private List<Descriptor> ownedUsersOf(Access access) {
    Collection<Integer> ids =
        switch (before.find(access.object())) {
          case null ->
              before.find(access.role()) instanceof RoleDescriptor role
                      && access.object() == Access.ATTRIBUTES
                  ? role.owns()
                  : List.of();
          case RoleDescriptor _, DatabaseDescriptor _, TablespaceDescriptor _ -> List.of();
          case SchemaDescriptor _, UserDefinedType _ when scopes(access).isEmpty() -> List.of();
          case Descriptor object when keepsAccess(access) -> List.of(object.id());
          case Descriptor object ->
              new Dependencies(ReferenceRecorder.complete(before)).on(object.id());
        };
    return ids.stream()
        .filter(id -> actsAs(before.owner(id), access.role()))
        .flatMap(id -> Stream.ofNullable(after.find(id)))
        .toList();
  }

  private boolean actsAs(RoleDescriptor owner, int role) {
    return owner.id() == role
        || (!owner.is(Attribute.SUPERUSER)
            && (role == RoleDescriptor.PUBLIC.id()
                || Memberships.closure(owner.id(), before).contains(role)));
  }

  /// Returns whether a role and its members have all privileges on an object without their own
  /// grant, as after `OWNER TO` in a dump.
  private boolean keepsAccess(Access access) {
    if (!(after.find(access.role()) instanceof RoleDescriptor role)) {
      return false;
    }
    if (role.is(Attribute.SUPERUSER)) {
      return !Lists.any(
          after.lookups().rolesIn(role.id()), member -> member.memberOf().contains(role.id()));
    }
    RoleDescriptor owner = after.owner(access.object());
    return role.memberOf().contains(owner.id())
        && !role.is(Attribute.NO_INHERIT)
        && owner.owns().contains(access.object())
        && owner.forgoneOn(access.object()).isEmpty();
  }

  /// Returns a view and the relations that it reads, directly or through other views.
  private List<Descriptor> sources(ViewDescriptor view) {
    List<Descriptor> found = new ArrayList<>(List.of(view));
    Set<Integer> seen = new HashSet<>(Set.of(view.id()));
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i) instanceof ViewDescriptor each) {
        each.uses().stream()
            .filter(seen::add)
            .flatMap(id -> Stream.ofNullable(after.find(id)))
            .forEach(found::add);
      }
    }
    return found;
  }

  private static List<Integer> tablesAmong(List<Descriptor> relations) {
    return Lists.map(Lists.filter(relations, TableDescriptor.class::isInstance), Descriptor::id);
  }

  /// Returns whether a relation is a table, or a view that affects only the relations that it
  /// names.
  private boolean usesOnlyRelations(Descriptor relation) {
    return relation instanceof TableDescriptor
        || (relation instanceof ViewDescriptor view
            && !view.uses().isEmpty()
            && view.triggers().isEmpty()
            && after
                .routines()
                .calledThrough(ReferenceRecorder.complete(after).references().of(view))
                .isEmpty());
  }

  private static List<Integer> ids(CatalogSnapshot catalog) {
    return catalog.all().stream().map(Descriptor::id).toList();
  }
}
