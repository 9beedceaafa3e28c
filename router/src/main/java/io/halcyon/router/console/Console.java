package io.halcyon.router.console;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.UndoRingChange;
import io.halcyon.router.activity.ClusterEvents;
import io.halcyon.router.activity.RouterPresence;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.TableMoves;
import io.halcyon.router.health.Audience;
import io.halcyon.router.health.HealthChecks;
import io.halcyon.router.health.SqlCheck;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.http.HttpPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the console: `/` and the documents that it fetches. The overview is read-only and has no
/// statements, names or keys, so it is as public as the metrics. Everything else requires
/// administrative privileges. Thread-safe.
public final class Console {
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SHORT_LIFETIME = Duration.ofSeconds(1);
  private static final Duration LONG_LIFETIME = Duration.ofSeconds(3);
  private static final Duration MISSING_ROUTER_WARNING = Duration.ofMinutes(10);
  private static final String TABLES = "/tables.json";
  private static final List<String> SCRIPTS =
      List.of("console.js", "dom.js", "cluster.js", "chart.js", "history.js", "sql.js");
  private static final HttpPage FORBIDDEN =
      HttpPage.text(
          403,
          "Statements, connections, tenants, tables, jobs and controls are for superusers, over HTTPS: see router.console.https-port.\n");

  private final ClusterAdmin admin;
  private final SqlReports sql;
  private final ConsoleAccess access;
  private final PhysicalClock clock;
  private final Map<String, Supplier<HttpPage>> overview;
  private final Map<String, Supplier<HttpPage>> privileged;
  private final Map<SqlCheck, RecentFindings> sqlFindings = new ConcurrentHashMap<>();
  private String tablesDatabase = ""; // guarded by this
  private @Nullable CachedPage tables; // guarded by this

  public Console(
      ClusterAdmin admin,
      ClusterEvents events,
      Activity activity,
      ClusterReports cluster,
      SqlReports sql,
      ConsoleAccess access,
      PhysicalClock clock) {
    this.admin = admin;
    this.sql = sql;
    this.access = access;
    this.clock = clock;
    this.overview =
        Map.of(
            "/cluster.json",
            new CachedPage(clock, SHORT_LIFETIME, () -> clusterJson(events)),
            "/history.json",
            new CachedPage(
                clock,
                LONG_LIFETIME,
                () -> cluster.historyJson(clock.millis(), events.routers()::isReplaced)));
    this.privileged =
        Map.ofEntries(
            Map.entry("/privileged.json", () -> HttpPage.json("true")),
            Map.entry("/activity.json", () -> HttpPage.json(activity.json())),
            Map.entry(
                "/cluster-activity.json",
                new CachedPage(clock, SHORT_LIFETIME, cluster::activityJson)),
            Map.entry("/connections.json", new CachedPage(clock, SHORT_LIFETIME, sql::connections)),
            Map.entry("/statements.json", new CachedPage(clock, LONG_LIFETIME, sql::statements)),
            Map.entry(
                "/hot-keys.json",
                new CachedPage(
                    clock,
                    SHORT_LIFETIME,
                    () -> HotKeysJson.of(admin.cluster(), activity.keys()::of))),
            Map.entry(
                "/subscriptions.json", new CachedPage(clock, SHORT_LIFETIME, sql::subscriptions)),
            Map.entry("/slots.json", new CachedPage(clock, SHORT_LIFETIME, sql::slots)),
            Map.entry("/schedules.json", new CachedPage(clock, SHORT_LIFETIME, sql::schedules)),
            Map.entry("/jobs.json", new CachedPage(clock, SHORT_LIFETIME, sql::jobs)),
            Map.entry("/tenants.json", new CachedPage(clock, SHORT_LIFETIME, sql::tenants)),
            Map.entry("/databases.json", new CachedPage(clock, LONG_LIFETIME, sql::databases)));
  }

  private String clusterJson(ClusterEvents events) {
    long began = clock.millis();
    GetClusterResponse cluster = TableMoves.withoutNames(admin.clusterWithRouters());
    if (cluster.getState().getVersion() > 0) {
      events.routers().observe(cluster.getRouters().getRoutersList(), began);
    }
    List<Finding> checked =
        HealthChecks.run(
            cluster,
            Audience.PUBLIC,
            check ->
                sqlFindings
                    .computeIfAbsent(check, _ -> new RecentFindings(check, sql::check, clock))
                    .get());
    List<Finding> findings =
        Stream.concat(checked.stream(), events.routers().missing().stream().map(this::finding))
            .sorted(Comparator.comparing(Finding::severity))
            .toList();
    return ClusterJson.of(cluster, findings, events.events());
  }

  /// A router that was stopped on purpose looks the same, so the warning soon becomes a notice.
  private Finding finding(RouterPresence.Missing router) {
    Duration absence = Duration.ofMillis(clock.millis() - router.lastSeenMillis());
    return new Finding(
        absence.compareTo(MISSING_ROUTER_WARNING) < 0
            ? Finding.Severity.WARNING
            : Finding.Severity.NOTICE,
        "router " + router.address(),
        "has stopped, or reaches no node that answers; last seen %d min ago"
            .formatted(absence.toMinutes()),
        "restart it, unless it was stopped on purpose; it is listed for an hour");
  }

  /// Adds the pages that need no authentication.
  public void addOverview(HttpEndpoints.Builder pages) {
    pages.page("/", resource("console.html", "text/html"));
    pages.page("/console.css", resource("console.css", "text/css"));
    SCRIPTS.forEach(name -> pages.page("/" + name, resource(name, "text/javascript")));
    overview.forEach(pages::page);
    privileged.keySet().forEach(path -> pages.page(path, () -> FORBIDDEN));
    pages.page(TABLES, () -> FORBIDDEN);
  }

  /// Adds all pages and actions.
  public void addAll(HttpEndpoints.Builder pages) {
    addOverview(pages);
    privileged.forEach(pages::page);
    pages
        .page(TABLES, "database", database -> tables(database).get())
        .action("/rebalance/pause", "", (client, _) -> pause(client, true))
        .action("/rebalance/resume", "", (client, _) -> pause(client, false))
        .action("/rebalance/undo", "started", this::undo);
  }

  /// @param started identifies the change that the user saw; if empty, any change is undone
  private HttpPage undo(HttpEndpoints.Client client, String started) {
    if (!started.matches("\\d{0,18}")) {
      return HttpPage.text(400, "started must be a time in milliseconds\n");
    }
    var undo =
        UndoRingChange.newBuilder()
            .setStartedMillis(started.isEmpty() ? 0 : Long.parseLong(started));
    var request = ChangeRingRequest.newBuilder().setUndo(undo).build();
    return access.run(
        client, "Admin/ChangeRing", request, () -> admin.changeRing(request, ORDER_TIMEOUT));
  }

  private HttpPage pause(HttpEndpoints.Client client, boolean paused) {
    var request = SetRebalanceRequest.newBuilder().setPaused(paused).build();
    return access.run(
        client, "Admin/SetRebalance", request, () -> admin.rebalance(request, ORDER_TIMEOUT));
  }

  /// Returns a gate that admits superusers by password.
  public HttpEndpoints.Gate gate() {
    return access;
  }

  private static Supplier<HttpPage> resource(String name, String type) {
    try (InputStream page = Console.class.getResourceAsStream(name)) {
      if (page == null) {
        throw new IllegalStateException("the router was built without " + name);
      }
      HttpPage loaded = new HttpPage(200, type + "; charset=utf-8", page.readAllBytes());
      return () -> loaded;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Caches only the most recently requested database.
  private synchronized CachedPage tables(String database) {
    if (tables == null || !tablesDatabase.equals(database)) {
      tablesDatabase = database;
      tables = new CachedPage(clock, LONG_LIFETIME, () -> sql.tables(database));
    }
    return tables;
  }
}
