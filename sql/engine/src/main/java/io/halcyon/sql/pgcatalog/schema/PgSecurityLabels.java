package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.ast.ObjectStatement.SecurityLabel;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DeclaredParameters;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// Shows the parameters of tables as security labels. `pg_dump` writes a label as an entry of its
/// own, whereas `reloptions` would become part of a `CREATE TABLE` that PostgreSQL refuses.
/// Stateless.
final class PgSecurityLabels {
  private static final long PG_CLASS = 1259;

  static final SystemTable CATALOG =
      SystemTable.of(
          "pg_catalog.pg_seclabel", (catalog, _, rows) -> labels(catalog, rows, _ -> {}));

  static final SystemTable VIEW =
      SystemTable.of(
          "pg_catalog.pg_seclabels",
          (catalog, session, rows) ->
              labels(
                  catalog,
                  rows,
                  table -> {
                    String schema = catalog.schemaName(table.schema());
                    String prefix =
                        session.searchPath().contains(schema) ? "" : QuotedName.of(schema) + ".";
                    var _ =
                        rows.set(
                                "objtype",
                                table.materialized() == null ? "table" : "materialized view")
                            .set("objnamespace", table.schema())
                            .set("objname", prefix + QuotedName.of(table.name()));
                  }));

  private PgSecurityLabels() {}

  /// @param more sets further columns of a table's row
  private static void labels(
      CatalogSnapshot catalog, SystemRows rows, Consumer<TableDescriptor> more) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && !DeclaredParameters.of(table).isEmpty()) {
        StringJoiner label = new StringJoiner(", ");
        DeclaredParameters.of(table).forEach((name, value) -> label.add(name + "=" + value));
        var _ =
            rows.next()
                .set("objoid", table.id())
                .set("classoid", PG_CLASS)
                .set("objsubid", 0)
                .set("provider", SecurityLabel.PARAMETERS_PROVIDER)
                .set("label", label.toString());
        more.accept(table);
      }
    }
  }
}
