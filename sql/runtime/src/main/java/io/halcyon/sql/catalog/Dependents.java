package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the objects that may depend on others without scanning the catalog. Results are supersets,
/// sorted by id: callers apply their own exact test. Not thread-safe.
public final class Dependents {
  private final CatalogSnapshot catalog;
  // Caches the words of objects that have too many for the index, by object id.
  private final Map<Integer, Set<String>> words = new HashMap<>();

  public Dependents(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the objects that are in an object or refer to it by id, by a foreign key or, if it is
  /// a type or a function, by name.
  public List<Descriptor> of(Descriptor object) {
    List<Descriptor> found = byId(object);
    found.addAll(catalog.referring(object.id()));
    if (object instanceof UserDefinedType
        || object instanceof FunctionDescriptor
        || object instanceof CustomObject
        || object instanceof CollationDescriptor) {
      found.addAll(byName(object));
    }
    Map<Integer, Descriptor> distinct = new TreeMap<>();
    found.forEach(each -> distinct.put(each.id(), each));
    return List.copyOf(distinct.values());
  }

  /// Returns the objects whose stored SQL may bind differently when some relations, types or
  /// functions change, directly or transitively.
  ///
  /// @param changed may be from another catalog version; those that exist in this version are part
  ///   of the result
  public List<Descriptor> transitive(Collection<? extends Descriptor> changed) {
    Set<Integer> reached = new TreeSet<>();
    changed.forEach(each -> reached.add(each.id()));
    Deque<Descriptor> left = new ArrayDeque<>(changed);
    for (Descriptor object = left.poll(); object != null; object = left.poll()) {
      Stream.concat(byId(object).stream(), byName(object).stream())
          .filter(each -> reached.add(each.id()))
          .forEach(left::add);
    }
    return reached.stream().flatMap(id -> Stream.ofNullable(catalog.find(id))).toList();
  }

  private List<Descriptor> byId(Descriptor object) {
    List<Descriptor> found = new ArrayList<>();
    for (int id : object instanceof UserDefinedType type ? type.oids() : List.of(object.id())) {
      found.addAll(catalog.lookUp(Lookup.REFERENCE, id));
    }
    return found;
  }

  private List<Descriptor> byName(Descriptor object) {
    // The object's schema may be gone from this version.
    boolean placed = catalog.find(Math.abs(ObjectName.within(object))) != null;
    int database = placed ? catalog.databaseOf(object) : catalog.database().id();
    String word = Words.key(object);
    List<Descriptor> found = catalog.lookUp(Lookup.TEXT_WORD, Lookup.hash(database, word));
    found.addAll(
        Lists.filter(
            catalog.lookUp(Lookup.TEXT_WORD, Lookup.hash(database, Lookup.MANY_WORDS)),
            each -> words.computeIfAbsent(each.id(), _ -> Words.in(each)).contains(word)));
    return found;
  }
}
