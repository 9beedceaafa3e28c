package io.halcyon.sql.system;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.role.KeyRights;
import io.halcyon.sql.session.SessionContext;
import java.util.List;

/// The tables of `pg_catalog` about roles. Stateless.
final class RoleRows {
  private static final String HIDDEN = "********";

  private RoleRows() {}

  static void roles(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : all(catalog)) {
      boolean everything = role.is(Attribute.SUPERUSER);
      var _ =
          rows.next()
              .set("oid", role.id())
              .set("rolname", Rights.name(role, catalog, session))
              .set("rolpassword", HIDDEN)
              .set("rolconnlimit", role.connections())
              .set("rolinherit", true)
              .set("rolcanlogin", role.is(Attribute.LOGIN))
              .set("rolcreaterole", everything || role.is(Attribute.CREATE_ROLE))
              .all(everything, "rolsuper", "rolcreatedb", "rolbypassrls")
              .set("rolreplication", false);
    }
  }

  static void users(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : all(catalog)) {
      if (role.is(Attribute.LOGIN)) {
        var _ =
            rows.next()
                .set("usename", Rights.name(role, catalog, session))
                .set("usesysid", role.id())
                .set("passwd", HIDDEN)
                .all(role.is(Attribute.SUPERUSER), "usecreatedb", "usesuper", "usebypassrls")
                .set("userepl", false);
      }
    }
  }

  static void members(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : all(catalog)) {
      for (int group : role.memberOf()) {
        var _ =
            rows.next()
                .set("roleid", group)
                .set("member", role.id())
                .set("grantor", PgServer.OWNER)
                .set("admin_option", false);
      }
    }
  }

  /// Who may use which keys, as it was granted.
  static void keys(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof RoleDescriptor role) {
        role.keys()
            .forEach((prefix, rights) -> {
              for (KeyRight right : rights) {
                var _ =
                    rows.next()
                        .set("grantee", role.name())
                        .set("prefix", KeyRights.text(prefix))
                        .set("privilege_type", right.name());
              }
            });
      }
    }
  }

  static List<RoleDescriptor> all(CatalogSnapshot catalog) {
    return catalog.roles().stream().filter(role -> !Rights.isEverybody(role)).toList();
  }
}
