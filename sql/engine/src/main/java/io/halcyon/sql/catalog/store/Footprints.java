package io.halcyon.sql.catalog.store;

import static io.halcyon.sql.catalog.store.CatalogItem.Kind.DEFAULT_PRIVILEGES;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.DEFINITION;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.EXTENSION;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.MEMBERSHIP;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.PRIVILEGES;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.SETTINGS;
import static io.halcyon.sql.catalog.store.CatalogItem.Kind.STRUCTURE;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.ObjectName;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the {@link Footprint} of a change by comparing two catalogs, so that no statement has to
/// declare what it uses. An instance serves one comparison.
public final class Footprints {
  private final CatalogSnapshot before;
  private final CatalogSnapshot after;
  private final boolean committed;
  private final Footprint footprint = new Footprint();

  private Footprints(CatalogSnapshot from, CatalogSnapshot to, boolean committed) {
    this.before = from.whole();
    this.after = to.whole();
    this.committed = committed;
  }

  /// Returns the footprint of all that was committed between two versions.
  public static Footprint ofCommitted(CatalogSnapshot from, CatalogSnapshot to) {
    Footprints derived = new Footprints(from, to, true);
    derived.addAll(DescriptorDiff.between(from.whole(), to.whole()));
    return derived.footprint;
  }

  /// Returns the footprint of some of a transaction's own changes between two catalogs.
  static Footprint ofEdits(
      CatalogSnapshot from, CatalogSnapshot to, List<DescriptorDiff> changes, ActingRoles roles) {
    Footprints derived = new Footprints(from, to, false);
    if (changes.isEmpty()) {
      return derived.footprint;
    }
    derived.addAll(changes);
    AffectedTables.redefinedBy(changes, from.whole(), to.whole())
        .forEach(table -> derived.read(DEFINITION, table));
    List<Integer> used =
        derived.footprint.items().keySet().stream()
            .map(CatalogItem::id)
            .filter(id -> id > 0)
            .distinct()
            .toList();
    roles.accessTo(used).forEach(access -> derived.footprint.read(CatalogItem.of(access)));
    return derived.footprint;
  }

  private void write(CatalogItem.Kind kind, int id) {
    footprint.write(new CatalogItem(kind, id));
  }

  private void read(CatalogItem.Kind kind, int id) {
    footprint.read(new CatalogItem(kind, id));
  }

  private void addAll(List<DescriptorDiff> changes) {
    List<Integer> redefined = new ArrayList<>();
    for (DescriptorDiff change : changes) {
      int id = change.latest().id();
      Descriptor old = change.oldDescriptor();
      Descriptor now = change.newDescriptor();
      if (committed && isOnlyNewVersion(old, now)) {
        // Any number of changes may affect one table; see `AffectedTables`.
        read(DEFINITION, id);
        continue;
      }
      if (old == null || now == null || !definition(old).equals(definition(now))) {
        write(DEFINITION, id);
        read(STRUCTURE, id);
        int namespace = Math.abs(ObjectName.of(change.latest()).getFirst().within());
        if (before.find(namespace) instanceof SchemaDescriptor) {
          read(STRUCTURE, namespace);
        }
      }
      if (old == null || now == null || !keepsStructure(old, now)) {
        write(STRUCTURE, id);
      }
      if (old == null || now == null || !uncommented(old).equals(uncommented(now))) {
        redefined.add(id);
      }
      addNames(old, now);
      addParts(change);
    }
    addDependencies(redefined, before);
    addDependencies(redefined, after);
    new Revocations(before, after, Lists.map(changes, change -> change.latest().id()))
        .all()
        .forEach(access -> footprint.write(CatalogItem.of(access)));
  }

  static boolean isOnlyNewVersion(@Nullable Descriptor old, @Nullable Descriptor now) {
    return old instanceof TableDescriptor was
        && now instanceof TableDescriptor is
        && was.unversioned().equals(is.unversioned());
  }

  /// Returns an object without the parts that are items of their own; see {@link CatalogChange}.
  static Descriptor definition(Descriptor object) {
    return switch (object) {
      case RoleDescriptor role ->
          role.withoutObjects().memberOf(Set.of()).withDefaults(Set.of()).withSettings(Map.of());
      case DatabaseDescriptor database -> database.withSettings(Map.of());
      case SchemaDescriptor schema when !SchemaDescriptor.isTemporary(schema) ->
          schema.withExtensions(List.of());
      default -> object;
    };
  }

  /// Returns an object without what concerns neither its dependents nor its dependencies.
  private static Descriptor uncommented(Descriptor object) {
    return switch (definition(object)) {
      case TableDescriptor table -> table.uncommented().unversioned();
      case ViewDescriptor view -> view.commented(null);
      case SequenceDescriptor sequence -> sequence.commented(null);
      case UserDefinedType type -> (Descriptor) type.commented(null);
      case FunctionDescriptor function ->
          function.with(function.volatility(), function.strict(), function.settings(), null, null);
      case TablespaceDescriptor tablespace -> tablespace.commented(null);
      case SubscriptionDescriptor subscription -> subscription;
      case PublicationDescriptor publication -> publication.commented(null);
      case SchemaDescriptor schema ->
          new SchemaDescriptor(schema.id(), schema.database(), schema.name(), null);
      case DatabaseDescriptor database ->
          DatabaseDescriptor.of(database.id(), "")
              .collated(database.collation())
              .inTablespace(database.tablespace());
      case RoleDescriptor _ -> RoleDescriptor.PUBLIC;
      case CollationDescriptor collation -> collation;
      case CustomObject custom -> custom.commented(null);
    };
  }

  /// A partition must have the indexes of its parent. No other object cares about a new index.
  private static boolean keepsStructure(Descriptor old, Descriptor now) {
    return uncommented(old).equals(uncommented(now))
        || (now instanceof TableDescriptor table
            && !table.partitioned()
            && table.partition() == null
            && old instanceof TableDescriptor was
            && ReadVersions.addsOnlyIndexesAndComments(was, table));
  }

  private void addNames(@Nullable Descriptor old, @Nullable Descriptor now) {
    if (now != null) {
      List<ObjectName> held = old == null ? List.of() : ObjectName.of(old);
      Lists.filter(ObjectName.of(now), name -> !held.contains(name))
          .forEach(name -> footprint.write(CatalogItem.of(name)));
    }
  }

  private void addParts(DescriptorDiff change) {
    Descriptor old = change.oldDescriptor();
    switch (change.latest()) {
      case RoleDescriptor _ -> addRole(change.oldRole(), change.newRole(), old == null);
      case TableDescriptor _ -> addForeignKeys(change);
      // Stored SQL does not name its casts, but it relies on their types.
      case CastDescriptor cast ->
          (change.newDescriptor() == null ? before : after)
              .customObjects()
              .typesOf(cast)
              .forEach(type -> write(STRUCTURE, type.id()));
      case SchemaDescriptor schema ->
          addExtensions(old instanceof SchemaDescriptor was ? was.extensions() : List.of(), schema);
      case DatabaseDescriptor now when old instanceof DatabaseDescriptor was ->
          addDatabase(was, now);
      default -> {
        // It has no parts that change independently.
      }
    }
  }

  /// A table relies on a parent only while the foreign key, its columns or its placement change.
  private void addForeignKeys(DescriptorDiff change) {
    change
        .versions()
        .flatMap(table -> ((TableDescriptor) table).foreignKeys().stream())
        .filter(key ->
            !(change.oldDescriptor() instanceof TableDescriptor was
                && change.newDescriptor() instanceof TableDescriptor is
                && keeps(key, was, is)))
        .forEach(key -> {
          addDependency(key.table(), before);
          addDependency(key.table(), after);
        });
  }

  private static boolean keeps(ForeignKeyDescriptor key, TableDescriptor was, TableDescriptor is) {
    return was.foreignKeys().contains(key)
        && is.foreignKeys().contains(key)
        && was.group() == is.group()
        && Objects.equals(was.partition(), is.partition())
        && Lists.filter(was.columns(), column -> key.columns().contains(column.id()))
            .equals(Lists.filter(is.columns(), column -> key.columns().contains(column.id())));
  }

  private void addExtensions(List<String> old, SchemaDescriptor schema) {
    for (String name : differing(old, schema.extensions())) {
      footprint.write(new CatalogItem(EXTENSION, schema.database(), name));
      read(STRUCTURE, schema.id());
    }
  }

  private void addDatabase(DatabaseDescriptor old, DatabaseDescriptor now) {
    for (var settings : differing(old.settings().entrySet(), now.settings().entrySet())) {
      footprint.write(new CatalogItem(SETTINGS, now.id(), settings.getKey()));
      read(STRUCTURE, now.id());
      read(STRUCTURE, settings.getKey());
    }
    if (!old.ofEverybody().equals(now.ofEverybody())) {
      read(PRIVILEGES, now.id());
    }
    if (old.ofEverybody().contains(Privilege.CREATE)
        && !now.ofEverybody().contains(Privilege.CREATE)) {
      footprint.write(CatalogItem.of(new Access(RoleDescriptor.PUBLIC.id(), now.id())));
    }
  }

  /// A role must exist for what it gains. What it loses, it also loses if it is dropped.
  private void addRole(RoleDescriptor old, RoleDescriptor now, boolean created) {
    int role = now.id();
    for (int object : old.objectsDifferingIn(now)) {
      addGrant(old.grantOn(object), now.grantOn(object));
      addDefaultsUsed(old, object);
    }
    if (!old.settings().equals(now.settings())) {
      write(SETTINGS, role);
      read(STRUCTURE, role);
    }
    for (int group : created ? now.groups() : old.groupsDifferingIn(now)) {
      footprint.write(new CatalogItem(MEMBERSHIP, Math.max(role, group), Math.min(role, group)));
      if (now.memberOf().contains(group) || now.administers(group)) {
        read(STRUCTURE, role);
        read(STRUCTURE, group);
        // A revocation of the grantor's admin option must see this membership.
        footprint.read(CatalogItem.of(new Access(now.grantorIn(group), group)));
      }
    }
    for (DefaultPrivilege each : differing(created ? Set.of() : old.defaults(), now.defaults())) {
      footprint.write(item(role, each));
      read(STRUCTURE, role);
      read(STRUCTURE, each.owner());
      if (each.schema() != 0) {
        read(STRUCTURE, each.schema());
      }
    }
  }

  /// A new object must not get a default privilege that is being revoked.
  private void addDefaultsUsed(RoleDescriptor role, int object) {
    Descriptor created = before.find(object) == null ? after.find(object) : null;
    if (created != null && !role.defaults().isEmpty()) {
      int owner = after.owner(object).id();
      CatalogSnapshot database = after.in(after.databaseOf(created));
      Lists.filter(role.defaults(), each -> each.isOn(created, owner, database))
          .forEach(each -> footprint.read(item(role.id(), each)));
    }
  }

  private static CatalogItem item(int role, DefaultPrivilege each) {
    return new CatalogItem(
        DEFAULT_PRIVILEGES,
        role,
        each.owner() + " " + each.schema() + " " + each.kind() + " " + each.privilege());
  }

  /// Plain privileges of different roles are independent. All others depend on the owner and on
  /// each other's grant options.
  private void addGrant(Grant old, Grant now) {
    int object = now.object();
    Descriptor granted = after.find(object);
    if (granted == null) {
      return;
    }
    read(STRUCTURE, object);
    if (!now.equals(Grant.none(now.role(), object))) {
      read(STRUCTURE, now.role());
    }
    if (old.owns() == now.owns()
        && old.forgone().equals(now.forgone())
        && old.entries().equals(now.entries())) {
      read(PRIVILEGES, object);
      footprint.write(new CatalogItem(PRIVILEGES, object, now.role()));
    } else {
      write(PRIVILEGES, object);
    }
    // An object's sequences and the behaviour of its functions follow its owner.
    if (old.owns() != now.owns()
        && !(granted instanceof SchemaDescriptor || granted instanceof DatabaseDescriptor)) {
      write(STRUCTURE, object);
    }
  }

  private void addDependencies(List<Integer> ids, CatalogSnapshot catalog) {
    if (!ids.isEmpty()) {
      new Dependencies(ReferenceRecorder.complete(catalog))
          .of(ids)
          .forEach(id -> addDependency(id, catalog));
    }
  }

  private void addDependency(int id, CatalogSnapshot catalog) {
    read(STRUCTURE, id);
    if (catalog.find(id) instanceof OperatorDescriptor operator) {
      // A new overload might take the call.
      footprint.read(CatalogItem.of(ObjectName.of(operator).getFirst()));
    }
    Descriptor tablespace =
        switch (catalog.find(id)) {
          case TableDescriptor table when !table.temporary() ->
              catalog.tablespaces().ofGroup(table.group());
          case DatabaseDescriptor database -> catalog.find(database.tablespace());
          case null, default -> null;
        };
    if (tablespace != null) {
      read(STRUCTURE, tablespace.id());
    }
  }

  /// Returns the elements that only one of two collections has.
  private static <T> List<T> differing(Collection<T> one, Collection<T> other) {
    Set<T> both = new HashSet<>(one);
    both.retainAll(other);
    return Stream.concat(one.stream(), other.stream())
        .filter(each -> !both.contains(each))
        .toList();
  }
}
