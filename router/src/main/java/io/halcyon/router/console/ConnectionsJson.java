package io.halcyon.router.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.activity.QueryTags;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.context.Sessions.Report;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Writes the SQL connections of all routers as `rows`, each with the sessions that block it.
final class ConnectionsJson {
  private static final int ROWS_MAX = 500;

  private ConnectionsJson() {}

  static String of(Sessions sessions, PhysicalClock clock) {
    // Read the clock first: healthy routers respond at once, and waiting for the others must not
    // add to the durations.
    long nowMillis = clock.millis();
    // Run both in parallel, because each waits for any unresponsive router.
    var pending = CompletableFuture.supplyAsync(sessions::list, Thread::startVirtualThread);
    Map<Integer, SortedSet<Integer>> blockers = sessions.blockers();
    Sessions.Listing listing = pending.join();
    Set<Integer> blocking = new HashSet<>();
    blockers.values().forEach(blocking::addAll);
    List<Report> shown =
        listing.sessions().stream()
            .sorted(
                Comparator.comparing((Report each) -> !blocking.contains(each.processId()))
                    .thenComparing(each -> !blockers.containsKey(each.processId()))
                    .thenComparing(each -> each.activity().state().equals("idle")))
            .limit(ROWS_MAX)
            .toList();
    return Json.object(json -> {
      Json.strings(json, "warnings", ClusterReports.unresponsiveWarning(listing.silent()));
      json.writeNumberField("total", listing.sessions().size());
      Json.objects(
          json,
          "rows",
          shown,
          each -> {
            write(json, each, nowMillis);
            json.writeArrayFieldStart("blockedBy");
            for (int pid : blockers.getOrDefault(each.processId(), Collections.emptySortedSet())) {
              json.writeNumber(pid);
            }
            json.writeEndArray();
          });
    });
  }

  private static void write(JsonGenerator json, Report session, long nowMillis) throws IOException {
    Sessions.Activity activity = session.activity();
    json.writeNumberField("pid", session.processId());
    json.writeStringField("user", session.peer().user());
    json.writeStringField("database", session.peer().database());
    json.writeStringField("application", session.peer().application());
    json.writeStringField("client", session.peer().host());
    json.writeStringField("router", session.peer().router());
    json.writeStringField("state", activity.state());
    json.writeStringField("waitsFor", activity.waitsFor());
    json.writeStringField("sql", activity.statement());
    json.writeStringField("tags", QueryTags.format(new TreeMap<>(activity.tags())));
    json.writeNumberField("stateMillis", Math.max(0, nowMillis - activity.changedMillis()));
    if (activity.transactionMillis() != 0) {
      json.writeNumberField(
          "transactionMillis", Math.max(0, nowMillis - activity.transactionMillis()));
    }
  }
}
