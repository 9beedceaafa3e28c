package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;

/// A type as `information_schema` shows it for parameters, results and attributes, where a domain
/// is not replaced by its base type.
public record DeclaredType(String dataType, String schema, String name) {
  public static DeclaredType of(SqlType type, CatalogSnapshot catalog) {
    Domain domain = type.domain();
    if (domain != null) {
      return new DeclaredType(
          domain.element() == null ? "USER-DEFINED" : "ARRAY", domain.schema(), domain.name());
    }
    String schema = DdlDeparser.schemaOf(type, catalog);
    String dataType =
        type.isArray()
            ? "ARRAY"
            : schema.equals("pg_catalog") ? type.displayName() : "USER-DEFINED";
    return new DeclaredType(dataType, schema, type.name());
  }

  /// @param prefix the name prefix of the three `udt_` columns
  public void set(SystemRows rows, String prefix, SessionContext session) {
    var _ =
        rows.set("data_type", dataType)
            .set(prefix + "udt_catalog", session.database())
            .set(prefix + "udt_schema", schema)
            .set(prefix + "udt_name", name);
  }
}
