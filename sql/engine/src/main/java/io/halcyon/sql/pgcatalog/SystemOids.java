package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaDescriptor;

/// The OIDs of the bootstrap role and of the schemas that the catalog does not store. Stateless.
public final class SystemOids {

  public static final long OWNER = 10;

  public static final long PG_CATALOG = 11;

  public static final long INFORMATION_SCHEMA = 13_000;

  private SystemOids() {}

  /// Returns the OID of a schema, or 0 if it does not exist.
  public static long schemaId(String name, CatalogSnapshot catalog) {
    return switch (name) {
      case "pg_catalog" -> PG_CATALOG;
      case "information_schema" -> INFORMATION_SCHEMA;
      default -> {
        SchemaDescriptor schema = catalog.schema(name);
        yield schema == null ? 0 : schema.id();
      }
    };
  }

  /// The inverse of {@link #schemaId}.
  public static String schemaName(long id, CatalogSnapshot catalog) {
    if (id == PG_CATALOG) {
      return "pg_catalog";
    }
    return id == INFORMATION_SCHEMA ? "information_schema" : catalog.schemaName((int) id);
  }
}
