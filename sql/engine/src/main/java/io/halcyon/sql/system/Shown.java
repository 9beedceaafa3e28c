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

/// What `information_schema` tells of an object: all to its owner, and to others what their
/// privileges on it concern, as PostgreSQL's views have it.
enum Shown {
  /// That it is there.
  NAME,
  COLUMNS,
  /// Triggers, too.
  CONSTRAINTS;

  boolean isFor(Authority user, int object) {
    return user.owns(object)
        || Stream.of(Privilege.values())
            .anyMatch(each -> comesWith(each) && user.mayOnAnyColumn(each, object));
  }

  /// @param column its `attnum`
  static boolean isColumnFor(Authority user, int relation, int column) {
    return user.owns(relation)
        || Lists.any(Acl.OF_COLUMNS, each -> user.mayOnColumn(each, relation, column));
  }

  /// Returns the objects of which it is shown to a session's user.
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
