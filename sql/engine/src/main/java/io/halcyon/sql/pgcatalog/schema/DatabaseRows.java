package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Produces the `pg_catalog` tables about databases. Stateless.
final class DatabaseRows {
  private static final int UTF8 = 6;

  private DatabaseRows() {}

  static void databases(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (DatabaseDescriptor database : catalog.databases()) {
      var _ =
          rows.next()
              .set("oid", database.id())
              .set("datname", database.name())
              .set("datdba", catalog.owner(database.id()).id())
              .set("encoding", UTF8)
              .set("datlocprovider", "c")
              .set("datistemplate", database.template())
              .set("datallowconn", database.allowsConnections())
              .set("datconnlimit", -1)
              // Its age is 0, since no row ever has to be frozen.
              .set("datfrozenxid", session.services().transaction().catalogVersion())
              .set("dattablespace", PgTablespaces.oid(database))
              .set("datcollate", "C")
              .set("datctype", "C.UTF-8")
              .set("datacl", AclColumns.acl(database, catalog, session));
      PgCollations.ofDatabase(rows, database.collation());
    }
  }

  static void settings(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    Map<Integer, List<DatabaseDescriptor>> byRole = new HashMap<>();
    for (DatabaseDescriptor database : catalog.databases()) {
      for (int role : database.settings().keySet()) {
        byRole.computeIfAbsent(role, _ -> new ArrayList<>()).add(database);
      }
    }
    for (RoleDescriptor role : catalog.roles()) {
      settings(rows, 0, role, role.settings());
      byRole
          .getOrDefault(role.id(), List.of())
          .forEach(database -> settings(rows, database.id(), role, database.settingsOf(role)));
    }
  }

  private static void settings(
      SystemRows rows, int database, RoleDescriptor role, Map<String, String> values) {
    SqlArray config = settingsConfig(values);
    if (config != null) {
      var _ =
          rows.next()
              .set("setdatabase", database)
              .set("setrole", AclColumns.isPublic(role) ? 0 : role.id())
              .set("setconfig", config);
    }
  }

  /// Like {@link #config}, for the stored settings of a role, database or function.
  static @Nullable SqlArray settingsConfig(Map<String, String> stored) {
    return config(AuditSettings.fromStored(stored));
  }

  /// Returns settings as an array of `name=value`, or null if there are none.
  static @Nullable SqlArray config(Map<String, ?> values) {
    List<String> items =
        values.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .sorted()
            .toList();
    return items.isEmpty() ? null : SqlArray.of(Types.TEXT, items);
  }

  static void comments(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    List<Descriptor> shared = new ArrayList<>(catalog.databases());
    shared.addAll(catalog.tablespaces().all());
    for (Descriptor object : shared) {
      if (object.comment() != null) {
        var _ =
            rows.next()
                .set("objoid", object.id())
                .set("classoid", PgServer.catalogOf(object))
                .set("description", object.comment());
      }
    }
  }
}
