package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Resolves in the cluster the roles and relations that the policies of an individually restored
/// table reference. Without them the table would show more or fewer rows than before.
///
/// @param saved the backup's catalog
record PolicyDependencies(CatalogSnapshot saved, CatalogSnapshot target) {
  /// Returns the cluster's ids of the referenced objects, by their ids in the backup.
  ///
  /// @param selected the ids of the objects that are restored too
  /// @throws SqlError 42704 if the cluster lacks a referenced object
  Map<Integer, Integer> of(TableDescriptor table, Set<Integer> selected) {
    Map<Integer, Integer> ids = new HashMap<>();
    for (Policy policy : table.security().policies()) {
      List<Integer> needed = new ArrayList<>(policy.roles());
      policy.conditions().forEach(each -> needed.addAll(each.asView(table, saved).uses()));
      for (int id : Lists.filter(needed, each -> !selected.contains(each))) {
        Descriptor object = Objects.requireNonNull(saved.find(id));
        Descriptor existing = counterpart(object);
        if (existing == null) {
          throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              ("%s needs \"%s\", which is missing or different in the cluster: create it first, "
                      + "or restore it too")
                  .formatted(policy.described(table), object.name()));
        }
        ids.put(id, existing.id());
      }
    }
    return ids;
  }

  private @Nullable Descriptor counterpart(Descriptor object) {
    if (!(object instanceof Relation relation)) {
      return target.role(object.name());
    }
    SchemaDescriptor schema = target.schema(saved.schemaName(relation.schema()));
    Relation existing = schema == null ? null : target.relation(schema.id(), relation.name());
    return existing != null
            && columns(existing).entrySet().containsAll(columns(relation).entrySet())
        ? (Descriptor) existing
        : null;
  }

  /// Returns a relation's column names, by the numbers that determine whether a policy sees the
  /// columns.
  private static Map<Integer, String> columns(Relation relation) {
    Map<Integer, String> names = new HashMap<>();
    if (relation instanceof TableDescriptor table) {
      table.columns().forEach(column -> names.put(column.id(), column.name()));
    } else if (relation instanceof ViewDescriptor view) {
      view.columns().forEach(name -> names.put(-names.size(), name));
    }
    return names;
  }
}
