package io.halcyon.sql.pgcatalog.information;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DeclaredType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;

/// The views of `information_schema` that list where types are used, derived from the views of the
/// objects themselves. Stateless.
final class InformationTypeUsage {
  /// @param object the prefix of the columns that name the object
  /// @param type the prefix of the columns that name its type
  private record Source(String view, String kind, String object, String type) {}

  private static final List<Source> SOURCES =
      List.of(
          new Source("columns", "TABLE", "table", "udt"),
          new Source("attributes", "USER-DEFINED TYPE", "udt", "attribute_udt"),
          new Source("domains", "DOMAIN", "domain", "udt"),
          new Source("parameters", "ROUTINE", "specific", "udt"),
          new Source("routines", "ROUTINE", "specific", "type_udt"));

  private InformationTypeUsage() {}

  static List<SystemTable> tables() {
    return List.of(
        projection("column_udt_usage", "columns"),
        projection("domain_udt_usage", "domains"),
        SystemTable.of("information_schema.column_domain_usage", InformationTypeUsage::domains),
        SystemTable.of(
            "information_schema.data_type_privileges", InformationTypeUsage::descriptors),
        SystemTable.of("information_schema.element_types", InformationTypeUsage::elements));
  }

  /// Returns the rows of a view whose types the user owns.
  private static SystemTable projection(String name, String source) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
          CatalogView names = SystemTables.viewForStoredSql(catalog);
          for (SystemRow row : SystemRow.of(source, catalog, session)) {
            if (user.isSuperuser() || ownsTypeOf(row, user, names)) {
              var _ = rows.next().copy(row);
            }
          }
        });
  }

  private static boolean ownsTypeOf(SystemRow row, PrivilegeChecker user, CatalogView names) {
    SqlType type = names.type(List.of(row.text("udt_schema"), row.text("udt_name")));
    Descriptor definer =
        type == null
            ? null
            : names.snapshot().definerOf(type.isArray() ? type.elementOid() : type.oid());
    return definer != null && user.owns(definer.id());
  }

  private static void domains(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (SystemRow column : SystemRow.of("columns", catalog, session)) {
      if (column.get("domain_schema") instanceof String schema) {
        UserDefinedType domain =
            catalog.userType(
                (int) SystemOids.schemaId(schema, catalog), column.text("domain_name"));
        if (domain != null && user.owns(domain.id())) {
          var _ = rows.next().copy(column);
        }
      }
    }
  }

  private static SystemRows object(
      SystemRows rows, Source source, SystemRow row, SessionContext session) {
    return rows.next()
        .qualified(
            "object",
            session,
            row.text(source.object() + "_schema"),
            row.text(source.object() + "_name"))
        .set("object_type", source.kind());
  }

  private static void descriptors(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Source source : SOURCES) {
      for (SystemRow row : SystemRow.of(source.view(), catalog, session)) {
        var _ = object(rows, source, row, session).set("dtd_identifier", row.get("dtd_identifier"));
      }
    }
  }

  private static void elements(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Source source : SOURCES) {
      for (SystemRow row : SystemRow.of(source.view(), catalog, session)) {
        boolean ofDomain = source.view().equals("columns") && row.get("domain_name") != null;
        if ("ARRAY".equals(row.get("data_type")) && !ofDomain) {
          var _ =
              object(rows, source, row, session)
                  .set("collection_type_identifier", row.get("dtd_identifier"))
                  .set("dtd_identifier", "a" + row.text("dtd_identifier"));
          element(row.text(source.type() + "_schema"), row.text(source.type() + "_name"), catalog)
              .set(rows, "", session);
        }
      }
    }
  }

  private static DeclaredType element(String schema, String array, CatalogSnapshot catalog) {
    SqlType builtIn = schema.equals("pg_catalog") ? Types.find(array) : null;
    return builtIn == null
        ? new DeclaredType("USER-DEFINED", schema, array.substring(1))
        : DeclaredType.of(Types.elementOf(builtIn), catalog);
  }
}
