package io.halcyon.cli.admin;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.admin.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Turns `halcyon_index_advice` into findings of `doctor`. Stateless.
final class IndexFindings {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int SHOWN_MAX = 20;
  private static final String QUERY =
      """
      SELECT kind, reason, statement, format('%I', datname) AS database,
             format('%I.%I', schemaname, coalesce(indexrelname, relname)) AS object
      FROM pg_catalog.halcyon_index_advice ORDER BY kind, database, object, statement
      """;

  private IndexFindings() {}

  /// A failure becomes a finding, so that it does not hide the others.
  static List<Finding> of(HalcyonClient client) {
    try {
      return of(client.sql().with(SqlOptions.DEFAULT.withStatementTimeout(TIMEOUT)).query(QUERY));
    } catch (HalcyonException | SqlException e) {
      return List.of(
          notice("indexes", "not checked: " + e.getMessage(), "run halcyon doctor again later"));
    }
  }

  private static List<Finding> of(List<SqlRow> rows) {
    List<SqlRow> advised = rows.stream().filter(row -> !row.isNull("statement")).toList();
    List<SqlRow> open = rows.stream().filter(row -> row.isNull("statement")).toList();
    List<Finding> findings = new ArrayList<>();
    advised.stream().limit(SHOWN_MAX).map(IndexFindings::finding).forEach(findings::add);
    if (advised.size() > SHOWN_MAX) {
      findings.add(
          notice(
              "indexes",
              (advised.size() - SHOWN_MAX) + " more are missing or unused",
              "list them with SELECT * FROM halcyon_index_advice"));
    }
    if (!open.isEmpty()) {
      findings.add(
          notice(
              "indexes",
              "the use of %d is undetermined: %s"
                  .formatted(open.size(), open.getFirst().getString("reason")),
              "check again after a day in which all routers have been counting"));
    }
    return findings;
  }

  private static Finding finding(SqlRow row) {
    String where = row.getString("object") + " in database " + row.getString("database");
    String reason = row.getString("reason");
    String statement = row.getString("statement");
    return "unused".equals(row.getString("kind"))
        ? notice(
            where,
            "unused index, " + reason,
            "if all your workloads have run since then: " + statement)
        : notice(where, "missing index: " + reason, "consider: " + statement);
  }

  private static Finding notice(String where, String what, String advice) {
    return new Finding(
        Finding.Severity.NOTICE,
        ControlCharacters.oneLine(where),
        ControlCharacters.oneLine(what),
        ControlCharacters.oneLine(advice));
  }
}
