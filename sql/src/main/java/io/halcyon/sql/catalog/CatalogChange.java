package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What has become of a version of the catalog, judged by the result. Two such changes of the same
/// version are *independent* if neither touches what the other touches or rests on, and they take
/// no name twice: then one can be put on top of the other
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl).
///
/// Who owns an object and who may use it is stored with roles, but counts as part of the object:
/// all tables of one user would be in each other's way otherwise. Immutable.
final class CatalogChange {
  private static final int ROLES = -1;
  private static final int DATABASES = -2;

  private final CatalogSnapshot before;
  private final CatalogSnapshot after;

  /// Objects that are made, changed or gone, or whose owner or privileges are others.
  private final SortedSet<Integer> touched = new TreeSet<>();

  /// Tables that are only written as their next version, see {@link Concerned}.
  private final Set<Integer> renewed = new HashSet<>();

  /// One that is changed in what may bear on any object; null if none is.
  private @Nullable RoleDescriptor sweeping;

  /// @param within the id of a schema or a database, or what stands for the names of roles or of
  ///   databases
  private record Name(int within, String name) {}

  CatalogChange(CatalogSnapshot from, CatalogSnapshot to) {
    this.before = from.whole();
    this.after = to.whole();
    Difference.between(before, after)
        .forEach(each -> note(each.latest().id(), each.old(), each.now()));
  }

  private void note(int id, @Nullable Descriptor old, @Nullable Descriptor now) {
    if (old instanceof RoleDescriptor was) {
      if (now instanceof RoleDescriptor is && was.withoutObjects().equals(is.withoutObjects())) {
        touched.addAll(objectsBetween(was, is));
      } else {
        sweeping = was;
      }
    } else if (old instanceof TableDescriptor was
        && now instanceof TableDescriptor is
        && was.unversioned().equals(is.unversioned())) {
      renewed.add(id);
    } else {
      touched.add(id);
    }
    if (old == null && now instanceof RoleDescriptor made) {
      touched.addAll(objectsBetween(made.withoutObjects(), made));
      sweeping = made.defaults().isEmpty() ? sweeping : made;
    }
  }

  /// Returns those that one of two roles owns and the other does not, or may use otherwise.
  private static List<Integer> objectsBetween(RoleDescriptor one, RoleDescriptor other) {
    return Stream.of(one, other)
        .flatMap(
            role -> Stream.of(role.owns(), role.privileges().keySet(), role.forgone().keySet()))
        .flatMap(Set::stream)
        .distinct()
        .filter(id ->
            one.owns().contains(id) != other.owns().contains(id)
                || !one.forgoneOn(id).equals(other.forgoneOn(id))
                || !allowed(one, id).equals(allowed(other, id)))
        .toList();
  }

  private static Set<Privilege> allowed(RoleDescriptor role, int object) {
    return role.privileges().getOrDefault(object, Set.of());
  }

  /// Requires that this can be put on top of one that has committed.
  ///
  /// @param written the ids of all that this would store, be it changed or not
  /// @throws SqlError 40001, with what is in the way
  void requireIndependentOf(CatalogChange first, Set<Integer> written) {
    RoleDescriptor role = first.sweeping == null ? sweeping : first.sweeping;
    if (role != null) {
      throw lost(
          "One of the transactions changes role \"%s\", which may affect all objects.",
          role.name());
    }
    Set<Integer> mine = new TreeSet<>(touched);
    written.stream().filter(id -> !(before.find(id) instanceof RoleDescriptor)).forEach(mine::add);
    for (int id : mine) {
      if (first.touched.contains(id) || first.renewed.contains(id)) {
        throw lost("Both change \"%s\".", nameOf(id, first));
      }
    }
    for (int id : restingOn(mine)) {
      if (first.touched.contains(id)) {
        throw lost("It changed \"%s\", which this transaction depends on.", nameOf(id, first));
      }
    }
    for (int id : first.restingOn(first.touched)) {
      if (mine.contains(id)) {
        throw lost(
            "This transaction changes \"%s\", which the other depends on.", nameOf(id, first));
      }
    }
    Set<Name> taken = first.names().collect(Collectors.toSet());
    Name twice = names().filter(taken::contains).findFirst().orElse(null);
    if (twice != null) {
      throw lost("Both transactions use the name \"%s\".", twice.name());
    }
  }

  private static SqlError lost(String why, String name) {
    return CatalogStore.changedMeanwhile(
        "Another transaction has committed first. " + why.formatted(name));
  }

  private String nameOf(int id, CatalogChange other) {
    return Stream.of(before, after, other.after)
        .flatMap(catalog -> Stream.ofNullable(catalog.find(id)))
        .map(Descriptor::name)
        .findFirst()
        .orElse("object " + id);
  }

  private Set<Integer> restingOn(Set<Integer> ids) {
    Set<Integer> all = new TreeSet<>(new Dependencies(before).of(ids));
    all.addAll(new Dependencies(after).of(ids));
    return all;
  }

  /// Returns those that touched objects have now.
  private Stream<Name> names() {
    return touched.stream()
        .flatMap(id -> Stream.ofNullable(after.find(id)))
        .flatMap(object -> names(object).stream());
  }

  private static List<Name> names(Descriptor object) {
    int within =
        switch (object) {
          case Relation relation -> relation.schema();
          case OwnType type -> type.schema();
          case FunctionDescriptor function -> -function.schema();
          case RoleDescriptor _ -> ROLES;
          case DatabaseDescriptor _ -> DATABASES;
          case SchemaDescriptor schema -> schema.database();
        };
    List<Name> names = new ArrayList<>(List.of(new Name(within, object.name())));
    if (object instanceof TableDescriptor table) {
      table.indexes().forEach(index -> names.add(new Name(within, index.name())));
    }
    return names;
  }

  /// Returns what is to be stored in the place of an object that this has written, on top of an
  /// independent change: a role keeps what that has given it or taken from it.
  Descriptor over(CatalogChange first, Descriptor written) {
    if (!(written instanceof RoleDescriptor mine
        && before.find(mine.id()) instanceof RoleDescriptor old
        && first.after.find(mine.id()) instanceof RoleDescriptor theirs)) {
      return written;
    }
    RoleDescriptor merged = mine;
    for (int id : objectsBetween(old, theirs)) {
      merged = merged.with(id, allowed(theirs, id)).forgoing(id, theirs.forgoneOn(id));
      merged =
          theirs.owns().contains(id) ? merged.owning(Set.of(id)) : merged.disowning(Set.of(id));
    }
    return merged;
  }
}
