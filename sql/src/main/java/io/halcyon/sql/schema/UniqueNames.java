package io.halcyon.sql.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Difference;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Refuses a change after which a name would mean two things, whatever statement has made it. Those
/// that did so before stand in nobody's way. Stateless.
final class UniqueNames {
  private UniqueNames() {}

  /// @param within the schema of a relation or an index, or the table of a constraint
  private record Name(int within, String name) {}

  /// @throws SqlError 42P07 for relations and indexes, 42710 for constraints
  static void requireSince(
      CatalogSnapshot before, CatalogSnapshot after, List<Difference> differences) {
    // Those of constraints can only be twice within one table.
    Set<Name> twice =
        ambiguous(after.hasNameTwice() ? after.all() : Difference.written(differences));
    if (!twice.isEmpty()) {
      twice.removeAll(ambiguous(before.all()));
    }
    if (!twice.isEmpty()) {
      Name name = twice.iterator().next();
      throw after.find(name.within()) instanceof TableDescriptor table
          ? new SqlError(
              SqlState.DUPLICATE_OBJECT,
              "constraint \"%s\" for relation \"%s\" already exists"
                  .formatted(name.name(), table.name()))
          : new SqlError(
              SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name.name()));
    }
  }

  private static Set<Name> ambiguous(Collection<Descriptor> objects) {
    Set<Name> seen = new HashSet<>();
    Set<Name> twice = new LinkedHashSet<>();
    for (Descriptor object : objects) {
      for (Name name : names(object)) {
        if (!seen.add(name)) {
          twice.add(name);
        }
      }
    }
    return twice;
  }

  private static List<Name> names(Descriptor object) {
    List<Name> names = new ArrayList<>();
    if (object instanceof Relation relation) {
      names.add(new Name(relation.schema(), relation.name()));
    }
    if (object instanceof TableDescriptor table) {
      for (IndexDescriptor index : table.indexes()) {
        names.add(new Name(table.schema(), index.name()));
        if (index.constraint()) {
          names.add(new Name(table.id(), index.name()));
        }
      }
      table.checks().forEach(check -> names.add(new Name(table.id(), check.name())));
      table.foreignKeys().forEach(key -> names.add(new Name(table.id(), key.name())));
    }
    return names;
  }
}
