package io.halcyon.sql.system;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.privilege.Acl;
import io.halcyon.sql.privilege.Authority;
import java.util.List;
import java.util.stream.Stream;

/// The aspects of an object that `information_schema` can show. As in PostgreSQL, the owner sees
/// all of them, and other roles see those that their privileges relate to.
enum Shown {
  /// The object's existence.
  NAME,
  COLUMNS,
  /// Constraints and triggers.
  CONSTRAINTS;

  boolean isFor(Authority user, int object) {
    return user.owns(object)
        || Stream.of(Privilege.values())
            .anyMatch(each -> comesWith(each) && user.mayOnAnyColumn(each, object));
  }

  /// @param column the column's `attnum`
  static boolean isColumnFor(Authority user, int relation, int column) {
    return user.owns(relation)
        || Lists.any(Acl.OF_COLUMNS, each -> user.mayOnColumn(each, relation, column));
  }

  /// Returns the objects for which the session's user may see this aspect.
  List<Descriptor> objects(CatalogSnapshot catalog, SessionContext session) {
    Authority user = Authority.of(catalog, session);
    return catalog.all().stream().filter(each -> isFor(user, each.id())).toList();
  }

  private boolean comesWith(Privilege privilege) {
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
