package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.ColocationListing;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.List;

/// `halcyon_table_placement`: where the rows of each table of the database are; and
/// `halcyon_database_placement`: what each database shares with others. Stateless.
final class TablePlacementRows {
  private TablePlacementRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_050,
            "halcyon_table_placement",
            "relid oid,schemaname name,tablename name,placement text,mode text,"
                + "colocation_group int4,shard int4,tablespace name,"
                + "moved_at timestamptz,move_cause text,move_reason text",
            TablePlacementRows::fill),
        SystemTable.custom(
            9_051,
            "halcyon_database_placement",
            "datid oid,datname name,colocation_group int4,lease_class int4",
            (catalog, _, rows) -> fillDatabases(catalog, rows)));
  }

  private static void fillDatabases(CatalogSnapshot catalog, SystemRows rows) {
    for (DatabaseDescriptor database : catalog.databases()) {
      var _ =
          rows.next()
              .set("datid", (long) database.id())
              .set("datname", database.name())
              .set("colocation_group", database.colocationGroup())
              .set("lease_class", DatabaseClasses.classOf(database.id()));
    }
  }

  private static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    List<Integer> shards =
        session.services().inspection() instanceof ColocationListing listing
            ? listing.colocationShards()
            : null;
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && !table.temporary()) {
        var _ =
            rows.next()
                .set("relid", (long) table.id())
                .set("schemaname", catalog.schemaName(table.schema()))
                .set("tablename", table.name())
                .set("placement", table.location().word())
                .set("mode", table.placement().mode().word())
                .set("tablespace", catalog.tablespaces().nameOf(table.group()));
        TableMove move = table.lastMove();
        if (move != null) {
          var _ =
              rows.set("moved_at", 1_000 * (move.millis() - 1_000 * Calendar.EPOCH_SECONDS))
                  .set("move_cause", move.cause().word())
                  .set("move_reason", move.reason());
        }
        if (table.colocated()) {
          var _ =
              rows.set("colocation_group", table.colocationGroup())
                  .set("shard", shards == null ? null : shards.get(table.colocationGroup()));
        }
      }
    }
  }
}
