package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the visible objects with a property through the catalog's indexes, so that the cost is
/// that of the result. Lists are sorted by id. Immutable.
public final class CatalogLookups {
  private final CatalogSnapshot catalog;

  CatalogLookups(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the objects of the catalog's database, without those that all databases share.
  public List<Descriptor> ownObjects() {
    return catalog.lookUp(Lookup.DATABASE, catalog.database().id());
  }

  /// Returns a role, database or tablespace; null for any other id, whose object stays packed.
  public @Nullable Descriptor findShared(int id) {
    return catalog.isShared(id) ? catalog.find(id) : null;
  }

  public List<TableDescriptor> tablesWithInvalidIndexes() {
    return CatalogSnapshot.only(TableDescriptor.class, catalog.lookUp(Lookup.INVALID_INDEX, 0));
  }

  /// Returns the tables that have a {@link TableDescriptor#lastMove}.
  public List<TableDescriptor> movedTables() {
    return CatalogSnapshot.only(TableDescriptor.class, catalog.lookUp(Lookup.MOVED, 0));
  }

  /// Returns the tables with a policy that names a role.
  public List<TableDescriptor> tablesWithPoliciesFor(int role) {
    return CatalogSnapshot.only(TableDescriptor.class, catalog.lookUp(Lookup.REFERENCE, role));
  }

  /// Returns the schemas in which an extension is installed.
  public List<SchemaDescriptor> schemasWith(String extension) {
    return Lists.filter(
        CatalogSnapshot.only(
            SchemaDescriptor.class, catalog.lookUp(Lookup.EXTENSION, Lookup.hash(0, extension))),
        schema -> schema.extensions().contains(extension));
  }

  /// Returns the direct members and the administrators of a group.
  public List<RoleDescriptor> rolesIn(int group) {
    return CatalogSnapshot.only(RoleDescriptor.class, catalog.lookUp(Lookup.GROUP, group));
  }

  /// Returns the roles that have default privileges on the future objects of an owner.
  public List<RoleDescriptor> rolesWithDefaultsFrom(int owner) {
    return CatalogSnapshot.only(
        RoleDescriptor.class, catalog.lookUp(Lookup.DEFAULT_PRIVILEGE, owner));
  }

  /// See {@link CatalogSnapshot#reachedFrom}.
  Set<Integer> reachedFrom(int table) {
    Set<Integer> reached = new TreeSet<>();
    Set<Integer> changing = new HashSet<>(Set.of(table));
    Deque<Integer> left = new ArrayDeque<>(changing);
    for (Integer id = left.poll(); id != null; id = left.poll()) {
      List<ForeignKeyDescriptor> keys = catalog.table(id).foreignKeys();
      for (ForeignKeyDescriptor key : keys) {
        // A child's other parents are looked up only if an action writes the columns of their keys.
        if (id == table || Lists.any(keys, other -> other.mayRewrite(key))) {
          reached.add(key.table());
        }
      }
      for (TableDescriptor referenced : catalog.partitions().withAncestors(catalog.table(id))) {
        catalog.referring(referenced.id()).stream()
            .filter(
                child -> Lists.any(child.foreignKeys(), key -> child.inheritedFrom(key.id()) == 0))
            .map(TableDescriptor::id)
            .filter(changing::add)
            .forEach(left::add);
      }
    }
    reached.addAll(changing);
    return reached;
  }
}
