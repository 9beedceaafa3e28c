package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The access control list of one object and its columns. The catalog stores privileges with their
/// grantees and leaves the built-in ones implicit; this class lists both uniformly.
///
/// A relation's list includes `USAGE` on its row type, and a database's list includes the grants on
/// its {@link BuiltInObject}s. Not thread-safe.
public final class Acl {
  /// @param grantee a role id
  /// @param grantor a role id
  /// @param column as in {@link AclEntry}
  public record Item(int grantee, int grantor, int column, Privilege privilege, boolean grantable) {
    Item withOption(boolean option) {
      return new Item(grantee, grantor, column, privilege, option);
    }
  }

  /// The privileges that can be granted on columns.
  public static final Set<Privilege> OF_COLUMNS =
      Set.of(Privilege.INSERT, Privilege.SELECT, Privilege.UPDATE, Privilege.REFERENCES);

  private static final int PUBLIC = RoleDescriptor.PUBLIC.id();

  private final CatalogSnapshot catalog;
  private final int object;
  private final int owner;
  private final boolean definesType;
  private final Set<Privilege> possible = EnumSet.noneOf(Privilege.class);
  private final Set<Item> items = new LinkedHashSet<>();

  private Acl(CatalogSnapshot catalog, int object) {
    this.catalog = catalog;
    this.object = object;
    this.owner = catalog.owner(object).id();
    Descriptor found = catalog.find(object);
    DefaultPrivilege.Kind kind = found == null ? null : DefaultPrivilege.Kind.of(found);
    possible.addAll(kind == null ? Set.of() : kind.privileges());
    this.definesType = DefaultPrivilege.Kind.definesType(found);
    if (definesType) {
      possible.add(Privilege.USAGE);
    }
  }

  /// Returns whether an object and column stand for a {@link BuiltInObject}.
  public static boolean isOfBuiltIn(CatalogSnapshot catalog, int object, int column) {
    return column != AclEntry.WHOLE && catalog.find(object) instanceof DatabaseDescriptor;
  }

  private int ownerOf(int column) {
    return isOfBuiltIn(catalog, object, column) ? RoleDescriptor.FIRST.id() : owner;
  }

  public static Acl of(CatalogSnapshot catalog, int object) {
    Acl acl = new Acl(catalog, object);
    acl.load();
    return acl;
  }

  private void load() {
    if (catalog.find(object) instanceof DatabaseDescriptor database) {
      addPlain(PUBLIC, database.ofEverybody());
    } else if (catalog.find(object) instanceof FunctionDescriptor function
        && !function.restricted()) {
      addPlain(PUBLIC, possible);
    } else if (definesType && catalog.publicRole().forgoneOn(object).isEmpty()) {
      addPlain(PUBLIC, Set.of(Privilege.USAGE));
    }
    Set<Privilege> forgone = catalog.owner(object).forgoneOn(object);
    addPlain(owner, Lists.filter(possible, each -> !forgone.contains(each)));
    for (RoleDescriptor role : catalog.grantees(object)) {
      addPlain(role.id(), role.privileges().getOrDefault(object, Set.of()));
      role.entriesOn(object).stream()
          .sorted(Comparator.comparingInt(AclEntry::grantor))
          .forEach(each ->
              grant(
                  new Item(
                      role.id(),
                      each.grantor() == AclEntry.OWNER ? ownerOf(each.column()) : each.grantor(),
                      each.column(),
                      each.privilege(),
                      each.grantable())));
    }
  }

  private void addPlain(int grantee, Collection<Privilege> privileges) {
    privileges.forEach(each -> grant(new Item(grantee, owner, AclEntry.WHOLE, each, false)));
  }

  /// Returns whether an object has privileges that are not {@linkplain AclEntry#plain plain}.
  public static boolean hasEntries(CatalogSnapshot catalog, int object) {
    return Lists.any(catalog.grantees(object), role -> role.entries().containsKey(object));
  }

  /// Returns the items, each after the grant option that it depends on: a dump replays them in
  /// order.
  public List<Item> items() {
    Set<Item> ordered = supported();
    ordered.addAll(items);
    return List.copyOf(ordered);
  }

  public void grant(Item item) {
    if (!items.contains(item.withOption(true))) {
      items.add(item);
    }
    if (item.grantable()) {
      items.remove(item.withOption(false));
    }
  }

  /// Returns whether the item's grantor would still have the grant option without the grantee's
  /// privileges.
  public boolean isIndependentOfGrantee(Item item) {
    Acl rest = new Acl(catalog, object);
    rest.items.addAll(Lists.filter(items, each -> each.grantee() != item.grantee()));
    return isSupported(item, rest.supported());
  }

  /// Removes items, or only their grant options.
  ///
  /// @param cascade whether to also revoke the privileges that were granted through them
  /// @throws SqlError 2BP01 if such privileges exist and `cascade` is false
  public void revoke(Predicate<Item> revoked, boolean onlyOption, boolean cascade) {
    for (Item item : Lists.filter(items, revoked)) {
      items.remove(item);
      if (onlyOption) {
        items.add(item.withOption(false));
      }
    }
    if (items.retainAll(supported()) && !cascade) {
      throw new SqlError(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "dependent privileges exist")
          .withHint("Use CASCADE to revoke them too.");
    }
  }

  /// Returns the items to which a chain of grant options leads from the owner.
  private Set<Item> supported() {
    Set<Item> found = new LinkedHashSet<>();
    for (boolean grown = true; grown; ) {
      grown =
          found.addAll(
              Lists.filter(items, each -> !found.contains(each) && isSupported(each, found)));
    }
    return found;
  }

  private boolean isSupported(Item item, Set<Item> by) {
    return item.grantor() == ownerOf(item.column())
        || Lists.any(
            by,
            each ->
                each.grantable()
                    && each.grantee() == item.grantor()
                    && each.privilege() == item.privilege()
                    && (each.column() == AclEntry.WHOLE || each.column() == item.column()));
  }

  /// Returns the list for a catalog in which the object has a new owner. The new owner replaces the
  /// former one as grantee and as grantor.
  public Acl transferred(CatalogSnapshot after) {
    Acl next = new Acl(after, object);
    for (Item each : items) {
      int from = ownerOf(each.column());
      int to = next.ownerOf(each.column());
      next.grant(
          new Item(
              each.grantee() == from ? to : each.grantee(),
              each.grantor() == from ? to : each.grantor(),
              each.column(),
              each.privilege(),
              each.grantable()));
    }
    return next;
  }

  /// Returns the descriptors that must be written for the catalog to have this list.
  public List<Descriptor> changes() {
    Map<Integer, List<Item>> byGrantee =
        items.stream().collect(Collectors.groupingBy(Item::grantee));
    List<Descriptor> changed = new ArrayList<>();
    for (RoleDescriptor role : rolesConcerned(byGrantee.keySet())) {
      Set<Privilege> plain = EnumSet.noneOf(Privilege.class);
      Set<AclEntry> entries = new HashSet<>();
      for (Item item : byGrantee.getOrDefault(role.id(), List.of())) {
        AclEntry entry =
            new AclEntry(
                item.grantor() == ownerOf(item.column()) ? AclEntry.OWNER : item.grantor(),
                item.column(),
                item.privilege(),
                item.grantable());
        if (entry.equals(AclEntry.plain(item.privilege()))) {
          plain.add(item.privilege());
        } else {
          entries.add(entry);
        }
      }
      changed.addAll(holding(role.withEntries(object, entries), plain));
    }
    SchemaDescriptor temporary = catalog.temporarySchemaOf(object);
    if (temporary != null) {
      List<Grant> grants = grants(Lists.filter(changed, RoleDescriptor.class::isInstance));
      changed.removeIf(RoleDescriptor.class::isInstance);
      changed.add(temporary.withGrants(object, grants));
    }
    return Lists.filter(changed, each -> !each.equals(catalog.find(each.id())));
  }

  /// Returns, by id, the roles that have a grant on the object or may get one.
  private List<RoleDescriptor> rolesConcerned(Set<Integer> grantees) {
    Set<Integer> ids = new TreeSet<>(grantees);
    ids.add(owner);
    ids.add(PUBLIC);
    catalog.grantees(object).forEach(role -> ids.add(role.id()));
    List<RoleDescriptor> roles = new ArrayList<>();
    for (int id : ids) {
      if (catalog.find(id) instanceof RoleDescriptor role) {
        roles.add(catalog.grantee(role, object));
      }
    }
    return roles;
  }

  private List<Grant> grants(List<Descriptor> roles) {
    return roles.stream()
        .map(role -> ((RoleDescriptor) role).grantOn(object))
        .filter(grant -> !grant.equals(Grant.none(grant.role(), object)))
        .toList();
  }

  private List<Descriptor> holding(RoleDescriptor role, Set<Privilege> plain) {
    if (role.id() == owner) {
      Set<Privilege> forgone = new HashSet<>(possible);
      forgone.removeAll(plain);
      return List.of(role.with(object, Set.of()).forgoing(object, forgone));
    }
    if (role.id() == PUBLIC && definesType) {
      Set<Privilege> granted = new HashSet<>(plain);
      Set<Privilege> forgone = granted.remove(Privilege.USAGE) ? Set.of() : Set.of(Privilege.USAGE);
      return List.of(role.with(object, granted).forgoing(object, forgone));
    }
    return switch (role.id() == PUBLIC ? catalog.find(object) : null) {
      case DatabaseDescriptor database -> List.of(role, database.withPublicPrivileges(plain));
      case FunctionDescriptor function ->
          List.of(role, function.secured(function.definer(), plain.isEmpty()));
      case null, default -> List.of(role.with(object, plain));
    };
  }
}
