package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.search.TokenType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The catalogs of text search. There is one parser. Stateless.
final class PgTextSearch {
  private static final int PARSER = 3722;

  private PgTextSearch() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "pg_catalog.pg_ts_config", (catalog, _, rows) -> configurations(catalog, rows)),
        SystemTable.of("pg_catalog.pg_ts_dict", (catalog, _, rows) -> dictionaries(catalog, rows)),
        SystemTable.of(
            "pg_catalog.pg_ts_config_map", (catalog, _, rows) -> mappings(catalog, rows)),
        SystemTable.of(
            "pg_catalog.pg_ts_parser",
            (_, _, rows) ->
                rows.next()
                    .set("oid", PARSER)
                    .set("prsname", "default")
                    .set("prsnamespace", SystemOids.PG_CATALOG)
                    .all(0, "prsstart", "prstoken", "prsend", "prsheadline", "prslextype")),
        SystemTable.of(
            "pg_catalog.pg_ts_template", (catalog, _, rows) -> templates(catalog, rows)));
  }

  /// Returns the OID of the schema of the extension `unaccent`; 0 if it is not installed.
  private static long unaccentSchema(CatalogSnapshot catalog) {
    String schema = InstalledExtensions.of(catalog).all().get(Extension.UNACCENT);
    return schema == null ? 0 : SystemOids.schemaId(schema, catalog);
  }

  private static long owner(CustomObject object, CatalogSnapshot catalog) {
    return object.id() < CatalogSnapshot.FIRST_USER_ID
        ? SystemOids.OWNER
        : catalog.owner(object.id()).id();
  }

  private static <D extends CustomObject> List<D> all(Class<D> kind, CatalogSnapshot catalog) {
    return new SearchObjects(catalog, List.of()).all(kind);
  }

  private static void templates(CatalogSnapshot catalog, SystemRows rows) {
    for (Dictionary.Template each : Dictionary.Template.values()) {
      long schema =
          each == Dictionary.Template.UNACCENT ? unaccentSchema(catalog) : SystemOids.PG_CATALOG;
      if (schema != 0) {
        var _ =
            rows.next()
                .set("oid", each.oid())
                .set("tmplname", each.sqlName())
                .set("tmplnamespace", schema)
                .all(0, "tmplinit", "tmpllexize");
      }
    }
  }

  private static void configurations(CatalogSnapshot catalog, SystemRows rows) {
    for (SearchConfigurationDescriptor each : all(SearchConfigurationDescriptor.class, catalog)) {
      var _ =
          rows.next()
              .set("oid", each.id())
              .set("cfgname", each.name())
              .set("cfgnamespace", each.schema())
              .set("cfgowner", owner(each, catalog))
              .set("cfgparser", PARSER);
    }
  }

  private static void dictionaries(CatalogSnapshot catalog, SystemRows rows) {
    for (SearchDictionaryDescriptor each : all(SearchDictionaryDescriptor.class, catalog)) {
      long schema =
          each.id() == SearchObjects.UNACCENT.id() ? unaccentSchema(catalog) : each.schema();
      String options =
          each.parameters().stream()
              .map(given -> given.name() + " = " + QuotedLiteral.of(given.value()))
              .collect(Collectors.joining(", "));
      if (schema != 0) {
        var _ =
            rows.next()
                .set("oid", each.id())
                .set("dictname", each.name())
                .set("dictnamespace", schema)
                .set("dictowner", owner(each, catalog))
                .set("dicttemplate", each.template().oid())
                .set("dictinitoption", options.isEmpty() ? null : options);
      }
    }
  }

  private static void mappings(CatalogSnapshot catalog, SystemRows rows) {
    for (SearchConfigurationDescriptor each : all(SearchConfigurationDescriptor.class, catalog)) {
      for (Map.Entry<TokenType, List<Integer>> mapping : each.mappings().entrySet()) {
        for (int i = 0; i < mapping.getValue().size(); i++) {
          var _ =
              rows.next()
                  .set("mapcfg", each.id())
                  .set("maptokentype", mapping.getKey().number())
                  .set("mapseqno", i + 1)
                  .set("mapdict", mapping.getValue().get(i));
        }
      }
    }
  }
}
