package io.halcyon.cli.admin;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.admin.Finding;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the sessions that wait for locks, and the heads of their chains.
final class BlockedSessions {
  /// Shorter waits are ordinary contention.
  private static final double SECONDS_MIN = 1;

  private static final int NAMED_MAX = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String QUERY =
      """
      SELECT pid, usename, state, router, query, locked_object,
        array_to_string(pg_blocking_pids(pid), ',') AS blockers,
        coalesce(extract(epoch FROM now() - xact_start), 0)::float8 AS age,
        coalesce(extract(epoch FROM now() - waitstart), 0)::float8 AS waited
      FROM pg_catalog.pg_stat_activity LEFT JOIN (
        SELECT pid, min(locked_object) AS locked_object, min(waitstart) AS waitstart
        FROM pg_catalog.pg_locks WHERE NOT granted GROUP BY pid) waits USING (pid)
      """;

  /// @param activity who it is and what it does
  /// @param object what it waits for
  private record Session(
      int pid, String activity, List<Integer> blockers, String object, double waitedSeconds) {}

  private BlockedSessions() {}

  /// A failure becomes a finding, so that it does not hide the others.
  static List<Finding> of(HalcyonClient client) {
    try {
      return find(client.sql().with(SqlOptions.DEFAULT.withStatementTimeout(TIMEOUT)));
    } catch (HalcyonException | SqlException e) {
      return List.of(
          notice(
              "locks", "not checked: " + e.getMessage(), "see halcyon admin txn list --blocked"));
    }
  }

  private static List<Finding> find(SqlClient sql) {
    List<Finding> findings = new ArrayList<>();
    List<Session> sessions = new ArrayList<>();
    for (SqlRow row : sql.query(QUERY)) {
      if (row.isNull("pid")) {
        findings.add(
            notice(
                String.valueOf(row.getString("router")),
                "does not answer, so blocked sessions may be missing",
                "check that its process runs and can be reached"));
      } else {
        sessions.add(session(row));
      }
    }
    findings.addAll(chains(sessions));
    return findings;
  }

  private static Session session(SqlRow row) {
    double age = row.getDouble("age");
    String activity =
        String.format(
            Locale.ROOT,
            "%s%s, user %s, router %s, last statement: %.200s",
            row.getString("state"),
            age > 0 ? " (transaction open for " + Math.round(age) + " s)" : "",
            row.getString("usename"),
            row.getString("router"),
            row.getString("query"));
    List<Integer> blockers =
        Arrays.stream(Objects.requireNonNullElse(row.getString("blockers"), "").split(",", -1))
            .filter(pid -> !pid.isEmpty())
            .map(Integer::valueOf)
            .toList();
    return new Session(
        row.getInt("pid"),
        activity,
        blockers,
        Objects.requireNonNullElse(row.getString("locked_object"), "a lock"),
        row.getDouble("waited"));
  }

  /// Returns a finding for each session that blocks others and is not blocked. A cycle has no such
  /// head, and deadlock detection ends it.
  private static List<Finding> chains(List<Session> sessions) {
    Map<Integer, Session> byPid = new HashMap<>();
    Map<Integer, List<Session>> waiters = new TreeMap<>();
    for (Session session : sessions) {
      byPid.put(session.pid(), session);
      session
          .blockers()
          .forEach(pid -> waiters.computeIfAbsent(pid, _ -> new ArrayList<>()).add(session));
    }
    List<Finding> findings = new ArrayList<>();
    for (int pid : waiters.keySet()) {
      Session head = byPid.get(pid);
      List<Session> chain =
          head == null || head.blockers().isEmpty() ? behind(pid, waiters) : List.of();
      if (chain.stream().anyMatch(each -> each.waitedSeconds() >= SECONDS_MIN)) {
        findings.add(finding(head, chain));
      }
    }
    return findings;
  }

  /// Returns the direct and indirect waiters, the nearest first.
  private static List<Session> behind(int head, Map<Integer, List<Session>> waiters) {
    Map<Integer, Session> found = new LinkedHashMap<>();
    Deque<Integer> open = new ArrayDeque<>(List.of(head));
    while (!open.isEmpty()) {
      for (Session waiter : waiters.getOrDefault(open.remove(), List.of())) {
        if (found.putIfAbsent(waiter.pid(), waiter) == null) {
          open.add(waiter.pid());
        }
      }
    }
    return List.copyOf(found.values());
  }

  private static Finding finding(@Nullable Session head, List<Session> chain) {
    String blocks =
        "blocks "
            + chain.size()
            + (chain.size() == 1 ? " session: " : " sessions: ")
            + chain.stream()
                .limit(NAMED_MAX)
                .map(each ->
                    each.pid()
                        + " has waited "
                        + Math.round(each.waitedSeconds())
                        + " s for "
                        + each.object())
                .collect(Collectors.joining(", "))
            + (chain.size() > NAMED_MAX ? ", ..." : "");
    return head == null
        ? notice(
            "a job or a session of a silent router",
            blocks,
            "see halcyon admin txn list --blocked; a dead router's locks expire within 30 s")
        : notice(
            "session " + head.pid(),
            blocks + "; it is " + head.activity(),
            "have its client finish, or end it: SELECT pg_terminate_backend(" + head.pid() + ")");
  }

  private static Finding notice(String where, String what, String advice) {
    return new Finding(
        Finding.Severity.NOTICE,
        ControlCharacters.oneLine(where),
        ControlCharacters.oneLine(what),
        advice);
  }
}
