package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.IndexDeparser;
import io.halcyon.sql.pgcatalog.deparse.ViewDeparser;
import java.util.List;

/// Produces PostgreSQL's convenience views, such as `pg_tables` and `pg_indexes`, and
/// `pg_sequence`. Stateless.
final class PgViews {
  private PgViews() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_tables", PgViews::tables),
        SystemTable.of("pg_catalog.pg_indexes", PgViews::indexes),
        SystemTable.of("pg_catalog.pg_views", PgViews::views),
        SystemTable.of("pg_catalog.pg_matviews", PgViews::materialized),
        SystemTable.of("pg_catalog.pg_sequence", PgViews::sequence),
        SystemTable.of("pg_catalog.pg_sequences", PgViews::sequences));
  }

  private static void tables(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemTable table : Lists.filter(SystemTables.all(), each -> !each.view())) {
      var _ =
          rows.next()
              .set("schemaname", table.relation().schema())
              .set("tablename", table.relation().name())
              .set("tableowner", AclColumns.name(RoleDescriptor.FIRST, catalog, session))
              .all(false, "hasindexes", "hastriggers", "rowsecurity", "hasrules");
    }
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && table.materialized() == null) {
        boolean keys = !table.foreignKeys().isEmpty() || !catalog.referring(table.id()).isEmpty();
        var _ =
            rows.next()
                .set("schemaname", catalog.schemaName(table.schema()))
                .set("tablename", table.name())
                .set("tablespace", PgTablespaces.name(table, catalog))
                .set("tableowner", AclColumns.ownerName(table.id(), catalog, session))
                .set("hasindexes", !DdlDeparser.visibleIndexes(table).isEmpty())
                .set("hastriggers", keys || !table.triggers().isEmpty())
                .set("rowsecurity", table.security().enabled())
                .set("hasrules", false);
      }
    }
  }

  private static void indexes(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table) {
        for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
          var _ =
              rows.next()
                  .set("schemaname", catalog.schemaName(table.schema()))
                  .set("tablename", table.name())
                  .set("tablespace", PgTablespaces.name(table, catalog))
                  .set("indexname", index.name())
                  .set(
                      "indexdef",
                      IndexDeparser.index(index.id(), 0, session.searchPath(), catalog));
        }
      }
    }
  }

  private static void views(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemTable view : Lists.filter(SystemTables.all(), SystemTable::view)) {
      var _ =
          rows.next()
              .set("schemaname", view.relation().schema())
              .set("viewname", view.relation().name())
              .set("viewowner", AclColumns.name(RoleDescriptor.FIRST, catalog, session));
    }
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof ViewDescriptor view) {
        var _ =
            rows.next()
                .set("schemaname", catalog.schemaName(view.schema()))
                .set("viewname", view.name())
                .set("viewowner", AclColumns.ownerName(view.id(), catalog, session))
                .set("definition", ViewDeparser.of(view, catalog, session));
      }
    }
  }

  private static void materialized(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && table.materialized() != null) {
        var _ =
            rows.next()
                .set("schemaname", catalog.schemaName(table.schema()))
                .set("matviewname", table.name())
                .set("tablespace", PgTablespaces.name(table, catalog))
                .set("matviewowner", AclColumns.ownerName(table.id(), catalog, session))
                .set("hasindexes", !DdlDeparser.visibleIndexes(table).isEmpty())
                .set("ispopulated", table.materialized().populated())
                .set("definition", ViewDeparser.of(table, catalog, session));
      }
    }
  }

  private static void sequence(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SequenceInspector inspector = new SequenceInspector(catalog, session);
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof SequenceDescriptor sequence) {
        var _ =
            rows.next()
                .set("seqrelid", sequence.id())
                .set("seqtypid", sequence.type())
                .set("seqstart", sequence.start())
                .set("seqincrement", sequence.increment())
                .set("seqmax", sequence.max())
                .set("seqmin", sequence.min())
                .set("seqcache", sequence.cache())
                .set("seqcycle", sequence.cycle());
      }
    }
  }

  private static void sequences(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SequenceInspector inspector = new SequenceInspector(catalog, session);
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof SequenceDescriptor sequence) {
        var _ =
            rows.next()
                .set("schemaname", catalog.schemaName(sequence.schema()))
                .set("sequencename", sequence.name())
                .set("sequenceowner", AclColumns.ownerName(sequence.id(), catalog, session))
                .set("data_type", sequence.type())
                .set("start_value", sequence.start())
                .set("min_value", sequence.min())
                .set("max_value", sequence.max())
                .set("increment_by", sequence.increment())
                .set("cycle", sequence.cycle())
                .set("cache_size", sequence.cache())
                .set("last_value", inspector.visibleLastValue(sequence));
      }
    }
  }
}
