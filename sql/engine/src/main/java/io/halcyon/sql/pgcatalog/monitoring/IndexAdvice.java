package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.ObjectKey;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/// Produces `halcyon_index_advice`: invalid, unused and missing indexes, by the rules in
/// docs/operate/troubleshooting.md. A superuser sees all databases; other users see their own
/// tables in the current one. Partitions are evaluated together with their parent. An instance
/// serves one database in one scan.
record IndexAdvice(CatalogSnapshot catalog, StatisticsReport report, SystemRows rows) {
  /// After counters were lost, an index must have no scans for this long to be reported as unused.
  private static final Duration OBSERVED_MIN = Duration.ofDays(1);

  /// A single ad hoc query does not justify an index.
  private static final int SELECTIVE_SCANS_MIN = 3;

  private record Candidate(int table, List<String> columns) {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_012,
            "halcyon_index_advice",
            "kind text,datname name,schemaname name,relname name,indexrelname name,"
                + "since timestamptz,reason text,statement text",
            IndexAdvice::fill));
  }

  private static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    int only = user.isSuperuser() ? 0 : catalog.database().id();
    StatisticsReport report =
        StatisticsReports.fetch(StatisticsSource.Scope.OBJECTS, only, session);
    Map<ObjectKey, Counters> objects = report.objects();
    IntPredicate visible = table -> user.isSuperuser() || user.owns(table);
    for (DatabaseDescriptor database : catalog.databases()) {
      if (only == 0 || only == database.id()) {
        IndexAdvice advice = new IndexAdvice(catalog.whole().in(database.id()), report, rows);
        advice.addInvalid(visible);
        advice.addUnused(visible);
        advice.addMissing(objects, visible);
      }
    }
  }

  private Counters counters(int object) {
    return report.of(catalog.database().id(), object);
  }

  private void addInvalid(IntPredicate visible) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table && visible.test(table.id())) {
        for (IndexDescriptor index : InvalidIndexes.rebuildable(table, catalog)) {
          var _ =
              next(table)
                  .set("kind", "invalid")
                  .set("indexrelname", index.name())
                  .set(
                      "reason",
                      index.unique() || index.excludes()
                          ? "queries do not use it, and writes of new keys are refused"
                          : "queries do not use it")
                  .set("statement", "REINDEX INDEX " + qualified(table, index.name()));
        }
      }
    }
  }

  private void addUnused(IntPredicate visible) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof TableDescriptor table
          && visible.test(table.id())
          && isActive(table)) {
        table.indexes().stream()
            .filter(index -> isOptional(table, index))
            .forEach(index -> addIfUnused(table, index));
      }
    }
  }

  /// Returns whether a table is in use. The counters of an idle table are no evidence about its
  /// indexes.
  private boolean isActive(TableDescriptor table) {
    return Lists.any(
        catalog.partitions().leaves(table),
        leaf ->
            counters(leaf.id()).get(Counter.SCANS) + counters(leaf.id()).get(Counter.INSERTED) > 0
                || Lists.any(leaf.indexes(), index -> counters(index.id()).get(Counter.SCANS) > 0));
  }

  /// Returns whether an index serves only queries and can be dropped independently.
  private boolean isOptional(TableDescriptor table, IndexDescriptor index) {
    if (index.primary() || index.unique() || index.excludes() || !index.isPublic()) {
      return false;
    }
    int leading = index.written().getFirst().column();
    boolean inherited =
        table.partition() != null
            && Lists.any(
                catalog.table(table.parent()).indexes(),
                above ->
                    catalog.partitions().counterpart(table, table.parent(), above.id())
                        == index.id());
    return !inherited && !Lists.any(table.foreignKeys(), key -> key.columns().contains(leading));
  }

  private void addIfUnused(TableDescriptor table, IndexDescriptor index) {
    long zeroed =
        Math.max(
            counters(0).get(Counter.ZEROED_MILLIS),
            counters(index.id()).get(Counter.ZEROED_MILLIS));
    for (TableDescriptor leaf : catalog.partitions().leaves(table)) {
      IndexDescriptor own = catalog.partitions().indexIn(leaf, table, index);
      if (own != null && counters(own.id()).get(Counter.SCANS) > 0) {
        return;
      }
    }
    long complete = report.completeSinceMillis();
    long since = Math.max(zeroed, complete);
    var _ = next(table, since).set("indexrelname", index.name());
    if (!report.missing().isEmpty()) {
      var _ =
          rows.set("kind", "undetermined")
              .set(
                  "reason",
                  "the counts of " + String.join(", ", report.missing()) + " are missing");
    } else if (zeroed < complete && report.takenMillis() - complete < OBSERVED_MIN.toMillis()) {
      var _ =
          rows.set("kind", "undetermined")
              .set(
                  "reason",
                  "counts are complete only since "
                      + shown(since)
                      + ", when a router started or stopped");
    } else {
      var _ =
          rows.set("kind", "unused")
              .set("reason", "not scanned since " + shown(since))
              .set("statement", "DROP INDEX " + qualified(table, index.name()));
    }
  }

  private void addMissing(Map<ObjectKey, Counters> objects, IntPredicate visible) {
    Map<Candidate, Counters> candidates = new HashMap<>();
    objects.forEach((key, counters) -> {
      if (key.database() == catalog.database().id()
          && !key.columns().isEmpty()
          && catalog.find(key.object()) instanceof TableDescriptor table
          && lacksIndex(table, key.columns())) {
        Candidate candidate =
            new Candidate(
                catalog.partitions().withAncestors(table).getLast().id(),
                Lists.map(key.columns(), id -> table.columnById(id).name()));
        candidates.computeIfAbsent(candidate, _ -> new Counters()).addAll(counters.toList());
      }
    });
    long since = Math.max(report.completeSinceMillis(), counters(0).get(Counter.ZEROED_MILLIS));
    candidates.forEach((candidate, scans) -> {
      if (scans.get(Counter.SCANS) >= SELECTIVE_SCANS_MIN && visible.test(candidate.table)) {
        TableDescriptor table = catalog.table(candidate.table);
        String columns = String.join(", ", Lists.map(candidate.columns, QuotedName::of));
        var _ =
            next(table, since)
                .set("kind", "missing")
                .set(
                    "reason",
                    "%d sequential scans by %s read %d rows to find %d"
                        .formatted(
                            scans.get(Counter.SCANS),
                            columns,
                            scans.get(Counter.ROWS_READ),
                            scans.get(Counter.ROWS)))
                .set(
                    "statement",
                    "CREATE INDEX ON %s (%s)".formatted(qualified(table, table.name()), columns));
      }
    });
  }

  /// Returns whether the columns still exist, and no index begins with one of them.
  private static boolean lacksIndex(TableDescriptor table, List<Integer> columns) {
    return Lists.map(DdlDeparser.visibleColumns(table), ColumnDescriptor::id).containsAll(columns)
        && !Lists.any(
            table.indexes(),
            index -> !index.inverted() && columns.contains(index.parts().getFirst().column()));
  }

  private SystemRows next(TableDescriptor table, long sinceMillis) {
    return next(table).set("since", StatisticsReports.time(sinceMillis));
  }

  private SystemRows next(TableDescriptor table) {
    return rows.next()
        .set("datname", catalog.database().name())
        .set("schemaname", catalog.schemaName(table.schema()))
        .set("relname", table.name());
  }

  private String qualified(TableDescriptor table, String name) {
    return QuotedName.joined(List.of(catalog.schemaName(table.schema()), name));
  }

  private static Instant shown(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }
}
