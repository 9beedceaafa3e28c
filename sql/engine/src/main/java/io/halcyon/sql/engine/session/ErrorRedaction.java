package io.halcyon.sql.engine.session;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.List;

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
}
