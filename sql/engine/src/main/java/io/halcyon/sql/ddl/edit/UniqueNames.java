package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Rejects any DDL after which two objects would have the same name. Duplicates that existed before
/// the statement are tolerated. Stateless.
public final class UniqueNames {
  private UniqueNames() {}

  /// @param within the schema of a relation or an index, or the table of a constraint
  private record Name(int within, String name) {}

  /// @throws SqlError 42P07 for relations and indexes, 42710 for constraints
  public static void validate(
      CatalogSnapshot before, CatalogSnapshot after, List<DescriptorDiff> differences) {
    List<Name> twice =
        DescriptorDiff.written(differences).stream()
            .flatMap(object -> names(object).stream())
            .filter(name -> isAmbiguous(name, after) && !isAmbiguous(name, before))
            .toList();
    if (!twice.isEmpty()) {
      Name name = twice.getFirst();
      throw after.find(name.within()) instanceof TableDescriptor table
          ? new SqlError(
              SqlState.DUPLICATE_OBJECT,
              "constraint \"%s\" for relation \"%s\" already exists"
                  .formatted(name.name(), table.name()))
          : new SqlError(
              SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name.name()));
    }
  }

  private static boolean isAmbiguous(Name name, CatalogSnapshot catalog) {
    List<Descriptor> holders =
        catalog.find(name.within()) instanceof TableDescriptor table
            ? List.of(table)
            : catalog.relationsNamed(name.within(), name.name());
    return holders.stream().mapToInt(each -> Collections.frequency(names(each), name)).sum() > 1;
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
