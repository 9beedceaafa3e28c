package io.halcyon.router.health;

import io.halcyon.core.runtime.Lists;
import io.halcyon.router.admin.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Turns `halcyon_index_advice` into findings. Stateless.
final class IndexFindings {
  private static final int SHOWN_MAX = 20;
  private static final String QUERY =
      """
      SELECT kind, reason, statement, format('%I', datname) AS database,
             format('%I.%I', schemaname, coalesce(indexrelname, relname)) AS object
      FROM pg_catalog.halcyon_index_advice ORDER BY kind, database, object, statement
      """;

  private IndexFindings() {}

  static List<Finding> of(SqlCheck.Queries queries, Audience audience) {
    List<Map<String, String>> rows = queries.run(QUERY);
    List<Map<String, String>> invalid =
        Lists.filter(rows, row -> "invalid".equals(row.get("kind")));
    List<Map<String, String>> advised =
        Lists.filter(
            rows, row -> row.containsKey("statement") && !"invalid".equals(row.get("kind")));
    List<Map<String, String>> open = Lists.filter(rows, row -> !row.containsKey("statement"));
    List<Finding> findings = new ArrayList<>();
    int shown = audience == Audience.PUBLIC ? 0 : SHOWN_MAX;
    invalid.stream().limit(shown).map(IndexFindings::invalid).forEach(findings::add);
    if (invalid.size() > shown) {
      findings.add(
          new Finding(
              Finding.Severity.WARNING,
              "indexes",
              (invalid.size() - shown)
                  + (shown == 0 ? "" : " more")
                  + " are invalid until they are rebuilt",
              "list them with SELECT * FROM halcyon_index_advice"));
    }
    advised.stream().limit(shown).map(IndexFindings::finding).forEach(findings::add);
    if (advised.size() > shown) {
      findings.add(
          notice(
              "indexes",
              (advised.size() - shown) + (shown == 0 ? "" : " more") + " are missing or unused",
              "list them with SELECT * FROM halcyon_index_advice"));
    }
    if (!open.isEmpty()) {
      findings.add(
          notice(
              "indexes",
              "the use of %d is undetermined: %s"
                  .formatted(open.size(), open.getFirst().get("reason")),
              "check again after a day in which all routers have been counting"));
    }
    return findings;
  }

  private static Finding invalid(Map<String, String> row) {
    return new Finding(
        Finding.Severity.WARNING,
        where(row),
        "invalid index, which an earlier release has computed: " + row.get("reason"),
        ("a job rebuilds it; if SHOW JOBS shows that it has failed, delete the duplicates and run %s; "
                + "or drop the index, correct the rows and create it again")
            .formatted(row.get("statement")));
  }

  private static String where(Map<String, String> row) {
    return row.get("object") + " in database " + row.get("database");
  }

  private static Finding finding(Map<String, String> row) {
    String where = where(row);
    String reason = row.get("reason");
    String statement = row.get("statement");
    return "unused".equals(row.get("kind"))
        ? notice(
            where,
            "unused index, " + reason,
            "if all your workloads have run since then: " + statement)
        : notice(where, "missing index: " + reason, "consider: " + statement);
  }

  private static Finding notice(String where, String what, String advice) {
    return new Finding(Finding.Severity.NOTICE, where, what, advice);
  }
}
