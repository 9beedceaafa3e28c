package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;

/// The caller of a polymorphic or trigger function chooses the types of its values, and could have
/// its own cast run with the privileges of a `SECURITY DEFINER` function. Stateless.
public final class CastTrust {
  private CastTrust() {}

  /// Requires that the running function, if any, may use a user-defined cast.
  public static void require(int id, CatalogSnapshot snapshot, SessionContext session) {
    FunctionDescriptor running = session.services().routineScope().runningFunction();
    if (running == null
        || SecurityContext.of(session).reason() != SecurityContext.Reason.DEFINER
        || !snapshot.routines().of(running.id()).takesAnyType()) {
      return;
    }
    CastDescriptor cast = (CastDescriptor) Objects.requireNonNull(snapshot.find(id));
    if (snapshot.find(cast.function()) instanceof FunctionDescriptor conversion
        && !PrivilegeChecker.of(snapshot, session).trusts(snapshot.owner(conversion.id()))) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + cast.described(snapshot))
          .withDetail(
              "Function %s takes values of any type, and runs with the privileges of \"%s\"."
                  .formatted(running.name(), session.user()))
          .withHint(
              "Call the function %s by name, or give it to that role or to a superuser."
                  .formatted(conversion.name()));
    }
  }
}
