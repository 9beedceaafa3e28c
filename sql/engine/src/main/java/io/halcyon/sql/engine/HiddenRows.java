package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.privilege.Authority;
import java.util.List;

/// Decides which errors may reveal rows that policies or privileges hide from a user. Stateless.
final class HiddenRows {
  private HiddenRows() {}

  /// Returns whether an error's detail may quote a hidden row.
  static boolean mayBeIn(SqlError error, CatalogView view, Authority user) {
    SqlError.Subject subject = error.subject();
    if (subject != null && subject.schema() != null && subject.table() != null) {
      Relation found = view.find(List.of(subject.schema(), subject.table()));
      return found != null
          && (!user.may(Privilege.SELECT, found.id())
              || (found instanceof TableDescriptor table && user.isUnderPoliciesOf(table)));
    }
    return false;
  }
}
