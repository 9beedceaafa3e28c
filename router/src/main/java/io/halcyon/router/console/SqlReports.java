package io.halcyon.router.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.activity.Redaction;
import io.halcyon.router.health.ErrorNames;
import io.halcyon.router.health.ReplicationStatus;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.router.sql.SystemQueries;
import io.halcyon.router.sql.SystemQueries.Result;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Produces the console's documents about SQL: the first `rows` of a `total`, and `warnings`. They
/// come from the same views that an operator queries, so the two agree. Thread-safe; blocks.
public final class SqlReports {
  /// To a session without a role, `pg_roles` shows the first role under the session's name.
  private static final String STATEMENTS =
      """
      SELECT query AS sql, CASE userid WHEN %d THEN '%s' ELSE rolname END AS "user",
        datname AS database, calls, rows, retries,
        total_exec_time AS "totalMillis", mean_exec_time AS "meanMillis",
        max_exec_time AS "maxMillis", shards::float8 / nullif(calls, 0) AS "fanOut",
        count(*) OVER () AS total
      FROM pg_stat_statements s
        LEFT JOIN pg_roles r ON r.oid = s.userid LEFT JOIN pg_database d ON d.oid = s.dbid
      ORDER BY total_exec_time DESC LIMIT 200
      """
          .formatted(RoleDescriptor.FIRST.id(), RoleDescriptor.FIRST.name());

  private static final String TABLES =
      """
      SELECT relid, schemaname AS schema, relname AS name, n_live_tup AS rows,
        seq_scan AS "seqScans", idx_scan AS "indexScans",
        seq_tup_read + coalesce(idx_tup_fetch, 0) AS read,
        n_tup_ins AS inserted, n_tup_upd AS updated, n_tup_del AS deleted, count(*) OVER () AS total,
        placement, move_reason AS "moveReason"
      FROM pg_stat_user_tables LEFT JOIN halcyon_table_placement USING (relid, schemaname)
      ORDER BY seq_tup_read + coalesce(idx_tup_fetch, 0) + n_tup_ins + n_tup_upd + n_tup_del
        DESC NULLS LAST, schemaname, relname
      LIMIT 100
      """;

  /// Each size is a request to every shard, so sizes are taken after the limit.
  private static final String TABLES_WITH_SIZES =
      "SELECT *, pg_total_relation_size(relid) AS bytes FROM (" + TABLES + ") busiest";

  /// Omits the error message, which can quote a row. The job of a subscription keeps running while
  /// an error has stopped the subscription, so the subscription's state is shown.
  private static final String JOBS =
      """
      SELECT job_id AS id, kind, coalesce(target, table_name::text) AS subject, user_name AS "user", statement AS sql,
        CASE WHEN status = 'running' AND s.state IN ('stopped', 'retrying') THEN s.state
          WHEN status = 'running' AND j.error IS NOT NULL THEN 'retrying'
          ELSE status END AS status,
        status = 'running' AND j.error_code IS NOT NULL AS blocked, high_water IS NOT NULL AS "hasHighWater",
        bytes_done AS bytes, j.lag_seconds AS "lagSeconds",
        rows_done AS rows, fraction_completed AS fraction, j.error IS NOT NULL AS "hasError",
        coalesce(s.error_code, j.error_code) AS "errorCode", s.error_table AS "errorTable",
        date_part('epoch', created) * 1000 AS "createdMillis",
        date_part('epoch', coalesce(finished, now()) - created) * 1000 AS millis,
        count(*) OVER () AS total
      FROM halcyon_jobs j LEFT JOIN halcyon_subscriptions s USING (job_id)
      ORDER BY finished IS NULL DESC, job_id DESC LIMIT 200
      """;

  private static final String SCHEDULES =
      """
      SELECT jobid AS id, coalesce(jobname, '') AS name, datname::text AS database, username::text AS "user", failures,
        last_error_code AS "errorCode", overdue_seconds AS "overdueSeconds", count(*) OVER () AS total
      FROM halcyon_schedules ORDER BY failures DESC, datname, jobid LIMIT 200
      """;

  /// The rows of key-value callers have no database.
  private static final String TENANTS =
      """
      SELECT datid, usesysid, datname::text AS database, usename::text AS "user", load, running,
        statements_per_second AS "statementRate", rows_read_per_second AS "readRate",
        rows_written_per_second AS "writeRate", memory_bytes AS memory, temp_bytes AS temporary,
        statements, failed, total_time AS "totalMillis", spilled_bytes AS spilled,
        count(*) OVER () AS total
      FROM halcyon_stat_usage ORDER BY load DESC, total_time DESC LIMIT 100
      """;

  private static final String DATABASES =
      """
      SELECT datid, datname::text AS database, stored_bytes AS bytes, load, statements,
        total_time AS "totalMillis", count(*) OVER () AS total
      FROM halcyon_stat_database_usage ORDER BY stored_bytes DESC, datname LIMIT 100
      """;

  private final SqlServices services;
  private final SystemQueries queries;
  private final Supplier<CatalogSnapshot> catalog;

  public SqlReports(SqlServices services, Supplier<CatalogSnapshot> catalog) {
    this.services = services;
    this.queries = new SystemQueries(services);
    this.catalog = catalog;
  }

  String connections() {
    return ConnectionsJson.of(services.clusterSessions(), services.clock());
  }

  String statements() {
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, STATEMENTS)));
  }

  String tenants() {
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, TENANTS)));
  }

  String databases() {
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, DATABASES)));
  }

  String jobs() {
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, JOBS)));
  }

  String schedules() {
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, SCHEDULES)));
  }

  String subscriptions() {
    return listing(ReplicationStatus.SUBSCRIPTION_COLUMNS, "halcyon_subscriptions");
  }

  String slots() {
    return listing(ReplicationStatus.SLOT_COLUMNS, "pg_replication_slots");
  }

  private String listing(String columns, String view) {
    String query =
        "SELECT %s, count(*) OVER () AS total FROM %s ORDER BY 2, 1 LIMIT 200"
            .formatted(columns, view);
    return Json.object(json -> write(json, queries.run(DatabaseDescriptor.FIRST, query)));
  }

  /// Runs a query of a health check; see `SqlCheck.Queries`.
  public List<Map<String, String>> check(String sql) {
    try {
      return queries.run(DatabaseDescriptor.FIRST, sql).rows().stream()
          .map(row ->
              row.entrySet().stream()
                  .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toString())))
          .toList();
    } catch (SqlError e) {
      throw new HalcyonException(new Failure.Unavailable(e.message()), e);
    }
  }

  /// Returns the table statistics of a database, the name of that `database`, and all `databases`.
  ///
  /// @param name the database; if it is empty or has been dropped, the default database is shown
  String tables(String name) {
    CatalogSnapshot snapshot = catalog.get().whole();
    DatabaseDescriptor named = snapshot.database(name);
    DatabaseDescriptor database = named == null ? snapshot.database() : named;
    return Json.object(json -> {
      json.writeStringField("database", database.name());
      Json.strings(
          json,
          "databases",
          snapshot.databases().stream().map(DatabaseDescriptor::name).sorted().toList());
      write(json, tablesOf(database));
    });
  }

  private Result tablesOf(DatabaseDescriptor database) {
    try {
      return queries.run(database, TABLES_WITH_SIZES);
    } catch (SqlError e) {
      Result counters = queries.run(database, TABLES);
      List<String> warnings = new ArrayList<>(counters.warnings());
      warnings.add("Table sizes are unavailable: " + e.message());
      return new Result(counters.rows(), warnings);
    }
  }

  private static void write(JsonGenerator json, Result result) throws IOException {
    List<Map<String, Object>> rows = result.rows();
    Json.strings(json, "warnings", result.warnings());
    json.writeObjectField("total", rows.isEmpty() ? 0 : rows.getFirst().get("total"));
    Json.objects(
        json,
        "rows",
        rows,
        row -> {
          for (Map.Entry<String, Object> column : row.entrySet()) {
            switch (column.getKey()) {
              case "total" -> {}
              case "sql" ->
                  json.writeStringField("sql", Redaction.of(column.getValue().toString()));
              case "errorCode" -> {
                json.writeStringField("errorCode", column.getValue().toString());
                json.writeStringField("errorName", ErrorNames.of(column.getValue().toString()));
              }
              default -> json.writeObjectField(column.getKey(), column.getValue());
            }
          }
        });
  }
}
