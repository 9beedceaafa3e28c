package io.halcyon.sql.system;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.role.Authority;
import io.halcyon.sql.session.SessionContext;
import java.util.List;

/// Roles and privileges on tables in `information_schema`, as far as they concern the user's own
/// roles. Nobody may grant what he does not own. Stateless.
final class InformationRights {
  private static final List<Privilege> OF_TABLES =
      List.of(
          Privilege.SELECT,
          Privilege.INSERT,
          Privilege.UPDATE,
          Privilege.DELETE,
          Privilege.TRUNCATE,
          Privilege.REFERENCES);

  private InformationRights() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("information_schema.enabled_roles", InformationRights::enabled),
        SystemTable.of("information_schema.applicable_roles", InformationRights::applicable),
        SystemTable.of("information_schema.table_privileges", InformationRights::privileges),
        SystemTable.of("information_schema.role_table_grants", InformationRights::privileges));
  }

  private static List<RoleDescriptor> own(CatalogSnapshot catalog, SessionContext session) {
    return RoleRows.all(catalog).stream().filter(Authority.of(catalog, session)::includes).toList();
  }

  private static void enabled(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : own(catalog, session)) {
      var _ = rows.next().set("role_name", Rights.name(role, catalog, session));
    }
  }

  private static void applicable(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : own(catalog, session)) {
      for (int group : role.memberOf()) {
        var _ =
            rows.next()
                .set("grantee", Rights.name(role, catalog, session))
                .set("role_name", Rights.roleName(group, catalog, session))
                .set("is_grantable", "NO");
      }
    }
  }

  private static void privileges(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    Authority user = Authority.of(catalog, session);
    for (Descriptor descriptor : catalog.all()) {
      boolean stored = descriptor instanceof TableDescriptor table && table.materialized() == null;
      if (stored || descriptor instanceof ViewDescriptor) {
        for (RoleDescriptor role : catalog.roles()) {
          if (user.includes(role) || user.owns(descriptor.id())) {
            granted((Relation) descriptor, role, catalog, session, rows);
          }
        }
      }
    }
  }

  private static void granted(
      Relation table,
      RoleDescriptor role,
      CatalogSnapshot catalog,
      SessionContext session,
      SystemRows rows) {
    boolean owns = catalog.owner(table.id()).id() == role.id();
    for (Privilege privilege : OF_TABLES) {
      if (owns
          ? !role.forgoneOn(table.id()).contains(privilege)
          : role.has(privilege, table.id())) {
        var _ =
            rows.next()
                .set("grantor", Rights.ownerName(table.id(), catalog, session))
                .set(
                    "grantee",
                    Rights.isEverybody(role) ? "PUBLIC" : Rights.name(role, catalog, session))
                .set("table_catalog", session.database())
                .set("table_schema", catalog.schemaName(table.schema()))
                .set("table_name", table.name())
                .set("privilege_type", privilege.name())
                .set("is_grantable", owns ? "YES" : "NO")
                .set("with_hierarchy", privilege == Privilege.SELECT ? "YES" : "NO");
      }
    }
  }
}
