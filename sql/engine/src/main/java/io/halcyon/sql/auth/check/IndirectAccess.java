package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.List;

/// A privilege that a view, policy or aggregate needs, or one on a system table, and the role that
/// must have it.
record IndirectAccess(PrivilegeChecker reader, Privilege privilege, int object) {
  /// @param user the statement's user, who sees the result
  /// @throws SqlError 42501 if the access is not allowed
  void require(PrivilegeChecker user) {
    RelationDescriptor system = SystemTables.find(object);
    if (system == null) {
      reader.requireColumns(privilege, object, List.of());
      user.requireEarlierVersion(privilege, object);
    } else if (!SystemTables.isPublic(system.name())
        && !reader.hasPrivilegesOf(PredefinedRole.READ_ALL_DATA)) {
      String kind = system.name().equals("pg_shadow") ? "view" : "table";
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for %s %s".formatted(kind, system.name()));
    }
  }
}
