package io.halcyon.sql.pgcatalog.information;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.List;
import java.util.Objects;

/// Produces the `information_schema` views of roles and of table and column privileges, limited to
/// the user's own roles. Stateless.
final class InformationTablePrivileges {

  private InformationTablePrivileges() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("information_schema.enabled_roles", InformationTablePrivileges::enabled),
        memberships("applicable_roles", false),
        memberships("administrable_role_authorizations", true),
        new PrivilegeView(false, true).named("table_privileges"),
        new PrivilegeView(false, false).named("role_table_grants"),
        new PrivilegeView(true, true).named("column_privileges"),
        new PrivilegeView(true, false).named("role_column_grants"));
  }

  private static List<RoleDescriptor> own(CatalogSnapshot catalog, SessionContext session) {
    return AclColumns.roles(catalog).stream()
        .filter(PrivilegeChecker.of(catalog, session)::hasPrivilegesOf)
        .toList();
  }

  private static void enabled(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (RoleDescriptor role : own(catalog, session)) {
      var _ = rows.next().set("role_name", AclColumns.name(role, catalog, session));
    }
  }

  private static SystemTable memberships(String name, boolean onlyGrantable) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          for (RoleDescriptor role : own(catalog, session)) {
            for (int group :
                Lists.filter(role.memberOf(), each -> !onlyGrantable || role.administers(each))) {
              var _ =
                  rows.next()
                      .set("grantee", AclColumns.name(role, catalog, session))
                      .set("role_name", AclColumns.roleName(group, catalog, session))
                      .set("is_grantable", role.administers(group) ? "YES" : "NO");
            }
          }
        });
  }

  /// @param withPublic whether the view includes other roles' grants to `PUBLIC`
  private record PrivilegeView(boolean ofColumns, boolean withPublic) {
    SystemTable named(String name) {
      return SystemTable.of("information_schema." + name, this::fill);
    }

    private void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
      List<Integer> enabled = Lists.map(own(catalog, session), RoleDescriptor::id);
      for (Descriptor object : catalog.all()) {
        boolean stored = object instanceof TableDescriptor table && table.materialized() == null;
        if (stored || object instanceof ViewDescriptor) {
          for (Acl.Item item : items((Relation) object, catalog)) {
            if (enabled.contains(item.grantee())
                || enabled.contains(item.grantor())
                || (withPublic && item.grantee() == RoleDescriptor.PUBLIC.id())) {
              add((Relation) object, item, catalog, session, rows);
            }
          }
        }
      }
    }

    private List<Acl.Item> items(Relation table, CatalogSnapshot catalog) {
      List<Acl.Item> all = Acl.of(catalog, table.id()).items();
      if (!ofColumns) {
        return Lists.filter(
            all, each -> each.column() == AclEntry.WHOLE && each.privilege() != Privilege.USAGE);
      }
      return table.numberedColumns().keySet().stream()
          .flatMap(column ->
              all.stream()
                  .filter(each ->
                      Acl.OF_COLUMNS.contains(each.privilege())
                          && (each.column() == AclEntry.WHOLE || each.column() == column))
                  .map(each ->
                      new Acl.Item(
                          each.grantee(),
                          each.grantor(),
                          column,
                          each.privilege(),
                          each.grantable())))
          .distinct()
          .toList();
    }

    private void add(
        Relation table,
        Acl.Item item,
        CatalogSnapshot catalog,
        SessionContext session,
        SystemRows rows) {
      boolean grantable = item.grantable() || catalog.owner(table.id()).id() == item.grantee();
      var _ =
          rows.next()
              .set("grantor", AclColumns.roleName(item.grantor(), catalog, session))
              .set(
                  "grantee",
                  Objects.requireNonNullElse(
                      AclColumns.roleName(item.grantee(), catalog, session), "PUBLIC"))
              .set("table_catalog", session.database())
              .set("table_schema", catalog.schemaName(table.schema()))
              .set("table_name", table.name())
              .set("privilege_type", item.privilege().name())
              .set("is_grantable", grantable ? "YES" : "NO");
      var _ =
          ofColumns
              ? rows.set("column_name", table.numberedColumns().get(item.column()))
              : rows.set("with_hierarchy", item.privilege() == Privilege.SELECT ? "YES" : "NO");
    }
  }
}
