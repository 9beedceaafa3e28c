package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoleStatement.GrantKeys;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Executes `GRANT` and `REVOKE` of privileges on keys of the key-value interface. Keys have no
/// owners, so only superusers may grant these.
///
/// @param session the session that runs the statement
record KeyGrants(CatalogTransaction transaction, SessionContext session) {
  /// @return the command tag
  String run(GrantKeys grant) {
    if (!PrivilegeChecker.of(transaction.snapshot(), session).isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for keys: only superusers grant privileges on them");
    }
    Set<KeyRight> privileges = privileges(grant);
    List<String> prefixes = grant.prefixes().stream().map(KeyPrivileges::parsePrefix).toList();
    for (RoleSpec grantee : grant.grantees()) {
      for (String prefix : prefixes) {
        RoleDescriptor role = RoleChanges.role(transaction.snapshot(), session, grantee);
        EnumSet<KeyRight> allowed = EnumSet.noneOf(KeyRight.class);
        allowed.addAll(role.keys().getOrDefault(prefix, Set.of()));
        boolean changes =
            grant.grant() ? allowed.addAll(privileges) : allowed.removeAll(privileges);
        if (changes) {
          transaction.edit().put(role.withKeys(prefix, allowed));
        }
      }
    }
    return grant.grant() ? "GRANT" : "REVOKE";
  }

  private static Set<KeyRight> privileges(GrantKeys grant) {
    EnumSet<KeyRight> privileges = EnumSet.noneOf(KeyRight.class);
    for (RoleStatement.Privilege named : grant.privileges()) {
      String name = named.name().toUpperCase(Locale.ROOT);
      KeyRight privilege =
          switch (name) {
            case "READ" -> KeyRight.READ;
            case "WRITE" -> KeyRight.WRITE;
            default -> throw invalid("invalid privilege type %s for keys".formatted(name), named);
          };
      if (!named.columns().isEmpty()) {
        throw invalid("keys have no columns", named);
      }
      privileges.add(privilege);
    }
    return privileges.isEmpty() ? EnumSet.allOf(KeyRight.class) : privileges;
  }

  private static SqlError invalid(String message, RoleStatement.Privilege at) {
    return new SqlError(SqlState.INVALID_GRANT_OPERATION, message, at.at());
  }
}
