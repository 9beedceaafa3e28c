package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Encoding;
import java.util.List;

/// The database's character set with its collations, and the conversions to clients' encodings.
/// Stateless.
final class PgEncodings {
  private static final String UTF8 = Encoding.UTF8.name();

  private PgEncodings() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_conversion", (_, _, rows) -> conversions(rows)),
        SystemTable.of(
            "information_schema.character_sets",
            (_, session, rows) ->
                rows.next()
                    .all(UTF8, "character_set_name", "form_of_use")
                    .set("character_repertoire", "UCS")
                    .set("default_collate_catalog", session.database())),
        collations("collations", "pad_attribute", "NO PAD"),
        collations("collation_character_set_applicability", "character_set_name", UTF8));
  }

  private static void conversions(SystemRows rows) {
    for (SystemRow row : RecordedRows.of("pg_conversion").values()) {
      if (Encoding.find((int) row.number("conforencoding")) != null
          && Encoding.find((int) row.number("contoencoding")) != null) {
        var _ =
            rows.next()
                .copy(row)
                .set("connamespace", SystemOids.PG_CATALOG)
                .set("conowner", SystemOids.OWNER);
      }
    }
  }

  private static SystemTable collations(String name, String column, String value) {
    return SystemTable.of(
        "information_schema." + name,
        (catalog, session, rows) -> {
          for (SystemRow each : SystemRow.of("pg_collation", catalog, session)) {
            String schema = SystemOids.schemaName(each.number("collnamespace"), catalog);
            var _ =
                rows.next()
                    .qualified("collation", session, schema, each.text("collname"))
                    .set(column, value);
          }
        });
  }
}
