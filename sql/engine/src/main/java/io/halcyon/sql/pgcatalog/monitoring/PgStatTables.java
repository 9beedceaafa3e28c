package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Produces the `pg_stat` and `pg_statio` views of tables, indexes and sequences. Counters of
/// events that never occur here, such as vacuums, are 0; those that are not measured, such as block
/// reads, are NULL. Stateless.
final class PgStatTables {
  private PgStatTables() {}

  static List<SystemTable> tables() {
    return Stream.of("all", "user")
        .flatMap(whose ->
            Stream.of(
                SystemTable.of(
                    "pg_catalog.pg_stat_" + whose + "_tables", PgStatTables::tableCounts),
                SystemTable.of(
                    "pg_catalog.pg_stat_" + whose + "_indexes", PgStatTables::indexCounts),
                SystemTable.of(
                    "pg_catalog.pg_statio_" + whose + "_tables",
                    (catalog, _, rows) -> names(TableDescriptor.class, catalog, rows)),
                SystemTable.of(
                    "pg_catalog.pg_statio_" + whose + "_sequences",
                    (catalog, _, rows) -> names(SequenceDescriptor.class, catalog, rows)),
                SystemTable.of(
                    "pg_catalog.pg_statio_" + whose + "_indexes",
                    (catalog, _, rows) -> forEachIndex(catalog, rows, _ -> {}))))
        .toList();
  }

  private static void names(
      Class<? extends Relation> kind, CatalogSnapshot catalog, SystemRows rows) {
    catalog.all().stream()
        .filter(kind::isInstance)
        .forEach(each -> named(kind.cast(each), catalog, rows));
  }

  private static SystemRows named(Relation relation, CatalogSnapshot catalog, SystemRows rows) {
    return rows.next()
        .set("relid", relation.id())
        .set("schemaname", catalog.schemaName(relation.schema()))
        .set("relname", relation.name());
  }

  private static void forEachIndex(
      CatalogSnapshot catalog, SystemRows rows, Consumer<IndexDescriptor> rest) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && !table.partitioned()) {
        for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
          var _ =
              named(table, catalog, rows)
                  .set("indexrelid", index.id())
                  .set("indexrelname", index.name());
          rest.accept(index);
        }
      }
    }
  }

  private static IntFunction<Counters> counters(CatalogSnapshot catalog, SessionContext session) {
    int database = catalog.database().id();
    StatisticsReport report =
        StatisticsReports.fetch(StatisticsSource.Scope.OBJECTS, database, session);
    return object -> report.of(database, object);
  }

  private static void indexCounts(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    IntFunction<Counters> counters = counters(catalog, session);
    forEachIndex(
        catalog,
        rows,
        index -> {
          Counters own = counters.apply(index.id());
          var _ =
              rows.set("idx_scan", own.get(Counter.SCANS))
                  .set("idx_tup_read", own.get(Counter.ROWS_READ))
                  .set("idx_tup_fetch", own.get(Counter.ROWS_FETCHED));
        });
  }

  private static void tableCounts(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    IntFunction<Counters> counters = counters(catalog, session);
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table) {
        Counters own = counters.apply(table.id());
        List<Counters> indexes =
            Lists.map(DdlDeparser.visibleIndexes(table), index -> counters.apply(index.id()));
        TableStatistics analyzed = session.services().inspection().statistics(table.id());
        long added = Math.max(0, own.get(Counter.INSERTED) - own.get(Counter.DELETED));
        var _ =
            named(table, catalog, rows)
                .set("seq_scan", own.get(Counter.SCANS))
                .set("seq_tup_read", own.get(Counter.ROWS_READ))
                .set("idx_scan", sum(indexes, Counter.SCANS))
                .set("idx_tup_fetch", sum(indexes, Counter.ROWS_FETCHED))
                .set("n_tup_ins", own.get(Counter.INSERTED))
                .set("n_tup_upd", own.get(Counter.UPDATED))
                .set("n_tup_del", own.get(Counter.DELETED))
                .set("n_live_tup", analyzed == null ? added : analyzed.rows())
                .set("analyze_count", own.get(Counter.ANALYZES))
                .set("autoanalyze_count", own.get(Counter.AUTO_ANALYZES))
                .set("last_analyze", StatisticsReports.time(own.get(Counter.ANALYZED_MILLIS)))
                .set(
                    "last_autoanalyze",
                    StatisticsReports.time(own.get(Counter.AUTO_ANALYZED_MILLIS)))
                .all(
                    0L,
                    "n_tup_hot_upd",
                    "n_dead_tup",
                    "n_ins_since_vacuum",
                    "vacuum_count",
                    "autovacuum_count");
      }
    }
  }

  /// As in PostgreSQL, NULL for a table without indexes.
  private static @Nullable Long sum(List<Counters> indexes, Counter counter) {
    return indexes.stream().map(each -> each.get(counter)).reduce(Long::sum).orElse(null);
  }
}
