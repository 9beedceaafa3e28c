package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.RowTypeOids;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the tables, views and types that are built from a user-defined type or from the row type
/// of a relation.
public record TypeUsers(CatalogSnapshot catalog) {
  /// Returns the OIDs of the type that an object defines and of its array type; none if it defines
  /// no type.
  public static List<Integer> oidsOf(Descriptor object) {
    if (object instanceof UserDefinedType type) {
      return type.oids();
    }
    int rows = RowTypes.oid(object);
    return rows == 0 ? List.of() : List.of(rows, RowTypeOids.ARRAYS_FROM + object.id());
  }

  /// Returns whether a type is the one that an object defines, or has it among its members.
  public static boolean contains(SqlType type, Descriptor object) {
    List<Integer> oids = oidsOf(object);
    return Lists.any(
        type.withMembers(), each -> oids.contains(each.oid()) || oids.contains(each.declaredOid()));
  }

  /// Returns the objects with a column, index expression, attribute, base type or subtype of the
  /// type that an object defines, by id.
  public List<Descriptor> direct(Descriptor object) {
    List<Integer> oids = oidsOf(object);
    Map<Integer, Descriptor> found = new TreeMap<>();
    for (int oid : oids) {
      for (Descriptor user : catalog.lookUp(Lookup.REFERENCE, oid)) {
        if (!(user instanceof FunctionDescriptor)
            && Dependencies.types(user).anyMatch(oids::contains)) {
          found.put(user.id(), user);
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// Returns the tables that store values of the type that an object defines, also within other
  /// types, by id.
  public List<TableDescriptor> tables(Descriptor object) {
    Map<Integer, Descriptor> reached = new TreeMap<>();
    Deque<Descriptor> left = new ArrayDeque<>(List.of(object));
    for (Descriptor next = left.poll(); next != null; next = left.poll()) {
      for (Descriptor user : direct(next)) {
        if (reached.putIfAbsent(user.id(), user) == null) {
          left.add(user);
        }
      }
    }
    return CatalogSnapshot.only(TableDescriptor.class, List.copyOf(reached.values()));
  }
}
