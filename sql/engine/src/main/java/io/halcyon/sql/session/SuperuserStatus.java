package io.halcyon.sql.session;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SecurityContext;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes a session's `is_superuser` from the catalog that its last statement was checked
/// against, so that it needs no request and agrees with the privileges in force. Unlike
/// PostgreSQL's, it therefore follows `ALTER ROLE`. Owned by the session's thread.
public final class SuperuserStatus implements Predicate<SecurityContext> {
  private final SqlSession session;
  // The superusers among the roles that the session can have before it has read the catalog.
  private final Set<String> initial;

  private SuperuserStatus(SqlSession session, CatalogSnapshot catalog) {
    this.session = session;
    this.initial =
        Stream.of(session.identity().user(), session.settings().get(SetRole.SETTING))
            .filter(role -> isSuperuser(catalog, role))
            .collect(Collectors.toUnmodifiableSet());
  }

  /// Gives a new session its `is_superuser`, which is otherwise off.
  ///
  /// @param catalog the catalog against which the session was admitted
  public static void follow(SqlSession session, CatalogSnapshot catalog) {
    session.settings().superuserIf(new SuperuserStatus(session, catalog));
  }

  @Override
  public boolean test(SecurityContext identities) {
    CatalogView last = session.engine().lastStatementServices().lastCatalogView();
    if (last == null) {
      return initial.contains(identities.user());
    }
    CatalogSnapshot catalog = last.snapshot();
    return isSuperuser(Objects.requireNonNullElse(catalog.present(), catalog), identities.user());
  }

  /// Only the login can be a name that is trusted without being a role.
  private boolean isSuperuser(CatalogSnapshot catalog, String role) {
    Identity login = session.identity();
    return (role.equals(login.user())
            ? login.loginPrivileges(catalog)
            : PrivilegeChecker.of(catalog, role))
        .isSuperuser();
  }
}
