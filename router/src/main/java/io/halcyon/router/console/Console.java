package io.halcyon.router.console;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.UndoRingChange;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Area;
import io.halcyon.router.activity.ClusterEvents;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.http.HttpPage;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Serves the console: `/` and what it asks for. The overview has no keys and no statements and
/// changes nothing, so it is for anybody who gets the metrics; the rest is for who may administer
/// the cluster. Thread-safe.
public final class Console {
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);

  /// However many browsers look, the nodes are asked once in this time.
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final ClusterAdmin admin;
  private final ClusterEvents events;
  private final Activity activity;
  private final PhysicalClock clock;
  private @Nullable HttpPage latest;
  private long askedNanos;

  public Console(ClusterAdmin admin, ClusterEvents events, Activity activity, PhysicalClock clock) {
    this.admin = admin;
    this.events = events;
    this.activity = activity;
    this.clock = clock;
  }

  /// Adds the pages that are for anybody.
  public void addOverview(HttpEndpoints.Builder pages) {
    HttpPage page = new HttpPage(200, "text/html; charset=utf-8", text("console.html"));
    HttpPage script = new HttpPage(200, "text/javascript; charset=utf-8", text("console.js"));
    pages
        .page("/", () -> page)
        .page("/console.js", () -> script)
        .page("/cluster.json", this::state)
        .page(
            "/activity.json",
            () ->
                HttpPage.text(
                    403,
                    "Statements, conflicts and controls are for superusers, over HTTPS: see router.console.https-port.\n"));
  }

  /// Adds all pages and actions.
  public void addAll(HttpEndpoints.Builder pages) {
    addOverview(pages);
    var undo = ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()).build();
    pages
        .page("/activity.json", () -> HttpPage.json(activity.json()))
        .action("/rebalance/pause", () -> order(() -> pause(true)))
        .action("/rebalance/resume", () -> order(() -> pause(false)))
        .action("/rebalance/undo", () -> order(() -> admin.changeRing(undo, ORDER_TIMEOUT)));
  }

  private void pause(boolean paused) {
    admin.rebalance(SetRebalanceRequest.newBuilder().setPaused(paused).build(), ORDER_TIMEOUT);
  }

  private static HttpPage order(Runnable order) {
    try {
      order.run();
      return HttpPage.text(200, "done\n");
    } catch (HalcyonException e) {
      return failed(e.failure());
    }
  }

  private static HttpPage failed(Failure failure) {
    return HttpPage.text(failure instanceof Failure.Invalid ? 409 : 503, failure.message() + "\n");
  }

  /// Returns what lets superusers in, by their passwords.
  public static HttpEndpoints.Gate superusers(Access access) {
    return (login, from) -> {
      if (login == null) {
        return Optional.of(HttpPage.text(401, "log in as a superuser\n"));
      }
      try {
        access.require(access.admit(login, from), Area.ADMINISTRATION);
        return Optional.empty();
      } catch (SqlError refused) {
        // Also for want of privileges: only then a browser asks for another name.
        return Optional.of(HttpPage.text(401, refused.getMessage() + "\n"));
      } catch (HalcyonException e) {
        return Optional.of(failed(e.failure()));
      }
    };
  }

  private static byte[] text(String name) {
    try (InputStream page = Console.class.getResourceAsStream(name)) {
      if (page == null) {
        throw new IllegalStateException("the router was built without " + name);
      }
      return page.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized HttpPage state() {
    HttpPage known = latest;
    long now = clock.monotonicNanos();
    if (known == null || now - askedNanos > FRESH.toNanos()) {
      known = HttpPage.json(ClusterJson.of(admin.cluster(), events.events()));
      latest = known;
      askedNanos = clock.monotonicNanos();
    }
    return known;
  }
}
