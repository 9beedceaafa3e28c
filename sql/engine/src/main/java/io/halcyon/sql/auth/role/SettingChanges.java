package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.Map;

/// Executes `ALTER ROLE … SET` and `ALTER DATABASE … SET`, which set the defaults of later
/// sessions, and limits.
record SettingChanges(CatalogTransaction transaction, SessionContext session) {
  /// @return the command tag
  String run(RoleStatement.AlterSettings alter) {
    CatalogSnapshot catalog = transaction.snapshot();
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, session);
    RoleSpec spec = alter.role();
    String name = alter.database();
    DatabaseDescriptor database = name == null ? null : catalog.requireDatabase(name);
    RoleDescriptor role = spec == null ? catalog.publicRole() : named(spec);
    if (spec != null) {
      RoleChanges.requireUnreserved(role);
      RoleChanges.requireAltering(privilegeChecker, role, true);
    } else if (database != null) {
      privilegeChecker.requireOwner(database.id());
    } else if (!privilegeChecker.isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "must be superuser to alter settings globally");
    }
    Map<String, String> before = database == null ? role.settings() : database.settingsOf(role);
    boolean holdsLimits =
        spec == null
            ? database != null
            : database == null && role.id() != RoleDescriptor.FIRST.id();
    Map<String, String> after =
        new LimitChanges(catalog, session, holdsLimits)
            .apply(before, alter.setting(), spec == null);
    if (!after.equals(before)) {
      transaction
          .edit()
          .put(database == null ? role.withSettings(after) : database.withSettings(role, after));
    }
    return spec == null && database != null ? "ALTER DATABASE" : "ALTER ROLE";
  }

  private RoleDescriptor named(RoleSpec spec) {
    if (spec.kind() == RoleSpec.Kind.PUBLIC) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"public\" does not exist", spec.at());
    }
    return RoleChanges.role(transaction.snapshot(), session, spec);
  }
}
