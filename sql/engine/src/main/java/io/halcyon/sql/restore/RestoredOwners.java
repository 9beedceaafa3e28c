package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Assigns individually restored tables and their dependencies to the cluster's roles that have the
/// same names as their owners. If there is no such role, the initial superuser owns the object.
///
/// @param objects the restored objects as they are in the backup
record RestoredOwners(CatalogSnapshot saved, CatalogSnapshot target, List<Descriptor> objects) {
  /// @throws SqlError 42704 if an ordinary role's trigger would run as the initial superuser after
  ///   the restore
  void requireSafe() {
    for (TableDescriptor table : ownerless()) {
      // Only a foreign key's action runs a trigger as the table's owner.
      if (!table.foreignKeys().isEmpty()
          && Lists.any(table.triggers(), TriggerDescriptor::before)) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            ("foreign keys run the triggers of %s as its owner %s, which the cluster does not have:"
                    + " create that role first")
                .formatted(QuotedName.of(table.name()), formerOwner(table)));
      }
    }
  }

  /// Returns a note for each table whose owner changes.
  List<String> notes() {
    return Lists.map(
        ownerless(),
        table ->
            "%s will belong to %s: the cluster has no role %s"
                .formatted(
                    QuotedName.of(table.name()), RoleDescriptor.FIRST.name(), formerOwner(table)));
  }

  /// @param edit contains the objects under their new ids
  void record(CatalogEdit edit, Renumbering to) {
    for (Descriptor object : objects) {
      RoleDescriptor owner = owner(object);
      if (owner != null) {
        Owners.transfer(edit, Set.of(to.id(object.id())), owner);
      }
      // Grants are not restored, but a type must not become usable by all roles.
      Set<Privilege> revoked = saved.publicRole().forgoneOn(object.id());
      if (!revoked.isEmpty()) {
        edit.put(edit.snapshot().publicRole().forgoing(to.id(object.id()), revoked));
      }
    }
  }

  private List<TableDescriptor> ownerless() {
    return objects.stream()
        .filter(object -> object instanceof TableDescriptor && owner(object) == null)
        .map(TableDescriptor.class::cast)
        .toList();
  }

  private @Nullable RoleDescriptor owner(Descriptor object) {
    return target.role(saved.owner(object.id()).name());
  }

  private String formerOwner(Descriptor object) {
    return QuotedName.of(saved.owner(object.id()).name());
  }
}
