package io.halcyon.sql.engine.services;

import io.halcyon.sql.auth.privilege.KeyDescriber;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which errors may reveal rows that policies or privileges hide from a user. Stateless.
final class ErrorRedaction {
  private ErrorRedaction() {}

  /// Returns whether an error's detail may quote a hidden row.
  static boolean mayRevealHiddenRow(SqlError error, CatalogView view, PrivilegeChecker user) {
    SqlError.Subject subject = error.subject();
    if (subject != null && subject.schema() != null && subject.table() != null) {
      Relation found = view.find(List.of(subject.schema(), subject.table()));
      return found != null
          && (!user.hasPrivilege(Privilege.SELECT, found.id())
              || (found instanceof TableDescriptor table && user.isSubjectToPoliciesOf(table)));
    }
    return false;
  }

  /// Describes a stored key for an error message. Inside a `SECURITY DEFINER` function it shows no
  /// values, because the error reaches the function's callers.
  static @Nullable String describeKey(byte[] key, AttachedStatement statement) {
    CatalogView view = statement.lastView();
    SecurityContext securityContext = statement.session().identity().securityContext();
    if (view == null || securityContext == null) {
      return null;
    }
    KeyDescriber keys =
        securityContext.reason() == SecurityContext.Reason.DEFINER
            ? KeyDescriber.withoutValues(view.snapshot())
            : KeyDescriber.of(view.snapshot(), statement.privileges());
    return keys.describe(key);
  }
}
