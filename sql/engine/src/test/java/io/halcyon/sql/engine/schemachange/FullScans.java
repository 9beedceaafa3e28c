package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.reference.TextBinder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The catalog's checks by their definitions: each looks at every object and uses no index.
final class FullScans {
  private FullScans() {}

  static List<DescriptorDiff> differences(CatalogSnapshot before, CatalogSnapshot after) {
    return ids(before, after)
        .map(id -> new DescriptorDiff(before.find(id), after.find(id)))
        .filter(each -> !Objects.equals(each.oldDescriptor(), each.newDescriptor()))
        .toList();
  }

  private static Stream<Integer> ids(CatalogSnapshot before, CatalogSnapshot after) {
    return Stream.concat(before.all().stream(), after.all().stream())
        .map(Descriptor::id)
        .distinct()
        .sorted();
  }

  static <D> Stream<D> all(CatalogSnapshot catalog, Class<D> kind) {
    return catalog.all().stream().filter(kind::isInstance).map(kind::cast);
  }

  /// Returns all objects, without the grants on dropped ones.
  static List<Descriptor> contents(CatalogSnapshot catalog) {
    List<Descriptor> contents = new ArrayList<>();
    for (Descriptor object : catalog.all()) {
      if (object instanceof RoleDescriptor role) {
        RoleDescriptor pruned = role.withoutObjects();
        for (Descriptor granted : catalog.all()) {
          pruned = pruned.with(role.grantOn(granted.id()));
        }
        contents.add(pruned);
      } else {
        contents.add(object);
      }
    }
    return contents;
  }

  /// Returns all that a role may do with a table, directly or through some views of it.
  static Set<String> uses(
      RoleDescriptor role,
      TableDescriptor table,
      CatalogSnapshot catalog,
      Predicate<Descriptor> views) {
    Set<String> uses = new HashSet<>();
    PrivilegeChecker user = PrivilegeChecker.of(catalog, role.name());
    if (user.hasPrivilege(Privilege.USAGE, table.schema())) {
      addUses("", user, table, uses);
    }
    all(catalog, ViewDescriptor.class)
        .filter(views)
        .filter(view ->
            view.uses().contains(table.id()) && user.hasPrivilege(Privilege.SELECT, view.id()))
        .forEach(view ->
            addUses(view.id() + " ", PrivilegeChecker.ofOwner(catalog, view.id()), table, uses));
    return uses;
  }

  private static void addUses(
      String path, PrivilegeChecker user, TableDescriptor table, Set<String> uses) {
    for (Privilege privilege : List.of(Privilege.SELECT, Privilege.UPDATE, Privilege.DELETE)) {
      if (user.hasAnyColumnPrivilege(privilege, table.id())) {
        boolean unrestricted = !user.isSubjectToPoliciesOf(table);
        uses.add(path + privilege);
        uses.add(path + privilege + (unrestricted ? " of all rows" : ""));
        Lists.filter(
                table.security().policies(),
                policy -> unrestricted || user.hasAnyRole(policy.roles()))
            .forEach(policy -> uses.add(path + privilege + " by " + policy.name()));
      }
    }
  }

  /// Of a catalog with one database, and routers that do not validate roles.
  static List<Integer> concerned(CatalogSnapshot before, CatalogSnapshot after) {
    return all(before, TableDescriptor.class)
        .filter(table ->
            isRedefined(table, before, after)
                || all(before, RoleDescriptor.class)
                    .anyMatch(role -> mayLoseAccess(role, table, after)))
        .map(Descriptor::id)
        .toList();
  }

  static List<Integer> redefined(CatalogSnapshot before, CatalogSnapshot after) {
    return all(before, TableDescriptor.class)
        .filter(table -> isRedefined(table, before, after))
        .map(Descriptor::id)
        .toList();
  }

  private static boolean isRedefined(
      TableDescriptor table, CatalogSnapshot before, CatalogSnapshot after) {
    return !table.equals(after.find(table.id()))
        || !keysTo(table, before).equals(keysTo(table, after))
        || all(before, UserDefinedType.class)
            .anyMatch(type -> isMadeOf(table, type) && !type.equals(after.find(type.id())));
  }

  private static boolean mayLoseAccess(
      RoleDescriptor old, TableDescriptor table, CatalogSnapshot after) {
    return !(after.find(old.id()) instanceof RoleDescriptor now)
        || !now.memberOf().containsAll(old.memberOf())
        || after.all().stream()
            .filter(each -> leadsTo(each, table, keepsAccess(now, each, after), after))
            .map(Descriptor::id)
            .anyMatch(id ->
                (old.owns().contains(id) && !now.owns().contains(id))
                    || !old.forgoneOn(id).containsAll(now.forgoneOn(id))
                    || !now.privileges()
                        .getOrDefault(id, Set.of())
                        .containsAll(old.privileges().getOrDefault(id, Set.of())));
  }

  private static boolean keepsAccess(
      RoleDescriptor role, Descriptor object, CatalogSnapshot catalog) {
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, role.name());
    return privilegeChecker.owns(object.id())
        && catalog.owner(object.id()).forgoneOn(object.id()).isEmpty();
  }

  private static boolean leadsTo(
      Descriptor object, TableDescriptor table, boolean keepsAccess, CatalogSnapshot catalog) {
    return switch (object) {
      case TableDescriptor _ -> object.id() == table.id();
      // No table stands for it, so like a function it may be in a statement on any.
      case ViewDescriptor view when view.uses().isEmpty() -> !keepsAccess;
      case ViewDescriptor view ->
          catalog.all().stream()
              .anyMatch(each ->
                  (view.uses().contains(each.id())
                          || (each instanceof FunctionDescriptor && binds(view, each, catalog)))
                      && leadsTo(each, table, keepsAccess, catalog));
      default -> !keepsAccess;
    };
  }

  private static List<ForeignKeyDescriptor> keysTo(Descriptor parent, CatalogSnapshot catalog) {
    return all(catalog, TableDescriptor.class)
        .flatMap(child -> child.foreignKeys().stream())
        .filter(key -> key.table() == parent.id())
        .toList();
  }

  static boolean refersTo(Descriptor child, Descriptor parent) {
    return child instanceof TableDescriptor table
        && Lists.any(table.foreignKeys(), key -> key.table() == parent.id());
  }

  static boolean dependsOn(Descriptor object, Descriptor on, CatalogSnapshot catalog) {
    int id = on.id();
    return parent(object) == id
        || (on instanceof UserDefinedType type && isMadeOf(object, type))
        || (!(on instanceof Relation) && binds(object, on, catalog))
        || (on instanceof SequenceDescriptor
            && Lists.any(
                StoredTexts.sqlOf(object), text -> text.contains(id + RegclassIds.AS_SEQUENCE)))
        || (object instanceof Relation relation
            && (Dependencies.needs(relation).contains(id)
                || Lists.any(relation.triggers(), each -> each.function() == id)))
        || (object instanceof SequenceDescriptor sequence && sequence.ownerTable() == id)
        || (object instanceof FunctionDescriptor function && function.relations().contains(id))
        || (object instanceof TableDescriptor table
            && Lists.any(
                table.security().policies(),
                policy ->
                    policy.roles().contains(id)
                        || Lists.any(policy.conditions(), each -> each.reads(id))));
  }

  /// Binds an object's SQL again, so that it does not rely on what is recorded.
  private static boolean binds(Descriptor object, Descriptor to, CatalogSnapshot catalog) {
    return object.id() != to.id()
        && StoredTexts.of(object).stream()
            .filter(text -> text.sql().contains(to.name()) || text.sql().contains(to.id() + ""))
            .flatMap(text -> TextBinder.bind(text, catalog).references().stream())
            .anyMatch(each -> each.id() == to.id());
  }

  private static int parent(Descriptor object) {
    return switch (object) {
      case Relation relation -> relation.schema();
      case UserDefinedType type -> type.schema();
      case FunctionDescriptor function -> function.schema();
      case SchemaDescriptor schema -> schema.database();
      default -> 0;
    };
  }

  private static boolean isMadeOf(Descriptor object, UserDefinedType type) {
    return switch (object) {
      case TableDescriptor table -> Lists.any(table.columns(), type::isUsedBy);
      case ViewDescriptor view -> Lists.any(view.types(), type::is);
      case DomainDescriptor domain -> type.is(domain.type());
      case CompositeDescriptor composite -> composite.has(type);
      case FunctionDescriptor function -> function.has(type);
      default -> false;
    };
  }

  /// Returns whether an unchanged table stores results of functions that have changed.
  static boolean outdatesStoredResults(CatalogSnapshot before, CatalogSnapshot after) {
    return all(before, TableDescriptor.class)
        .anyMatch(table ->
            table.equals(after.find(table.id()))
                && !definitions(table, before).equals(definitions(table, after)));
  }

  /// Returns what the pinned functions compute, whatever their names. It binds the calls again, so
  /// that it does not rely on what is recorded.
  private static List<Object> definitions(TableDescriptor table, CatalogSnapshot recorded) {
    List<Object> all = new ArrayList<>();
    if (!Lists.any(table.indexes(), index -> !index.texts().isEmpty())) {
      return all;
    }
    CatalogSnapshot catalog = recorded.with(List.of(), List.of());
    ReferenceRecorder.record(table, catalog);
    catalog.routines().all().forEach(each -> ReferenceRecorder.record(each, catalog));
    for (FunctionDescriptor each : new PinnedFunctions(catalog).of(table)) {
      all.add(
          List.of(each.id(), each.strict(), each.volatility(), each.bound() ? "" : each.body()));
      for (StoredText text : StoredTexts.of(each)) {
        for (BoundExpression node : TextBinder.bind(text, catalog).expressions()) {
          all.add(Lists.map(BoundTrees.functions(node), function -> function.id()));
          all.add(node instanceof BoundExpression.Constant constant ? constant : node.getClass());
        }
      }
    }
    return all;
  }

  /// Returns whether two changes of one version have a role, an object or a name in common.
  static boolean overlap(CatalogSnapshot base, CatalogSnapshot first, CatalogSnapshot second) {
    Set<Integer> theirs = changed(base, first, false);
    Set<Integer> mine = changed(base, second, true);
    return changesRole(base, first)
        || changesRole(base, second)
        || !Collections.disjoint(mine, changed(base, first, true))
        || Stream.of(base, second)
            .anyMatch(each -> !Collections.disjoint(dependencies(mine, each), theirs))
        || Stream.of(base, first)
            .anyMatch(each -> !Collections.disjoint(dependencies(theirs, each), mine))
        || !Collections.disjoint(names(theirs, first), names(changed(base, second, false), second));
  }

  private static boolean changesRole(CatalogSnapshot before, CatalogSnapshot after) {
    return all(before, RoleDescriptor.class)
        .anyMatch(old ->
            !(after.find(old.id()) instanceof RoleDescriptor now
                && old.withoutObjects().equals(now.withoutObjects())));
  }

  private static Set<Integer> changed(
      CatalogSnapshot before, CatalogSnapshot after, boolean versions) {
    return ids(before, after)
        .filter(id -> !(before.find(id) instanceof RoleDescriptor))
        .filter(id -> !state(id, before, versions).equals(state(id, after, versions)))
        .collect(Collectors.toSet());
  }

  private static List<@Nullable Object> state(int id, CatalogSnapshot catalog, boolean version) {
    List<@Nullable Object> state = new ArrayList<>();
    state.add(
        !version && catalog.find(id) instanceof TableDescriptor table
            ? table.unversioned()
            : catalog.find(id));
    state.add(catalog.owner(id).id());
    state.add(catalog.owner(id).forgoneOn(id));
    all(catalog, RoleDescriptor.class)
        .filter(role -> role.entries().containsKey(id))
        .forEach(role -> state.add(List.of(role.id(), role.entriesOn(id))));
    all(catalog, RoleDescriptor.class)
        .filter(role -> role.privileges().containsKey(id))
        .forEach(
            role -> state.add(List.of(role.id(), role.privileges().getOrDefault(id, Set.of()))));
    return state;
  }

  private static Set<Integer> dependencies(Set<Integer> ids, CatalogSnapshot catalog) {
    List<Descriptor> start = Lists.filter(catalog.all(), each -> ids.contains(each.id()));
    Set<Integer> reached = new HashSet<>(ids);
    Deque<Descriptor> left = new ArrayDeque<>(start);
    for (Descriptor object = left.poll(); object != null; object = left.poll()) {
      for (Descriptor other : catalog.all()) {
        if (dependsOn(object, other, catalog) && reached.add(other.id())) {
          left.add(other);
        }
      }
    }
    catalog.all().stream()
        .filter(parent -> Lists.any(start, child -> refersTo(child, parent)))
        .forEach(parent -> reached.add(parent.id()));
    return reached;
  }

  static List<String> names(Collection<Integer> ids, CatalogSnapshot catalog) {
    List<String> names = new ArrayList<>();
    for (Descriptor object : Lists.filter(catalog.all(), each -> ids.contains(each.id()))) {
      names.add(parent(object) + "." + object.name());
      if (object instanceof TableDescriptor table) {
        table.indexes().forEach(index -> names.add(table.schema() + "." + index.name()));
      }
    }
    return names;
  }
}
