package io.halcyon.sql.engine.services;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import org.jspecify.annotations.Nullable;

/// Keeps a session's {@link PrivilegeChecker} for as long as its catalog and identities stay the
/// same. Memberships are thus followed, and `SET ROLE` is checked, once for each of them. Owned by
/// the session's thread.
final class PrivilegeCheckerCache {
  /// All that a checker depends on. Each version of the catalog is another object.
  private record Key(
      CatalogSnapshot catalog, SecurityContext identities, String user, boolean authenticated) {}

  private @Nullable Key key;
  private @Nullable PrivilegeChecker checker;

  /// As {@link PrivilegeChecker#of(CatalogSnapshot, SessionContext)}.
  PrivilegeChecker in(CatalogSnapshot catalog, SessionContext session) {
    Key wanted =
        new Key(
            catalog,
            SecurityContext.of(session),
            session.user(),
            session.services().identity().authenticated());
    if (checker == null || !wanted.equals(key)) {
      checker = PrivilegeChecker.of(catalog, session);
      key = wanted;
    }
    return checker;
  }
}
