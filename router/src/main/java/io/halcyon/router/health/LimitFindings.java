package io.halcyon.router.health;

import io.halcyon.router.admin.Finding;
import io.halcyon.sql.catalog.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Finds the databases and roles that use 90 % of a limit or more. These are notices, because a
/// limit that holds is no fault of the cluster. Stateless.
final class LimitFindings {
  private static final int SHOWN_MAX = 20;

  /// Memory and temporary files are limited on each router, and some router has at least the mean.
  private static final String QUERY =
      """
      WITH routers AS (
        SELECT greatest(count(DISTINCT router), 1) AS count FROM pg_catalog.pg_stat_activity
      ), held AS (
        SELECT id, sum(memory_bytes) AS memory, sum(temp_bytes) AS temporary
        FROM pg_catalog.halcyon_stat_usage, unnest(ARRAY[datid, usesysid]) id
        WHERE memory_bytes + temp_bytes > 0 GROUP BY id
      ), uses AS (
        SELECT kind, name, parameter, setting, maximum,
          CASE parameter WHEN '%s' THEN memory / count WHEN '%s' THEN temporary / count ELSE used END AS used
        FROM pg_catalog.halcyon_limits LEFT JOIN held USING (id), routers
      )
      SELECT format('%%s %%I', kind, name) AS holder, parameter, setting, count(*) OVER () AS total,
        floor(100 * used / greatest(maximum, 1))::text AS percent
      FROM uses WHERE used > 0 AND used >= 0.9 * maximum
      ORDER BY used / greatest(maximum, 1) DESC, holder, parameter LIMIT %d
      """
          .formatted(Limit.MEMORY.setting(), Limit.TEMPORARY_BYTES.setting(), SHOWN_MAX);

  private LimitFindings() {}

  static List<Finding> of(SqlCheck.Queries queries, Audience audience) {
    List<Map<String, String>> rows = queries.run(QUERY);
    List<Finding> findings = new ArrayList<>();
    if (audience == Audience.OPERATOR) {
      rows.stream().map(LimitFindings::finding).forEach(findings::add);
    }
    long rest =
        rows.isEmpty()
            ? 0
            : Long.parseLong(rows.getFirst().getOrDefault("total", "0")) - findings.size();
    if (rest > 0) {
      findings.add(
          new Finding(
              Finding.Severity.NOTICE,
              "tenants",
              "%slimits that are reached or nearly reached: %d"
                  .formatted(findings.isEmpty() ? "" : "more ", rest),
              "see halcyon_limits and halcyon_stat_usage"));
    }
    return findings;
  }

  private static Finding finding(Map<String, String> row) {
    String holder = row.getOrDefault("holder", "");
    return new Finding(
        Finding.Severity.NOTICE,
        holder,
        "uses %s%% of its %s (%s)"
            .formatted(row.get("percent"), row.get("parameter"), row.get("setting")),
        "its statements fail at the limit; to raise it: ALTER %s SET %s = ..."
            .formatted(holder, row.get("parameter")));
  }
}
