package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoleStatement.GrantDestinations;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.HashSet;
import java.util.Set;

/// Executes `GRANT` and `REVOKE` of `USAGE` on destinations. They have no owners, so only superusers
/// may grant it.
record DestinationGrants(CatalogTransaction transaction, SessionContext session) {
  /// @return the command tag
  String run(GrantDestinations grant) {
    if (!PrivilegeChecker.of(transaction.snapshot(), session).isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for destinations: only superusers grant privileges on them");
    }
    for (RoleStatement.Privilege named : grant.privileges()) {
      if (!named.name().equalsIgnoreCase("usage") || !named.columns().isEmpty()) {
        throw new SqlError(
            SqlState.INVALID_GRANT_OPERATION,
            "USAGE is the only privilege on a destination",
            named.at());
      }
    }
    if (grant.grant()) {
      grant.destinations().forEach(this::requireConfigured);
    }
    for (RoleSpec grantee : grant.grantees()) {
      RoleDescriptor role = RoleChanges.role(transaction.snapshot(), session, grantee);
      Set<String> allowed = new HashSet<>(role.destinations());
      if (grant.grant()
          ? allowed.addAll(grant.destinations())
          : allowed.removeAll(grant.destinations())) {
        transaction.edit().put(role.withDestinations(allowed));
      }
    }
    return grant.grant() ? "GRANT" : "REVOKE";
  }

  private void requireConfigured(String name) {
    if (!(session.services().inspection() instanceof JobListing listing)
        || listing.destinations().stream().noneMatch(each -> each.name().equals(name))) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "destination \"%s\" does not exist".formatted(name));
    }
  }
}
