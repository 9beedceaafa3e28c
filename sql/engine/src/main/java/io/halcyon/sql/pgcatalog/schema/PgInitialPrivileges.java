package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.text.scalar.AclText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;

/// The initial privileges on system schemas, tables and functions. `pg_init_privs` lists them too,
/// so that `pg_dump` does not mistake them for grants. Stateless.
final class PgInitialPrivileges {
  private PgInitialPrivileges() {}

  static List<SystemTable> tables() {
    return List.of(SystemTable.of("pg_catalog.pg_init_privs", PgInitialPrivileges::fill));
  }

  static SqlArray of(SystemTable table, CatalogSnapshot catalog, SessionContext session) {
    return acl("r", SystemTables.isPublic(table.relation().name()) ? "r" : "", catalog, session);
  }

  static SqlArray ofSchemas(CatalogSnapshot catalog, SessionContext session) {
    return acl("n", "U", catalog, session);
  }

  private static SqlArray acl(
      String kind, String ofPublic, CatalogSnapshot catalog, SessionContext session) {
    String owner = AclColumns.name(RoleDescriptor.FIRST, catalog, session);
    List<String> items = AclText.ofNew(kind, owner);
    if (!ofPublic.isEmpty()) {
      items.add(AclText.item("", ofPublic, owner));
    }
    return SqlArray.of(Types.TEXT, items);
  }

  private static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    add(rows, ObjectClass.SCHEMA, SystemOids.PG_CATALOG, ofSchemas(catalog, session));
    for (BuiltInObject function : BuiltInObject.restricted()) {
      List<String> items = AclColumns.items(function.initialItems(), catalog, session);
      add(rows, ObjectClass.FUNCTION, function.oid(), SqlArray.of(Types.TEXT, items));
    }
    for (SystemTable table : SystemTables.all()) {
      if (table.relation().schema().equals("pg_catalog")) {
        add(rows, ObjectClass.RELATION, table.relation().id(), of(table, catalog, session));
      }
    }
  }

  private static void add(SystemRows rows, ObjectClass kind, long oid, SqlArray acl) {
    var _ =
        rows.next()
            .set("objoid", oid)
            .set("classoid", kind.oid())
            .set("objsubid", 0)
            .set("privtype", "i")
            .set("initprivs", acl);
  }
}
