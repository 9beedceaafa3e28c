package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the objects that depend on others without scanning the catalog. Results are sorted by id.
/// They name whole objects, so callers find the dependent parts. Immutable.
public final class Dependents {
  private final CatalogSnapshot catalog;

  public Dependents(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the objects that are in an object, or refer to it in their descriptor, by a foreign
  /// key or in their SQL.
  public List<Descriptor> of(Descriptor object) {
    List<Descriptor> found = byId(object);
    found.addAll(catalog.referring(object.id()));
    return sorted(found);
  }

  /// Returns the objects that may work differently when some relations, types or functions change,
  /// directly or transitively. These include the functions that may call one of them by name.
  ///
  /// @param changed may be from another catalog version; those that exist in this version are part
  ///   of the result
  public List<Descriptor> transitive(Collection<? extends Descriptor> changed) {
    Set<Integer> reached = new TreeSet<>();
    changed.forEach(each -> reached.add(each.id()));
    Deque<Descriptor> left = new ArrayDeque<>(changed);
    for (Descriptor object = left.poll(); object != null; object = left.poll()) {
      List<Descriptor> users = byId(object);
      if (object instanceof FunctionDescriptor function) {
        users.addAll(ofNamesakes(function));
        users.addAll(catalog.routines().calling(function.name()));
      }
      users.stream().filter(each -> reached.add(each.id())).forEach(left::add);
    }
    return reached.stream().flatMap(id -> Stream.ofNullable(catalog.find(id))).toList();
  }

  /// Returns the objects whose SQL may resolve to a new or renamed object instead of what it refers
  /// to now. Stored SQL names neither the overloads nor the casts that it uses.
  public List<Descriptor> mayResolveTo(Descriptor object) {
    // A schema in a name does not exclude the functions and operators of extensions.
    boolean anyMay =
        switch (object) {
          case CastDescriptor _ -> true;
          case OperatorDescriptor operator ->
              Lists.any(Operators.named(operator.name(), operator.left() == 0), Extension::has);
          case FunctionDescriptor function ->
              Extension.hasFunction(function.name())
                  || !Extension.overloads(function.name()).isEmpty()
                  || Types.findDeclared(function.name()) != null;
          default -> false;
        };
    return anyMay
        ? Lists.filter(catalog.all(), each -> !StoredTexts.of(each).isEmpty())
        : ofNamesakes(object);
  }

  /// Returns the objects whose SQL refers to a function, operator or type with an object's schema
  /// and name.
  public List<Descriptor> ofNamesakes(Descriptor object) {
    List<Descriptor> found = new ArrayList<>();
    // The constructors of a range type have its name.
    for (int namespace : Set.of(ObjectName.within(object), -ObjectName.within(object))) {
      for (Descriptor overload : catalog.holders(new ObjectName(namespace, object.name()))) {
        if (!(overload instanceof Relation)) {
          found.addAll(catalog.references().referringTo(overload.id()));
        }
      }
    }
    return sorted(found);
  }

  private List<Descriptor> byId(Descriptor object) {
    List<Descriptor> found = new ArrayList<>(catalog.references().referringTo(object.id()));
    for (int id : object instanceof UserDefinedType type ? type.oids() : List.of(object.id())) {
      found.addAll(catalog.lookUp(Lookup.REFERENCE, id));
    }
    return found;
  }

  private static List<Descriptor> sorted(List<Descriptor> objects) {
    Map<Integer, Descriptor> distinct = new TreeMap<>();
    objects.forEach(each -> distinct.put(each.id(), each));
    return List.copyOf(distinct.values());
  }
}
