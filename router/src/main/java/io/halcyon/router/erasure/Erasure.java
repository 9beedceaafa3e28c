package io.halcyon.router.erasure;

import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsRequest.Step;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.ErasureResult;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.router.lease.LeaseErasure;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.maintenance.SqlErasure;
import io.halcyon.sql.engine.maintenance.ViewChoices;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One run of `halcyon admin erase`; docs/internals/erasure.md explains its steps. Each leaves the
/// cluster consistent, so a run may stop anywhere, and runs may overlap.
///
/// Owned by one thread, except for {@link #cancel}.
public final class Erasure {
  private static final int REASON_CHARS_MAX = 1_000;

  /// The names of views are audited, so they are bounded like the reason.
  private static final int REQUEST_BYTES_MAX = 32 << 10;

  /// The services that all erasures of a router use.
  ///
  /// @param routers all routers, including this one
  public record Services(
      ClusterAdmin admin,
      DistributedSqlEngine engine,
      LeaseErasure leases,
      PeerRouters routers,
      AuditTrail audit,
      PhysicalClock clock) {}

  private final DistributedSqlEngine engine;
  private final LeaseErasure leases;
  private final PhysicalClock clock;
  private final ClusterSteps cluster;
  private final ErasureBlockers blockers;
  private final EraseRequest request;
  private final AuditTrail audit;
  private final Actor actor;
  private final Duration grace;
  private final ErasureRetryLoop retryLoop;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final Set<String> released = new TreeSet<>();

  /// @throws HalcyonException with `Invalid` if the request is out of bounds
  public Erasure(Services services, EraseRequest request, Actor actor, Consumer<String> progress) {
    if (request.getReason().length() > REASON_CHARS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid("the reason has more than " + REASON_CHARS_MAX + " characters"));
    }
    if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
      throw new HalcyonException(
          new Failure.Invalid("too many views are named; name their schemas or databases"));
    }
    this.engine = services.engine();
    this.leases = services.leases();
    this.clock = services.clock();
    this.cluster = new ClusterSteps(services.admin());
    this.blockers = new ErasureBlockers(services.routers());
    this.request = request;
    this.audit = services.audit();
    this.actor = actor;
    this.grace =
        duration("grace", request.getGraceMillis(), Duration.ofMinutes(1), Duration.ofHours(1));
    Duration wait =
        duration("wait", request.getWaitMillis(), Duration.ofMinutes(15), Duration.ofDays(7));
    this.retryLoop = new ErasureRetryLoop(clock, wait, progress, cancelled);
  }

  private static Duration duration(String name, long millis, Duration usual, Duration most) {
    if (millis != 0 && (millis < 1_000 || millis > most.toMillis())) {
      throw new HalcyonException(
          new Failure.Invalid(
              "%s must be from 1s to %s".formatted(name, DurationText.format(most))));
    }
    return millis == 0 ? usual : Duration.ofMillis(millis);
  }

  /// Stops the run before its next step.
  public void cancel() {
    cancelled.countDown();
  }

  /// Blocks until every replica is purged.
  ///
  /// @throws HalcyonException if the erasure is incomplete
  public ErasureResult run() {
    // No retries here, so that a cluster version that is too low fails at once.
    var _ = cluster.state();
    long requestedAt = retryLoop.call(engine::now);
    AuditAttempt attempt = attempt(requestedAt);
    Map<String, String> details = new LinkedHashMap<>();
    AuditOutcome outcome = AuditOutcome.UNKNOWN;
    try {
      ErasureResult result = erase(requestedAt);
      details.put("replicas", Integer.toString(result.getReplicas()));
      details.put(
          "olderBackups",
          Lists.map(result.getOlderBackupsList(), BackupRecord::getPlace).toString());
      details.put("removedNodes", result.getRemovedNodesList().toString());
      outcome = AuditOutcome.SUCCEEDED;
      return result;
    } catch (RuntimeException e) {
      details.put("problem", String.valueOf(e.getMessage()));
      outcome = Outcomes.of(e);
      throw e;
    } finally {
      details.put("released", released.toString());
      details.put("refreshedViews", request.getRefreshViewsList().toString());
      details.put("keptViews", request.getKeepViewsList().toString());
      attempt.end(outcome, details);
    }
  }

  private AuditAttempt attempt(long requestedAt) {
    Instant deletedBefore = Instant.ofEpochMilli(HlcTimestamp.millisOf(requestedAt));
    try {
      return audit.attempt(
          actor,
          AuditEvent.of(AuditClass.ERASURE, "History/Erase", "")
              .with("deletedBefore", deletedBefore.toString())
              .with("reason", request.getReason())
              .with("force", Boolean.toString(request.getForce())));
    } catch (SqlError notWritten) {
      throw new HalcyonException(new Failure.Unavailable(notWritten.message()), notWritten);
    }
  }

  private ErasureResult erase(long requestedAt) {
    retryLoop.run(
        () -> cluster.change(HistoryChange.newBuilder().setErasureRequested(requestedAt)));
    retryLoop.await(cluster::nodesDown);

    var sql = engine.erasure(retryLoop);
    sql.choose(new ViewChoices(request.getRefreshViewsList(), request.getKeepViewsList()));
    awaitShadowStorage(sql);
    retryLoop.reportProgress("refreshing statistics and other derived data");
    sql.deleteCopies(requestedAt);
    List<String> staleViews = sql.staleViews();
    staleViews.forEach(
        view -> retryLoop.reportProgress("not refreshed: materialized view " + view));
    awaitShadowStorage(sql);
    sql.recordDropped();
    for (long lease : retryLoop.call(leases::leasesInUse)) {
      retryLoop.run(() -> leases.erase(lease));
    }

    long horizon = chooseHorizon();
    retryLoop.reportProgress(
        "giving requests in flight " + DurationText.format(grace) + " to finish");
    retryLoop.pause(grace);
    retryLoop.await(() -> giveUpHistory(horizon));

    retryLoop.reportProgress("removing old versions");
    onShards(Step.FENCE, horizon);
    onShards(Step.SWEEP, horizon);
    sql.removeDropped(horizon);

    retryLoop.reportProgress("rewriting store files and purging Raft logs");
    long generation = retryLoop.call(engine::now);
    retryLoop.await(() -> cluster.purgeFiles(generation, retryLoop::resetTimeout));

    requireNone(staleViews);
    HistoryState history =
        retryLoop.call(
            () -> cluster.change(HistoryChange.newBuilder().setErasureCompleted(requestedAt)));
    return ErasureResult.newBuilder()
        .setDeletedBefore(requestedAt)
        .setReplicas(cluster.purgedReplicas())
        .setBackupsBefore(generation)
        .addAllOlderBackups(
            Lists.filter(
                history.getBackupsList(), backup -> backup.getOldestTimestamp() < generation))
        .setBackupsEvicted(history.getBackupsEvicted())
        .addAllReleased(released)
        .addAllRemovedNodes(cluster.removedNodes())
        .build();
  }

  /// Fails last, so that one tenant's view does not delay the purge of everything else.
  private static void requireNone(List<String> staleViews) {
    if (!staleViews.isEmpty()) {
      throw new HalcyonException(
          new Failure.DeadlineExceeded(
              "the erasure is incomplete: all else is purged, but materialized views may hold deleted data: %s. Name each in --refresh-views or --keep-views"
                  .formatted(ErasureRetryLoop.summary(staleViews))));
    }
  }

  private void awaitShadowStorage(SqlErasure sql) {
    retryLoop.await(() ->
        obstacleIf(
            sql.hasEarlierShadowStorage(),
            "an earlier load, restore or schema change is running, or was abandoned in the last ten minutes"));
  }

  /// Returns a timestamp above every deletion and request id so far, after waiting for the clock to
  /// reach it.
  private long chooseHorizon() {
    long now = retryLoop.call(engine::now);
    onShards(Step.SURVEY, now);
    long millis = Math.max(HlcTimestamp.millisOf(now), cluster.newestMillis()) + 1;
    retryLoop.await(() ->
        obstacleIf(
            clock.millis() < millis,
            "a clock that is ahead has dated a request " + Instant.ofEpochMilli(millis)));
    return HlcTimestamp.packMillis(millis);
  }

  /// Records the horizon once no reader needs older history, so that older history cannot be
  /// protected afterwards.
  private List<String> giveUpHistory(long horizon) {
    ClusterState state = cluster.state();
    List<String> obstacles = new ArrayList<>();
    for (HistoryProtection protection : state.getHistory().getProtectionsList()) {
      if (protection.getTimestamp() >= horizon || protection.getExpiresMillis() <= clock.millis()) {
        continue;
      }
      if (request.getForce()) {
        released.add(protection.getName());
        var _ = cluster.change(HistoryChange.newBuilder().setRelease(protection.getName()));
      } else {
        obstacles.add(
            "'%s' protects older history (run that backup or feed now, advance or drop that slot, or use --force)"
                .formatted(protection.getName()));
      }
    }
    if (!request.getForce()) {
      obstacles.addAll(blockers.ofHistory(state.getHoldsList(), horizon));
    }
    if (obstacles.isEmpty()) {
      var _ = cluster.change(HistoryChange.newBuilder().setErasedBefore(horizon));
    }
    return obstacles;
  }

  private void onShards(Step step, long horizon) {
    var order = EraseRecordsRequest.newBuilder().setStep(step).setHorizon(horizon).build();
    retryLoop.await(() -> {
      List<String> obstacles = cluster.onShards(order);
      return step == Step.FENCE && !obstacles.isEmpty()
          ? Stream.concat(blockers.ofIntents(horizon).stream(), obstacles.stream()).toList()
          : obstacles;
    });
  }

  private static List<String> obstacleIf(boolean present, String obstacle) {
    return present ? List.of(obstacle) : List.of();
  }
}
