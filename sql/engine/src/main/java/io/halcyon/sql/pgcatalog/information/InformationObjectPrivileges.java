package io.halcyon.sql.pgcatalog.information;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.AclItem;
import io.halcyon.sql.text.scalar.AclText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Produces the `information_schema` views of privileges on routines, sequences, types and
/// collations. They show grants from or to the user's roles. An instance serves one scan.
///
/// @param withPublic whether grants to `PUBLIC` are listed regardless of the grantor
record InformationObjectPrivileges(
    CatalogSnapshot catalog,
    SessionContext session,
    SystemRows rows,
    Set<String> enabledRoles,
    boolean withPublic) {
  static List<SystemTable> tables() {
    return Stream.of(
            pair("routine", InformationObjectPrivileges::routines),
            pair("usage", InformationObjectPrivileges::usage),
            pair("udt", InformationObjectPrivileges::types))
        .flatMap(List::stream)
        .toList();
  }

  private static List<SystemTable> pair(String kind, Consumer<InformationObjectPrivileges> fill) {
    return List.of(
        table(kind + "_privileges", true, fill), table("role_" + kind + "_grants", false, fill));
  }

  private static SystemTable table(
      String name, boolean withPublic, Consumer<InformationObjectPrivileges> fill) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          List<String> enabled =
              Lists.map(
                  SystemRow.of("enabled_roles", catalog, session), row -> row.text("role_name"));
          fill.accept(
              new InformationObjectPrivileges(
                  catalog, session, rows, Set.copyOf(enabled), withPublic));
        });
  }

  private void routines() {
    for (SystemRow each : SystemRow.of("pg_proc", catalog, session)) {
      if (each.number("oid") >= CatalogSnapshot.FIRST_USER_ID || each.get("proacl") != null) {
        String schema = SystemOids.schemaName(each.number("pronamespace"), catalog);
        String name = each.text("proname");
        grants(
            "f",
            each.number("proowner"),
            each.get("proacl"),
            () ->
                rows.qualified("routine", session, schema, name)
                    .qualified("specific", session, schema, name + "_" + each.number("oid")));
      }
    }
  }

  private void usage() {
    for (SystemRow each : SystemRow.of("pg_class", catalog, session)) {
      if (each.text("relkind").equals("S")) {
        grants(
            "s",
            each.number("relowner"),
            each.get("relacl"),
            () -> name("object", each, "rel").set("object_type", "SEQUENCE"));
      }
    }
    for (SystemRow each : SystemRow.of("pg_type", catalog, session)) {
      if (each.text("typtype").equals("d")) {
        grants(
            "T",
            each.number("typowner"),
            each.get("typacl"),
            () -> name("object", each, "typ").set("object_type", "DOMAIN"));
      }
    }
    for (SystemRow each : SystemRow.of("pg_collation", catalog, session)) {
      long owner = each.number("collowner");
      SqlArray acl = SqlArray.of(Types.TEXT, List.of(AclText.item("", "U", roleName(owner))));
      grants("T", owner, acl, () -> name("object", each, "coll").set("object_type", "COLLATION"));
    }
  }

  private void types() {
    for (SystemRow each : SystemRow.of("pg_type", catalog, session)) {
      if (each.text("typtype").equals("c")) {
        grants(
            "T",
            each.number("typowner"),
            each.get("typacl"),
            () -> name("udt", each, "typ").set("privilege_type", "TYPE USAGE"));
      }
    }
  }

  private SystemRows name(String target, SystemRow object, String prefix) {
    return rows.qualified(
        target,
        session,
        SystemOids.schemaName(object.number(prefix + "namespace"), catalog),
        object.text(prefix + "name"));
  }

  private String roleName(long oid) {
    return Objects.requireNonNull(AclColumns.roleName(oid, catalog, session));
  }

  /// Adds a row for each grant of `USAGE` or `EXECUTE`.
  ///
  /// @param kind the object's kind, as for {@link AclText#ofNew}
  /// @param acl null for the default
  /// @param naming sets the columns that name the object
  private void grants(String kind, long ownerId, @Nullable Object acl, Runnable naming) {
    String owner = roleName(ownerId);
    List<AclItem> items =
        acl instanceof SqlArray given
            ? AclItem.all(given)
            : Lists.map(AclText.ofNew(kind, owner), AclItem::parse);
    for (AclItem item : Lists.filter(items, this::isVisible)) {
      for (AclItem.Entry entry : item.entries()) {
        if (entry.privilege().equals("USAGE") || entry.privilege().equals("EXECUTE")) {
          var _ =
              rows.next()
                  .set("grantor", item.grantor())
                  .set("grantee", item.grantee().isEmpty() ? "PUBLIC" : item.grantee())
                  .set("privilege_type", entry.privilege())
                  .set(
                      "is_grantable",
                      entry.grantable() || item.grantee().equals(owner) ? "YES" : "NO");
          naming.run();
        }
      }
    }
  }

  private boolean isVisible(AclItem item) {
    return enabledRoles.contains(item.grantor())
        || enabledRoles.contains(item.grantee())
        || (withPublic && item.grantee().isEmpty());
  }
}
