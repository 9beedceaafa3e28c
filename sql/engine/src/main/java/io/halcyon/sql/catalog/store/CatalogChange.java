package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ObjectName;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The difference between two versions of the catalog. Two changes of the same version are
/// *independent* if neither touches an object that the other touches or depends on, and they do not
/// use the same name. One can then be rebased onto the other
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl).
///
/// Ownership and privileges are stored with roles, but count as part of the object. Otherwise all
/// tables of one user would conflict.
///
/// Only the change that has committed first is enumerated, and the other is probed. For each
/// concurrent commit, a long migration therefore pays only for the objects that the commit touches.
/// Immutable.
final class CatalogChange {
  private final CatalogSnapshot before;
  private final CatalogSnapshot after;
  private final List<DescriptorDiff> roles;

  CatalogChange(CatalogSnapshot from, CatalogSnapshot to) {
    this.before = from.whole();
    this.after = to.whole();
    this.roles =
        Stream.concat(before.roles().stream(), after.roles().stream())
            .map(Descriptor::id)
            .distinct()
            .map(id -> new DescriptorDiff(before.find(id), after.find(id)))
            .filter(each -> !Objects.equals(each.oldDescriptor(), each.newDescriptor()))
            .toList();
  }

  /// Returns a role whose change may affect any object; null if there is none.
  private @Nullable Descriptor globalRoleChange() {
    for (DescriptorDiff change : roles) {
      boolean local =
          change.newDescriptor() instanceof RoleDescriptor is
              && (change.oldDescriptor() instanceof RoleDescriptor was
                  ? was.withoutObjects().equals(is.withoutObjects())
                  : is.defaults().isEmpty());
      if (!local) {
        return change.oldDescriptor() == null ? change.newDescriptor() : change.oldDescriptor();
      }
    }
    return null;
  }

  /// Returns whether this change creates, alters or drops an object, or changes its owner or
  /// privileges. A table that only gets a new version does not count; see {@link AffectedTables}.
  private boolean touches(int id) {
    Descriptor old = before.find(id);
    Descriptor now = after.find(id);
    boolean same =
        (old instanceof TableDescriptor was && now instanceof TableDescriptor is)
            ? was.unversioned().equals(is.unversioned())
            : old instanceof RoleDescriptor || Objects.equals(old, now);
    return !same
        || Lists.any(roles, role -> !role.oldRole().grantOn(id).equals(role.newRole().grantOn(id)));
  }

  /// Returns the objects that this change touches, and the tables that only get a new version.
  private SortedSet<Integer> changedObjects() {
    SortedSet<Integer> ids = new TreeSet<>();
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      if (!(change.oldDescriptor() instanceof RoleDescriptor)) {
        ids.add(change.latest().id());
      }
    }
    roles.forEach(role -> ids.addAll(role.oldRole().objectsDifferingIn(role.newRole())));
    return ids;
  }

  /// Checks that this change can be rebased onto a committed change.
  ///
  /// @param written selects the ids of all objects that this change would write, whether modified
  ///   or not
  /// @throws SqlError 40001, naming the conflicting object
  void requireIndependentOf(CatalogChange first, Predicate<Integer> written) {
    for (CatalogChange change : List.of(first, this)) {
      for (TablespaceDescriptor tablespace : change.before.tablespaces().all()) {
        if (change.touches(tablespace.id())) {
          throw conflict("One of the transactions changes tablespace \"%s\".", tablespace.name());
        }
      }
      Descriptor role = change.globalRoleChange();
      if (role != null) {
        throw conflict(
            "One of the transactions changes role \"%s\", which may affect all objects.",
            role.name());
      }
    }
    Predicate<Integer> mine =
        id -> touches(id) || (written.test(id) && !(before.find(id) instanceof RoleDescriptor));
    Set<Integer> changed = first.changedObjects();
    for (int id : changed) {
      if (mine.test(id)) {
        throw conflict("Both change \"%s\".", nameOf(id, first));
      }
    }
    List<Integer> touched = changed.stream().filter(first::touches).toList();
    for (int id : touched) {
      if (Lists.any(new Dependencies(before).on(id), mine)
          || Lists.any(new Dependencies(after).on(id), mine)) {
        throw conflict("It changed \"%s\", which this transaction depends on.", nameOf(id, first));
      }
    }
    for (int id : first.dependenciesOf(touched)) {
      if (mine.test(id)) {
        throw conflict(
            "This transaction changes \"%s\", which the other depends on.", nameOf(id, first));
      }
    }
    touched.stream()
        .flatMap(id -> Stream.ofNullable(first.after.find(id)))
        .flatMap(object -> ObjectName.of(object).stream())
        .forEach(this::requireUnused);
  }

  private void requireUnused(ObjectName name) {
    if (Lists.any(after.holders(name), holder -> touches(holder.id()))) {
      throw conflict("Both transactions use the name \"%s\".", name.name());
    }
  }

  private static SqlError conflict(String why, String name) {
    return SchemaConflicts.changedMeanwhile(
        "Another transaction has committed first. " + why.formatted(name));
  }

  private String nameOf(int id, CatalogChange other) {
    return Stream.of(before, after, other.after)
        .flatMap(catalog -> Stream.ofNullable(catalog.find(id)))
        .map(Descriptor::name)
        .findFirst()
        .orElse("object " + id);
  }

  private Set<Integer> dependenciesOf(List<Integer> ids) {
    Set<Integer> all = new TreeSet<>(new Dependencies(before).of(ids));
    all.addAll(new Dependencies(after).of(ids));
    return all;
  }

  /// Applies this committed change to the catalog that an independent change has produced.
  CatalogSnapshot appliedTo(CatalogSnapshot other) {
    List<Descriptor> written = new ArrayList<>();
    List<Integer> removed = new ArrayList<>();
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      if (change.newDescriptor() == null) {
        removed.add(change.latest().id());
      } else if (other.find(change.latest().id()) instanceof RoleDescriptor role) {
        RoleDescriptor merged = role;
        for (int object : change.oldRole().objectsDifferingIn(change.newRole())) {
          merged = merged.with(change.newRole().grantOn(object));
        }
        written.add(merged);
      } else {
        written.add(change.latest());
      }
    }
    return other.at(after.version(), after.storedBytes, written, removed);
  }
}
