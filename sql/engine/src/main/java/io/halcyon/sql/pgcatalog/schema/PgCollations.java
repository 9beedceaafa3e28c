package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.SqlType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collations in the system catalogs. Stateless.
public final class PgCollations {
  static final long CATALOG = 3456;
  private static final int ANY_ENCODING = -1;
  private static final int UTF8 = 6;

  private PgCollations() {}

  static void rows(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Collation each : PredefinedCollations.all()) {
      row(
          rows,
          each,
          Objects.requireNonNull(PredefinedCollations.name(each.oid())),
          SystemOids.PG_CATALOG,
          SystemOids.OWNER);
    }
    for (CollationDescriptor own : catalog.ofKind(CollationDescriptor.class)) {
      row(rows, own.definition(), own.name(), own.schema(), catalog.owner(own.id()).id());
    }
  }

  private static void row(
      SystemRows rows, Collation collation, String name, long schema, long owner) {
    boolean icu = collation.provider() == Collation.Provider.ICU;
    boolean ofDatabase = collation.oid() == Collation.DEFAULT_OID;
    var _ =
        rows.next()
            .set("oid", collation.oid())
            .set("collname", name)
            .set("collnamespace", schema)
            .set("collowner", owner)
            .set("collprovider", ofDatabase ? "d" : icu ? "i" : "c")
            .set("collisdeterministic", collation.deterministic())
            .set(
                "collencoding",
                icu || ofDatabase || name.equals("C") || name.equals("POSIX") ? ANY_ENCODING : UTF8)
            .all(icu || ofDatabase ? null : collation.localeName(), "collcollate", "collctype")
            .set("colliculocale", icu ? collation.locale() : null)
            .set("collversion", collation.version());
  }

  /// Fills in the locale of the current row of `pg_database`.
  static void ofDatabase(SystemRows rows, @Nullable Collation collation) {
    if (collation != null) {
      var _ = rows.set("datcollversion", collation.version());
      var _ =
          collation.provider() == Collation.Provider.ICU
              ? rows.set("datlocprovider", "i").set("daticulocale", collation.locale())
              : rows.all(collation.localeName(), "datcollate", "datctype");
    }
  }

  /// Fills in the `collation_…` columns of the current row of a view of `information_schema`.
  public static void describe(
      SystemRows rows, SqlType type, CatalogSnapshot catalog, SessionContext session) {
    int oid = type.collationOid();
    if (oid != 0 && oid != Collation.DEFAULT_OID) {
      CollationDescriptor own =
          catalog.find(oid) instanceof CollationDescriptor found ? found : null;
      var _ =
          rows.set("collation_catalog", session.database())
              .set(
                  "collation_schema", own == null ? "pg_catalog" : catalog.schemaName(own.schema()))
              .set("collation_name", own == null ? PredefinedCollations.name(oid) : own.name());
    }
  }
}
