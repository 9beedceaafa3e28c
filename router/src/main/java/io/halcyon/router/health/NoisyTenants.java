package io.halcyon.router.health;

import io.halcyon.router.admin.Finding;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds a tenant, database or role that causes most of a busy cluster's load, which is the average
/// number of running statements. A cluster that serves one application has no such finding.
/// Stateless.
final class NoisyTenants {
  private static final double DOMINANT_SHARE = 0.75;

  /// A cluster is busy from the larger of these loads on.
  private static final double BUSY_LOAD = 4;

  private static final double BUSY_LOAD_PER_ROUTER = 2;

  /// Superusers in the default database, such as this check, are no tenant's neighbours.
  private static final String USAGE =
      """
      SELECT load, sum(load) OVER () AS total, statements_per_second + load > 0 AS active,
        CASE datid WHEN 0 THEN 'the key-value interface' ELSE format('database %%I', datname) END AS database,
        CASE usesysid WHEN 0 THEN 'users without a role' ELSE format('role %%I', usename) END AS role,
        datid = %d AND coalesce(rolsuper, true) AS administers
      FROM pg_catalog.halcyon_stat_usage LEFT JOIN pg_catalog.pg_roles r ON r.oid = usesysid
      ORDER BY load DESC LIMIT 2000
      """
          .formatted(DatabaseDescriptor.FIRST_ID);

  private static final String ROUTERS =
      "SELECT count(DISTINCT router) AS routers FROM pg_catalog.pg_stat_activity";

  private static final List<Function<Row, String>> GROUPINGS =
      List.of(row -> row.role() + " in " + row.database(), Row::database, Row::role);

  private record Row(
      String database, String role, double load, boolean active, boolean administers) {
    static Row of(Map<String, String> row) {
      return new Row(
          row.getOrDefault("database", ""),
          row.getOrDefault("role", ""),
          number(row, "load"),
          isTrue(row, "active"),
          isTrue(row, "administers"));
    }

    /// An idle role of the same database is more likely the same application's than a tenant's.
    boolean isNeighbourOf(Row noisy) {
      return !administers && (active || !database.equals(noisy.database));
    }
  }

  private NoisyTenants() {}

  static List<Finding> of(SqlCheck.Queries queries, Audience audience) {
    List<Map<String, String>> found = queries.run(USAGE);
    double total = found.isEmpty() ? 0 : number(found.getFirst(), "total");
    if (total < BUSY_LOAD
        || total < BUSY_LOAD_PER_ROUTER * number(queries.run(ROUTERS).getFirst(), "routers")) {
      return List.of();
    }
    List<Row> rows = found.stream().map(Row::of).toList();
    for (Function<Row, String> name : GROUPINGS) {
      for (var group : rows.stream().collect(Collectors.groupingBy(name)).entrySet()) {
        double load = group.getValue().stream().mapToDouble(Row::load).sum();
        Row busiest = group.getValue().getFirst();
        if (load >= DOMINANT_SHARE * total
            && rows.stream()
                .anyMatch(
                    row -> !name.apply(row).equals(group.getKey()) && row.isNeighbourOf(busiest))) {
          return List.of(
              finding(audience == Audience.PUBLIC ? "one tenant" : group.getKey(), load, total));
        }
      }
    }
    return List.of();
  }

  private static Finding finding(String where, double load, double total) {
    return new Finding(
        Finding.Severity.NOTICE,
        where,
        String.format(
            Locale.ROOT,
            "causes %.0f%% of the load, with %.1f statements running on average",
            100 * load / total,
            load),
        "see halcyon_stat_usage and pg_stat_activity; if other tenants suffer, lower its"
            + " halcyon.weight or set halcyon.max_statement_time");
  }

  private static double number(Map<String, String> row, String column) {
    return Double.parseDouble(row.getOrDefault(column, "0"));
  }

  /// The command gets `t`, and the console `true`.
  private static boolean isTrue(Map<String, String> row, String column) {
    return row.getOrDefault(column, "").startsWith("t");
  }
}
