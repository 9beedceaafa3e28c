package io.halcyon.router.health;

import io.halcyon.router.admin.Finding;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the sessions that wait for locks, and the heads of their chains.
final class BlockedSessions {
  /// Shorter waits are ordinary contention.
  private static final double SECONDS_MIN = 1;

  /// Clients time out after about this long.
  private static final double SECONDS_URGENT = 30;

  private static final int NAMED_MAX = 10;

  private static final String QUERY =
      """
      SELECT pid, usename, state, router, query, locked_object, locktype,
        array_to_string(pg_blocking_pids(pid), ',') AS blockers,
        coalesce(extract(epoch FROM now() - xact_start), 0)::float8 AS age,
        coalesce(extract(epoch FROM now() - waitstart), 0)::float8 AS waited
      FROM pg_catalog.pg_stat_activity LEFT JOIN (
        SELECT pid, min(locked_object) AS locked_object, min(locktype) AS locktype,
          min(waitstart) AS waitstart
        FROM pg_catalog.pg_locks WHERE NOT granted GROUP BY pid) waits USING (pid)
      """;

  /// @param activity a description of the session and its last statement
  /// @param object the locked object that it waits for
  /// @param advisory whether that is an advisory lock
  private record Session(
      int pid,
      String activity,
      List<Integer> blockers,
      String object,
      boolean advisory,
      double waitedSeconds) {}

  private BlockedSessions() {}

  static List<Finding> of(SqlCheck.Queries queries, Audience audience) {
    List<Finding> findings = new ArrayList<>();
    List<Session> sessions = new ArrayList<>();
    for (Map<String, String> row : queries.run(QUERY)) {
      if (row.containsKey("pid")) {
        sessions.add(session(row));
      } else {
        findings.add(
            new Finding(
                Finding.Severity.NOTICE,
                String.valueOf(row.get("router")),
                "does not answer, so blocked sessions may be missing",
                "check that its process runs and can be reached"));
      }
    }
    findings.addAll(chains(sessions, audience));
    return findings;
  }

  private static Session session(Map<String, String> row) {
    double age = Double.parseDouble(row.getOrDefault("age", "0"));
    String activity =
        String.format(
            Locale.ROOT,
            "%s%s, user %s, router %s, last statement: %.200s",
            row.get("state"),
            age > 0 ? " (transaction open for " + Math.round(age) + " s)" : "",
            row.get("usename"),
            row.get("router"),
            row.get("query"));
    List<Integer> blockers =
        Arrays.stream(row.getOrDefault("blockers", "").split(",", -1))
            .filter(pid -> !pid.isEmpty())
            .map(Integer::valueOf)
            .toList();
    return new Session(
        Integer.parseInt(row.getOrDefault("pid", "0")),
        activity,
        blockers,
        row.getOrDefault("locked_object", "a lock"),
        "advisory".equals(row.get("locktype")),
        Double.parseDouble(row.getOrDefault("waited", "0")));
  }

  /// Returns a finding for each session that blocks others and is not blocked. A cycle has no such
  /// head, and deadlock detection ends it.
  private static List<Finding> chains(List<Session> sessions, Audience audience) {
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
        findings.add(finding(head, chain, audience));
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

  private static Finding finding(@Nullable Session head, List<Session> chain, Audience audience) {
    boolean detailed = audience == Audience.OPERATOR;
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
                        + (detailed ? each.object() : "a lock"))
                .collect(Collectors.joining(", "))
            + (chain.size() > NAMED_MAX ? ", ..." : "");
    // Applications wait for an advisory lock on purpose, as a standby does for its leader's.
    Finding.Severity severity =
        chain.stream().anyMatch(each -> !each.advisory() && each.waitedSeconds() >= SECONDS_URGENT)
            ? Finding.Severity.WARNING
            : Finding.Severity.NOTICE;
    return head == null
        ? new Finding(
            severity,
            "a job or a session of a silent router",
            blocks,
            "see halcyon admin txn list --blocked; a dead router's locks expire within 30 s")
        : new Finding(
            severity,
            "session " + head.pid(),
            detailed ? blocks + "; it is " + head.activity() : blocks,
            "have its client finish, or end it: SELECT pg_terminate_backend(" + head.pid() + ")");
  }
}
