package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;

/// `pg_extension` and `pg_available_extensions`: those in use, and all that are built in.
/// Stateless.
final class PgExtensions {
  private static final List<String> UNTRUSTED =
      List.of(Extension.PG_CRON.sqlName(), Extension.PGAUDIT.sqlName());

  private PgExtensions() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_extension", PgExtensions::installed),
        SystemTable.of("pg_catalog.pg_available_extensions", PgExtensions::available),
        SystemTable.of("pg_catalog.pg_available_extension_versions", PgExtensions::versions));
  }

  private static void installed(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    InstalledExtensions installed = InstalledExtensions.of(catalog);
    for (Extension extension : installed.all().keySet()) {
      var _ =
          rows.next()
              .set("oid", extension.oid())
              .set("extname", extension.sqlName())
              .set("extowner", SystemOids.OWNER)
              .set("extnamespace", SystemOids.schemaId(installed.schemaOf(extension), catalog))
              .set("extrelocatable", false)
              .set("extversion", extension.version());
      CronObjects cron = extension == Extension.PG_CRON ? CronObjects.of(catalog) : null;
      if (cron != null) {
        List<Long> dumped = Lists.map(CronObjects.DUMPED, name -> (long) cron.idOf(name));
        var _ =
            rows.set("extconfig", SqlArray.of(Types.OID, dumped))
                .set("extcondition", SqlArray.of(Types.TEXT, Lists.map(dumped, _ -> "")));
      }
    }
  }

  private static void available(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Extension extension : Extension.values()) {
      var _ =
          rows.next()
              .set("name", extension.sqlName())
              .set("default_version", extension.version())
              .set(
                  "installed_version",
                  InstalledExtensions.of(catalog).all().containsKey(extension)
                      ? extension.version()
                      : null)
              .set("comment", extension.comment());
    }
  }

  private static void versions(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemRow each : SystemRow.of("pg_available_extensions", catalog, session)) {
      var _ =
          rows.next()
              .copy(each)
              .set("version", each.get("default_version"))
              .set("installed", each.get("installed_version") != null)
              .set("superuser", true)
              .set("trusted", !UNTRUSTED.contains(each.text("name")))
              .set("relocatable", false)
              .set(
                  "schema",
                  each.text("name").equals(Extension.PLPGSQL.sqlName()) ? "pg_catalog" : null);
    }
  }
}
