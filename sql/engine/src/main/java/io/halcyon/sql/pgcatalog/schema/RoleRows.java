package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The tables of `pg_catalog` about roles. Stateless.
final class RoleRows {
  private static final String HIDDEN = "********";

  private RoleRows() {}

  static void roles(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : AclColumns.roles(catalog)) {
      var _ =
          role(role, AclColumns.name(role, catalog, session), rows)
              .set("rolpassword", HIDDEN)
              .set("rolconfig", DatabaseRows.settingsConfig(role.settings()));
    }
  }

  /// Produces `pg_authid`, from which `pg_dumpall` reads password verifiers.
  static void secrets(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : AclColumns.roles(catalog)) {
      var _ =
          role(role, AclColumns.name(role, catalog, session), rows)
              .set("rolpassword", role.password());
    }
  }

  private static SystemRows role(RoleDescriptor role, String name, SystemRows rows) {
    return rows.next()
        .set("oid", role.id())
        .set("rolname", name)
        .set("rolconnlimit", role.connections())
        .set("rolvaliduntil", role.validUntil())
        .set("rolinherit", !role.is(Attribute.NO_INHERIT))
        .set("rolcanlogin", role.is(Attribute.LOGIN))
        .set("rolsuper", role.is(Attribute.SUPERUSER))
        .set("rolcreaterole", role.is(Attribute.CREATE_ROLE))
        .set("rolcreatedb", createsDatabases(role))
        .set("rolbypassrls", role.is(Attribute.BYPASS_ROW_SECURITY))
        .set("rolreplication", role.is(Attribute.REPLICATION));
  }

  /// The first role is stored without the attribute, which PostgreSQL's has.
  private static boolean createsDatabases(RoleDescriptor role) {
    return role.is(Attribute.CREATE_DATABASE) || role.id() == RoleDescriptor.FIRST.id();
  }

  static void users(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : AclColumns.roles(catalog)) {
      if (role.is(Attribute.LOGIN)) {
        var _ =
            rows.next()
                .set("usename", AclColumns.name(role, catalog, session))
                .set("usesysid", role.id())
                .set("passwd", HIDDEN)
                .set("valuntil", role.validUntil())
                .set("usecreatedb", createsDatabases(role))
                .set("useconfig", DatabaseRows.settingsConfig(role.settings()))
                .set("usesuper", role.is(Attribute.SUPERUSER))
                .set("usebypassrls", role.is(Attribute.BYPASS_ROW_SECURITY))
                .set("userepl", role.is(Attribute.REPLICATION));
      }
    }
  }

  static void shadow(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemRow user : SystemRow.of("pg_user", catalog, session)) {
      if (catalog.find((int) user.number("usesysid")) instanceof RoleDescriptor role) {
        var _ = rows.next().copy(user).set("passwd", role.password());
      }
    }
  }

  static void groups(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    Map<Integer, List<Long>> members = new HashMap<>();
    for (RoleDescriptor role : AclColumns.roles(catalog)) {
      role.memberOf()
          .forEach(group ->
              members.computeIfAbsent(group, _ -> new ArrayList<>()).add((long) role.id()));
    }
    for (RoleDescriptor role :
        Lists.filter(AclColumns.roles(catalog), each -> !each.is(Attribute.LOGIN))) {
      var _ =
          rows.next()
              .set("groname", AclColumns.name(role, catalog, session))
              .set("grosysid", role.id())
              .set("grolist", SqlArray.of(Types.OID, members.getOrDefault(role.id(), List.of())));
    }
  }

  static void members(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : AclColumns.roles(catalog)) {
      for (int group : role.memberOf()) {
        int grantor = Objects.requireNonNull(role.membershipIn(group)).grantor();
        var _ =
            rows.next()
                .set("roleid", group)
                .set("member", role.id())
                .set("grantor", grantor)
                .set("admin_option", role.administers(group));
      }
    }
  }

  /// Produces `halcyon_key_privileges`: the privileges on key prefixes, as they were granted.
  static void keys(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof RoleDescriptor role) {
        role.keys()
            .forEach((prefix, rights) -> {
              for (KeyRight right : rights) {
                var _ =
                    rows.next()
                        .set("grantee", role.name())
                        .set("prefix", KeyPrivileges.formatPrefix(prefix))
                        .set("privilege_type", right.name());
              }
            });
      }
    }
  }
}
