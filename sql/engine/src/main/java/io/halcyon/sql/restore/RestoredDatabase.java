package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// One database of a backup, or a template, with all its objects, to be restored as a new database.
///
/// A backup's ownership and privileges are assigned to the cluster's roles of the same names. A
/// missing role is an error, because its views and `SECURITY DEFINER` functions would otherwise run
/// as a superuser.
///
/// Used by one thread.
final class RestoredDatabase {
  private final CatalogSnapshot saved;
  private final DatabaseDescriptor database;
  private final List<Descriptor> objects = new ArrayList<>();
  // By role id.
  private final Map<Integer, List<Grant>> grants = new HashMap<>();
  private final Map<Integer, Integer> roles = new HashMap<>();

  /// @param saved scoped to the database
  /// @param database its descriptor as it is restored
  private RestoredDatabase(
      CatalogSnapshot saved,
      DatabaseDescriptor database,
      Predicate<Descriptor> included,
      UnaryOperator<Grant> restoredGrant) {
    this.saved = saved;
    this.database = database;
    objects.add(database);
    saved.lookups().ownObjects().stream().filter(included).forEach(objects::add);
    for (Descriptor object : objects) {
      for (RoleDescriptor role : saved.grantees(object.id())) {
        Grant grant = restoredGrant.apply(role.grantOn(object.id()));
        if (!grant.equals(Grant.none(role.id(), object.id()))) {
          grants.computeIfAbsent(role.id(), _ -> new ArrayList<>()).add(grant);
        }
      }
    }
  }

  /// @throws SqlError if the backup lacks the database, the name is taken in the cluster, or the
  ///   cluster lacks a role
  static RestoredDatabase ofBackup(
      CatalogSnapshot backup, RestoreScope scope, CatalogSnapshot target) {
    DatabaseDescriptor database =
        backup.database(RestoreScope.parts(scope.database(), 1).getFirst());
    if (database == null) {
      throw new SqlError(
          SqlState.INVALID_CATALOG_NAME,
          "the backup has no database \"%s\"".formatted(scope.database()));
    }
    String name =
        scope.newName().isEmpty()
            ? database.name()
            : RestoreScope.parts(scope.newName(), 1).getFirst();
    if (target.database(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_DATABASE,
          "the cluster has the database \"%s\" already: give a new name with --as".formatted(name));
    }
    var restored =
        new RestoredDatabase(
            backup.in(database.id()),
            database.named(name).withoutImpliedPublic(),
            _ -> true,
            grant -> grant);
    restored.findRoles(target);
    return restored;
  }

  /// Returns what a new database gets from a template of the same cluster. As in PostgreSQL, that
  /// excludes subscriptions, and the owner, privileges and settings of the database itself.
  ///
  /// @param template scoped to the template
  static RestoredDatabase ofTemplate(CatalogSnapshot template, DatabaseDescriptor created) {
    int id = template.database().id();
    var restored =
        new RestoredDatabase(
            template,
            created.withId(id),
            each -> !(each instanceof SubscriptionDescriptor),
            grant -> grant.object() == id ? onBuiltIns(grant) : grant);
    template.roles().forEach(role -> restored.roles.put(role.id(), role.id()));
    return restored;
  }

  private static Grant onBuiltIns(Grant onDatabase) {
    Set<AclEntry> entries =
        onDatabase.entries().stream()
            .filter(each -> each.column() != AclEntry.WHOLE)
            .collect(Collectors.toSet());
    return new Grant(onDatabase.role(), onDatabase.object(), false, Set.of(), Set.of(), entries);
  }

  /// Returns the ids in the backup of the roles that the objects refer to.
  Set<Integer> neededRoles() {
    Set<Integer> needed = new HashSet<>(database.settings().keySet());
    saved
        .secured()
        .forEach(
            table -> table.security().policies().forEach(policy -> needed.addAll(policy.roles())));
    for (RoleDescriptor role : saved.roles()) {
      for (Grant grant : grants(role)) {
        needed.add(role.id());
        grant.entries().forEach(entry -> needed.add(entry.grantor()));
      }
      defaults(role).forEach(each -> needed.addAll(List.of(role.id(), each.owner())));
    }
    // A grantor may stand for the owner, and settings outlast their role.
    needed.removeIf(id -> !(saved.find(id) instanceof RoleDescriptor));
    return needed;
  }

  private void findRoles(CatalogSnapshot target) {
    Set<Integer> needed = neededRoles();
    List<String> missing = new ArrayList<>();
    for (RoleDescriptor role : saved.roles()) {
      Descriptor there = role.isBuiltIn() ? target.find(role.id()) : target.role(role.name());
      if (there != null) {
        roles.put(role.id(), there.id());
      } else if (needed.contains(role.id())) {
        missing.add(QuotedName.of(role.name()));
      }
    }
    if (!missing.isEmpty()) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "the database needs roles that the cluster does not have: create %s first"
              .formatted(String.join(", ", missing)));
    }
  }

  private List<Grant> grants(RoleDescriptor role) {
    return grants.getOrDefault(role.id(), List.of());
  }

  private List<DefaultPrivilege> defaults(RoleDescriptor role) {
    return role.defaults().stream()
        .filter(each -> each.holdsIn(saved) && saved.find(each.owner()) != null)
        .toList();
  }

  /// Returns the objects to restore, with their ids from the backup.
  List<Descriptor> objects() {
    return List.copyOf(objects);
  }

  /// Returns the ids of the cluster's roles, by the role ids in the backup.
  Map<Integer, Integer> roles() {
    return Map.copyOf(roles);
  }

  /// Returns the updated descriptors of the cluster's roles that gain ownership or privileges.
  List<Descriptor> grantees(CatalogSnapshot target, Renumbering to) {
    List<Descriptor> changed = new ArrayList<>();
    for (RoleDescriptor old : saved.roles()) {
      if (grants(old).isEmpty() && defaults(old).isEmpty()) {
        continue;
      }
      RoleDescriptor role = (RoleDescriptor) Objects.requireNonNull(target.find(to.id(old.id())));
      for (Grant grant : grants(old)) {
        role = role.with(renumbered(grant, to));
      }
      Set<DefaultPrivilege> defaults = new HashSet<>(role.defaults());
      defaults(old).forEach(each -> defaults.add(renumbered(each, to)));
      changed.add(role.withDefaults(defaults));
    }
    return changed;
  }

  private static Grant renumbered(Grant old, Renumbering to) {
    Set<AclEntry> entries =
        old.entries().stream()
            .map(each ->
                new AclEntry(
                    to.id(each.grantor()), each.column(), each.privilege(), each.grantable()))
            .collect(Collectors.toSet());
    return new Grant(
        to.id(old.role()),
        to.id(old.object()),
        old.owns(),
        old.privileges(),
        old.forgone(),
        entries);
  }

  private DefaultPrivilege renumbered(DefaultPrivilege old, Renumbering to) {
    int scope =
        old.schema() == DefaultPrivilege.anywhereIn(saved) ? saved.database().id() : old.schema();
    return new DefaultPrivilege(
        to.id(old.owner()),
        to.id(scope),
        old.kind(),
        old.privilege(),
        old.grantable(),
        old.revoked());
  }
}
