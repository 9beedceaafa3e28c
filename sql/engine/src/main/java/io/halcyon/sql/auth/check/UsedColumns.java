package io.halcyon.sql.auth.check;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// The columns of one relation on which a statement needs a privilege. Serves one statement.
final class UsedColumns implements ColumnUse {
  final PrivilegeChecker user;
  final Privilege privilege;
  final RelationDescriptor relation;
  private final BitSet places = new BitSet();
  private boolean wholeRow;
  private boolean system;

  UsedColumns(PrivilegeChecker user, Privilege privilege, RelationDescriptor relation) {
    this.user = user;
    this.privilege = privilege;
    this.relation = relation;
  }

  @Override
  public void add(int column) {
    switch (column) {
      case WHOLE_ROW -> wholeRow = true;
      case SYSTEM -> system = true;
      default -> places.set(column);
    }
  }

  /// @throws io.halcyon.sql.error.SqlError 42501 if the role lacks the privilege on one of the
  ///   columns
  void requireOf(PrivilegeChecker role, CatalogSnapshot catalog) {
    int id = (int) relation.id();
    if (role.hasPrivilege(privilege, id)) {
      return;
    }
    Set<Integer> numbers = numbers(catalog);
    if (!numbers.isEmpty()) {
      role.requireColumns(privilege, id, numbers);
    }
  }

  /// Returns the `attnum`s of the columns; none for a system table.
  Set<Integer> numbers(CatalogSnapshot catalog) {
    Set<Integer> numbers = new HashSet<>();
    if (!(catalog.find((int) relation.id()) instanceof Relation stored)) {
      return numbers;
    }
    places.stream()
        .forEach(place ->
            numbers.add(
                stored instanceof TableDescriptor table
                    ? table.columns().get(place).id()
                    : place + 1));
    if (wholeRow) {
      numbers.addAll(stored.numberedColumns().keySet());
    }
    if (system) {
      numbers.add(AclEntry.WHOLE);
    }
    return numbers;
  }
}
