package io.halcyon.sql.kernel;

import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.cron.Schedule;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the PL/pgSQL functions of `pg_cron` cannot compute themselves. None needs a privilege.
final class CronFunctions {
  private CronFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "halcyon_cron_check",
        (a, _) -> {
          var _ = Schedule.parse((String) Objects.requireNonNull(a[0]));
          return "";
        });
    table.any(
        "halcyon_cron_caller",
        (_, session) ->
            Objects.requireNonNullElse(
                session.services().routineScope().definerCaller(), session.user()));
    table.any(
        "halcyon_cron_role",
        (a, session) -> roleId((String) Objects.requireNonNull(a[0]), session));
    table.any(
        "halcyon_cron_origin",
        (a, session) ->
            session.services().inspection().origin((Long) Objects.requireNonNull(a[0])));
  }

  /// Without authentication, a login that has no role acts as the bootstrap superuser.
  private static @Nullable Long roleId(String name, SessionContext session) {
    CatalogView view = session.services().lastCatalogView();
    if (view == null) {
      throw SqlError.unsupported("scheduling outside of a session");
    }
    RoleDescriptor role = SessionRoles.find(view.snapshot(), session, name);
    if (role != null) {
      return role.id() == RoleDescriptor.PUBLIC.id() ? null : Long.valueOf(role.id());
    }
    boolean trusted =
        SessionRoles.isTrustedName(session) && name.equals(SecurityContext.of(session).login());
    return trusted ? Long.valueOf(RoleDescriptor.FIRST.id()) : null;
  }
}
