package io.halcyon.sql.kernel;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.StatementKey;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The functions that reset statistics, and others that monitoring tools call.
final class StatisticsFunctions {
  private static final String VOID = "";

  private StatisticsFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "pg_stat_statements_reset",
        (a, session) ->
            resetStatements(
                (Long) requireNonNull(a[0]),
                (Long) requireNonNull(a[1]),
                (Long) requireNonNull(a[2]),
                session));
    table.any("pg_stat_reset", (_, session) -> resetDatabase(session));
    table.oneIn("pg_stat_reset_single_table_counters", StatisticsFunctions::resetObject);
    table.any(
        "pg_stat_reset_subscription_stats",
        (a, session) -> {
          var _ = forReset("pg_stat_reset_subscription_stats", session);
          session.services().inspection().resetSubscriptionStatistics((Long) a[0]);
          return VOID;
        });
    table.vectors("pg_stat_get_numscans", StatisticsFunctions::scans);
    // Counts are neither buffered by sessions nor cached by transactions.
    table.any("pg_stat_force_next_flush", (_, _) -> VOID);
    table.any("pg_stat_clear_snapshot", (_, _) -> VOID);
    table.any(
        "pg_postmaster_start_time",
        (_, session) ->
            Calendar.ofUnixMillis(
                session.services().activity().sessions().statistics().startedMillis()));
    // These return NULL, as on a PostgreSQL primary.
    for (String name :
        List.of(
            "pg_last_xact_replay_timestamp", "pg_last_wal_receive_lsn", "pg_last_wal_replay_lsn")) {
      table.any(name, (_, _) -> null);
    }
  }

  /// Asks the cluster once for all rows of a batch.
  private static Vector scans(Vector[] arguments, int rows, SessionContext session) {
    int database = database(session);
    StatisticsReport report =
        StatisticsReports.fetch(StatisticsSource.Scope.OBJECTS, database, session);
    VectorBuilder counts = new VectorBuilder(PhysicalType.LONG, rows);
    for (int i = 0; i < rows; i++) {
      counts.add(
          arguments[0].get(i) instanceof Long oid
              ? report.of(database, oid.intValue()).get(Counter.SCANS)
              : null);
    }
    return counts.build();
  }

  private static String resetStatements(
      long user, long database, long fingerprint, SessionContext session) {
    StatisticsSource source = forReset("pg_stat_statements_reset", session);
    String name = user == 0 ? "" : session.services().displayNames().roleName(user, session);
    return name == null
        ? VOID
        : warnOfMissed(
            source.resetStatements(new StatementKey(name, (int) database, fingerprint)), session);
  }

  /// Key-value callers have no database, so their usage is reset with the default one.
  private static String resetDatabase(SessionContext session) {
    StatisticsSource source = forReset("pg_stat_reset", session);
    int database = database(session);
    Set<String> missed = new LinkedHashSet<>(source.resetObject(database, 0));
    if (database == DatabaseDescriptor.FIRST_ID) {
      missed.addAll(source.resetObject(0, 0));
    }
    return warnOfMissed(List.copyOf(missed), session);
  }

  private static String resetObject(Long oid, SessionContext session) {
    StatisticsSource source = forReset("pg_stat_reset_single_table_counters", session);
    return oid == 0
        ? VOID
        : warnOfMissed(source.resetObject(database(session), oid.intValue()), session);
  }

  private static int database(SessionContext session) {
    return requireNonNull(session.services().lastCatalogView()).snapshot().database().id();
  }

  private static StatisticsSource forReset(String function, SessionContext session) {
    boolean allowed = session.services().privileges().mayExecute(function);
    session.services().identity().auditHook().onAccess("EXECUTE", function, allowed);
    if (!allowed) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for function " + function);
    }
    session.services().inputs().preventReplay("it has reset statistics");
    return session.services().activity().sessions().statistics();
  }

  private static String warnOfMissed(List<String> missed, SessionContext session) {
    if (!missed.isEmpty()) {
      session
          .services()
          .notices()
          .send(
              new SqlError(
                  SqlState.WARNING, "statistics were not reset at " + String.join(", ", missed)));
    }
    return VOID;
  }
}
