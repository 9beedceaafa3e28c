package io.halcyon.sql.pgcatalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.context.SessionContext;
import java.util.List;

/// The aspects of an object that `information_schema` can show. As in PostgreSQL, the owner sees
/// all of them, and other roles see those that their privileges relate to.
public enum InformationVisibility {
  /// The object's existence.
  NAME,
  COLUMNS,
  /// Constraints and triggers.
  CONSTRAINTS;

  public boolean isVisibleTo(PrivilegeChecker user, int object) {
    return user.owns(object)
        || Lists.any(
            user.privilegesOn(object),
            each -> isRevealedBy(each) && user.hasAnyColumnPrivilege(each, object));
  }

  /// @param column the column's `attnum`
  public static boolean isColumnVisibleTo(PrivilegeChecker user, int relation, int column) {
    return user.owns(relation)
        || Lists.any(Acl.OF_COLUMNS, each -> user.hasColumnPrivilege(each, relation, column));
  }

  /// Returns the objects for which the session's user may see this aspect.
  public List<Descriptor> visibleObjects(CatalogSnapshot catalog, SessionContext session) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    return catalog.all().stream().filter(each -> isVisibleTo(user, each.id())).toList();
  }

  private boolean isRevealedBy(Privilege privilege) {
    return switch (this) {
      case NAME -> true;
      case COLUMNS ->
          privilege != Privilege.DELETE
              && privilege != Privilege.TRUNCATE
              && privilege != Privilege.TRIGGER;
      case CONSTRAINTS -> privilege != Privilege.SELECT;
    };
  }
}
