package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionReport;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.subscription.ConnectionString;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The catalogs and views of subscriptions. Their state is read from the store, so all routers show
/// the same. Stateless.
final class SubscriptionRows {
  private static final double MICROS_PER_SECOND = 1e6;

  private interface Filler {
    void add(
        SubscriptionReport report,
        CatalogSnapshot catalog,
        SessionContext session,
        SystemRows rows);
  }

  private SubscriptionRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_subscription", each(SubscriptionRows::definition)),
        SystemTable.of("pg_catalog.pg_subscription_rel", each(SubscriptionRows::relations)),
        SystemTable.of("pg_catalog.pg_stat_subscription", each(SubscriptionRows::worker)),
        SystemTable.of("pg_catalog.pg_stat_subscription_stats", each(SubscriptionRows::errors)),
        SystemTable.custom(
            9_040,
            "halcyon_subscriptions",
            "subid oid,subname name,datname name,state text,job_id int4,tables int4,"
                + "tables_copied int4,applied_lsn pg_lsn,applied_through timestamptz,"
                + "lag_seconds float8,transactions int8,changes int8,missing_rows int8,"
                + "error_code text,error text,error_table text,error_key text,error_lsn pg_lsn,"
                + "error_time timestamptz",
            each(SubscriptionRows::status)),
        SystemTable.custom(
            9_041,
            "halcyon_subscription_tables",
            "subid oid,subname name,datname name,relid oid,schemaname name,tablename name,"
                + "state text,rows_copied int8,bytes_copied int8,rows_estimated int8,"
                + "snapshot_lsn pg_lsn",
            each(SubscriptionRows::copies)));
  }

  private static SystemTable.Source each(Filler filler) {
    return (catalog, session, rows) -> {
      if (session.services().inspection() instanceof SubscriptionReport.Listing listing) {
        listing
            .subscriptions(catalog)
            .forEach(report -> filler.add(report, catalog, session, rows));
      }
    };
  }

  private static @Nullable Lsn lsn(Lsn position) {
    return position.isNone() ? null : position;
  }

  private static @Nullable Long time(long micros) {
    return micros == 0 ? null : micros;
  }

  private static SystemRows next(SubscriptionReport report, SystemRows rows) {
    return rows.next()
        .set("subid", report.definition().id())
        .set("subname", report.definition().name());
  }

  private static void definition(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SubscriptionDescriptor subscription = report.definition();
    Lsn skipLsn = subscription.options().skipLsn();
    var _ =
        rows.next()
            .set("oid", subscription.id())
            .set("subdbid", subscription.database())
            .set("subskiplsn", report.progress().hasPassed(skipLsn) ? Lsn.NONE : skipLsn)
            .set("subname", subscription.name())
            .set("subowner", catalog.owner(subscription.id()).id())
            .set("subenabled", subscription.enabled())
            .all(false, "subbinary", "substream")
            .set("subtwophasestate", "d")
            .set("subdisableonerr", subscription.options().disableOnError())
            .set(
                "subconninfo",
                session.services().privileges().superuser()
                    ? ConnectionString.parse(subscription.connection()).toString()
                    : null)
            .set("subslotname", subscription.slot().name())
            .set("subsynccommit", subscription.options().synchronousCommit())
            .set("subpublications", SqlArray.of(Types.TEXT, subscription.publications()));
  }

  /// The states of a table, with PostgreSQL's letters.
  private enum TableState {
    WAITING("i"),
    COPYING("d"),
    /// The table is newer than the subscription's position.
    COPIED("s"),
    READY("r");

    private final String letter;

    TableState(String letter) {
      this.letter = letter;
    }
  }

  private static TableState stateOf(SubscriptionReport report, SubscribedTable table) {
    if (table.copied()) {
      return table.lacks(report.progress().applied().position())
          ? TableState.READY
          : TableState.COPIED;
    }
    SubscribedTable copy = report.progress().copy();
    return report.running() && copy != null && copy.table() == table.table()
        ? TableState.COPYING
        : TableState.WAITING;
  }

  private static void relations(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    if (report.definition().database() != catalog.database().id()) {
      return;
    }
    for (SubscribedTable table : report.tables()) {
      var _ =
          rows.next()
              .set("srsubid", report.definition().id())
              .set("srrelid", table.table())
              .set("srsubstate", stateOf(report, table).letter)
              .set("srsublsn", lsn(table.snapshotLsn()));
    }
  }

  /// The job's id stands for the worker's process id.
  private static void worker(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    var _ = next(report, rows);
    Job job = report.job();
    SubscriptionReport.State state = report.state();
    if (job != null
        && (state == SubscriptionReport.State.COPYING
            || state == SubscriptionReport.State.FOLLOWING)) {
      SubscriptionProgress.Applied applied = report.progress().applied();
      SubscribedTable copy = report.progress().copy();
      var _ =
          rows.set("pid", job.id())
              .set("relid", copy == null ? null : copy.table())
              .all(lsn(applied.position()), "received_lsn", "latest_end_lsn")
              .all(time(applied.throughMicros()), "last_msg_send_time", "latest_end_time")
              .set("last_msg_receipt_time", time(applied.storedMicros()));
    }
  }

  private static void errors(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SubscriptionProgress.Errors errors = report.progress().errors();
    var _ =
        next(report, rows)
            .set("apply_error_count", errors.applyCount())
            .set("sync_error_count", errors.copyCount())
            .set("stats_reset", time(errors.resetMicros()));
  }

  private static void status(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SubscriptionProgress.Applied applied = report.progress().applied();
    Job job = report.job();
    long through = applied.throughMicros();
    double lag = Math.max(0, session.times().arrivalMicros() - through) / MICROS_PER_SECOND;
    var _ =
        next(report, rows)
            .set("datname", catalog.in(report.definition().database()).database().name())
            .set("state", report.state().name().toLowerCase(Locale.ROOT))
            .set("job_id", job == null || !report.definition().enabled() ? null : job.id())
            .set("tables", report.tables().size())
            .set("tables_copied", Lists.filter(report.tables(), SubscribedTable::copied).size())
            .set("applied_lsn", lsn(applied.position()))
            .set("applied_through", time(through))
            .set("lag_seconds", through == 0 ? null : lag)
            .set("transactions", applied.transactions())
            .set("changes", applied.changes())
            .set("missing_rows", applied.missingRows());
    SubscriptionProgress.Problem problem = report.problem();
    if (problem != null) {
      var _ =
          rows.set("error_code", problem.sqlState())
              .set("error", problem.text())
              .set("error_table", problem.table())
              .set("error_key", problem.key())
              .set("error_lsn", lsn(problem.finishLsn()))
              .set("error_time", problem.micros());
    }
  }

  /// A plain role sees only the tables of its session's database, as in `pg_class`.
  private static void copies(
      SubscriptionReport report, CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    CatalogSnapshot database = catalog.in(report.definition().database());
    if (database.database().id() != catalog.database().id()
        && !session.services().privileges().superuser()) {
      return;
    }
    for (SubscribedTable stored : report.tables()) {
      TableDescriptor table = database.table(stored.table());
      TableState state = stateOf(report, stored);
      SubscribedTable shown =
          state == TableState.COPYING ? Objects.requireNonNull(report.progress().copy()) : stored;
      var _ =
          next(report, rows)
              .set("datname", database.database().name())
              .set("relid", table.id())
              .set("schemaname", database.schemaName(table.schema()))
              .set("tablename", table.name())
              .set("state", state.name().toLowerCase(Locale.ROOT))
              .set("rows_copied", shown.rows())
              .set("bytes_copied", shown.bytes())
              .set("rows_estimated", shown.rowsEstimated() < 0 ? null : shown.rowsEstimated())
              .set("snapshot_lsn", lsn(shown.snapshotLsn()));
    }
  }
}
