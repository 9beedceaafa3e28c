package io.halcyon.sql.auth.check;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A statement's read or write of a relation, directly or through a view or policy.
public final class RelationAccess {
  private final Privilege privilege;
  private final RelationDescriptor relation;
  private final List<UsedColumns> columns;

  /// @param columns those of the whole statement, which are complete when it is bound
  RelationAccess(Privilege privilege, RelationDescriptor relation, List<UsedColumns> columns) {
    this.privilege = privilege;
    this.relation = relation;
    this.columns = columns;
  }

  public Privilege privilege() {
    return privilege;
  }

  public RelationDescriptor relation() {
    return relation;
  }

  /// Returns the `attnum`s of the columns that the statement names; empty if it names none.
  public Set<Integer> columns(CatalogSnapshot catalog) {
    Set<Integer> numbers = new HashSet<>();
    for (UsedColumns used : columns) {
      if (used.privilege == privilege && used.relation.id() == relation.id()) {
        numbers.addAll(used.numbers(catalog));
      }
    }
    return numbers;
  }
}
