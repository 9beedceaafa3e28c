package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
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
    return SqlArray.of(Types.TEXT, items(kind, ofPublic, owner));
  }

  private static List<String> items(String kind, String ofPublic, String owner) {
    List<String> items = AclText.ofNew(kind, owner);
    if (!ofPublic.isEmpty()) {
      items.add(AclText.item("", ofPublic, owner));
    }
    return items;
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
    CronObjects cron = CronObjects.of(catalog);
    if (cron != null) {
      addOfCron(cron, session, rows);
    }
  }

  /// Lists what the extension's script grants and revokes.
  private static void addOfCron(CronObjects cron, SessionContext session, SystemRows rows) {
    for (Descriptor member : cron.members()) {
      String owner = AclColumns.ownerName(member.id(), cron.catalog(), session);
      List<String> items =
          switch (member.name()) {
            case "job" -> items("r", "r", owner);
            case "job_run_details" -> items("r", "rd", owner);
            case "jobid_seq", "runid_seq" -> items("s", "r", owner);
            case "alter_job", "schedule_in_database" -> List.of(AclText.item(owner, "X", owner));
            default -> List.of();
          };
      if (!items.isEmpty()) {
        ObjectClass kind = member instanceof Relation ? ObjectClass.RELATION : ObjectClass.FUNCTION;
        add(rows, kind, member.id(), SqlArray.of(Types.TEXT, items));
        var _ = rows.set("privtype", "e");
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
