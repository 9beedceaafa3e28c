package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.subscription.Sources;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.subscription.ChangeStream;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.subscription.StreamReader;
import io.halcyon.sql.subscription.SubscriberTimeouts;
import io.halcyon.sql.subscription.Watchdog;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the job of a subscription for as long as this process holds its lease. It makes one attempt
/// after another, each from the stored state, and stores their errors. The job ends when the
/// subscription is disabled. Owned by the job's thread.
public final class SubscriptionWorker {
  private static final Logger log = LoggerFactory.getLogger(SubscriptionWorker.class);
  private static final Duration DEFINITION_POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration TEMPORARY_ERROR_PAUSE = Duration.ofSeconds(1);
  private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);

  private final Storage storage;
  private final CatalogCache catalogs;
  private final Sources sources;
  private final IntFunction<DistributedEngineSession> sessions;
  private final SubscriberTimeouts timeouts;
  private final PhysicalClock clock;
  private final JobLease lease;
  private final RunningJob<Integer> job;
  private final int id;

  // The last error that was logged, without its time.
  private String logged = "";

  // When a watchdog has last read the definition.
  private volatile long polledNanos;

  /// @param sessions opens a session on a database
  public SubscriptionWorker(
      Storage storage,
      CatalogCache catalogs,
      Sources sources,
      IntFunction<DistributedEngineSession> sessions,
      SubscriberTimeouts timeouts,
      PhysicalClock clock,
      RunningJob<Integer> job) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.sources = sources;
    this.sessions = sessions;
    this.timeouts = timeouts;
    this.clock = clock;
    this.lease = job.lease();
    this.job = job;
    this.id = job.specification();
    this.polledNanos = clock.monotonicNanos();
  }

  /// Returns when the job has ended.
  ///
  /// @throws RunningJob.Stopped if the process is shutting down
  /// @throws JobLease.Lost if the job has passed to another process
  public void run() {
    while (true) {
      job.requireRunning();
      try {
        SubscriptionDescriptor subscription =
            storage.<@Nullable SubscriptionDescriptor>readSnapshot(this::definitionIfEnabled);
        if (subscription != null) {
          attempt(new CommitFence(storage, lease, subscription));
        } else if (lease.succeedIf(transaction -> definitionIfEnabled(transaction) == null)) {
          return;
        }
      } catch (CommitFence.Outdated e) {
        log.atDebug().addKeyValue("job", lease.job().id()).log("subscription changed");
      } catch (HalcyonException | SqlError | ApplyFailure e) {
        log.atDebug()
            .addKeyValue("problem", e.getMessage())
            .log("the state of a subscription could not be read or stored");
        LockWaitTimeout.sleep(TEMPORARY_ERROR_PAUSE);
      }
    }
  }

  private @Nullable SubscriptionDescriptor definitionIfEnabled(StorageReads transaction) {
    SubscriptionDescriptor subscription = SubscriptionStore.definition(transaction, id);
    return subscription != null && subscription.enabled() ? subscription : null;
  }

  private void attempt(CommitFence fence) {
    SubscriptionDescriptor subscription = fence.subscription();
    CatalogSnapshot catalog = catalogs.current().in(subscription.database());
    SubscriptionAttempt attempt = new SubscriptionAttempt(fence, catalog, clock);
    try (Watchdog watchdog = Watchdog.start(() -> mustStop(fence))) {
      if (!attempt.copies() && !subscription.options().follow()) {
        fence.changeProgress(stored -> stored.copying(subscription.revision(), null));
        lease.forgetSetbacks();
        watchdog.await(IDLE_PAUSE);
        return;
      }
      try (ApplySession session = open(catalog, subscription)) {
        watchdog.onFired(session::cancel);
        ApplySession.requireSuperuser(catalog, subscription);
        sources.with(
            subscription,
            watchdog,
            source ->
                attempt.run(
                    source, from -> read(source, subscription, from), session, watchdog::hasFired));
      } catch (JobLease.Lost | CommitFence.Outdated e) {
        throw e;
      } catch (RuntimeException e) {
        if (!watchdog.hasFired()) {
          watchdog.await(onFailure(fence, catalog, e, attempt.copies()));
        }
      }
    }
  }

  private ChangeStream read(Source source, SubscriptionDescriptor subscription, Lsn from) {
    String slot = Objects.requireNonNull(subscription.slot().name());
    return StreamReader.start(
        source, slot, subscription.publications(), from, timeouts.receiverTimeout(), clock);
  }

  private ApplySession open(CatalogSnapshot catalog, SubscriptionDescriptor subscription) {
    return new ApplySession(sessions.apply(subscription.database()), catalog, subscription, clock);
  }

  /// Ends an attempt early. The fence, not this check, keeps it from committing.
  private boolean mustStop(CommitFence fence) {
    if (job.mustStop()) {
      return true;
    }
    if (clock.monotonicNanos() - polledNanos < DEFINITION_POLL_INTERVAL.toNanos()) {
      return false;
    }
    polledNanos = clock.monotonicNanos();
    try {
      return !storage.readSnapshot(fence::isCurrent);
    } catch (HalcyonException e) {
      // A copy may outlast a failover of the catalog's shard.
      return false;
    }
  }

  /// Stores an error, and returns how long to wait before the next attempt.
  private Duration onFailure(
      CommitFence fence, CatalogSnapshot catalog, RuntimeException thrown, boolean inCopy) {
    SubscriptionDescriptor subscription = fence.subscription();
    ApplyFailure failure = ApplyFailure.of(thrown);
    SubscriptionProgress.Problem problem =
        failure.toProblem(subscription.revision(), Calendar.ofUnixMillis(clock.wallMillis()));
    logOnce(subscription, problem, thrown);
    fence.changeProgress(stored -> stored.failed(problem, inCopy));
    lease.forgetSetbacks();
    if (!failure.isTemporary() && subscription.options().disableOnError()) {
      try (ApplySession session = open(catalog, subscription)) {
        session.disable(fence::require);
      }
    }
    return failure.isTemporary() ? TEMPORARY_ERROR_PAUSE : timeouts.retryInterval();
  }

  /// Omits the message and the key, which may quote rows.
  private void logOnce(
      SubscriptionDescriptor subscription,
      SubscriptionProgress.Problem problem,
      RuntimeException thrown) {
    String summary = problem.revision() + " " + problem.sqlState() + " " + problem.finishLsn();
    if (summary.equals(logged)) {
      return;
    }
    logged = summary;
    boolean expected =
        thrown instanceof ApplyFailure
            || thrown instanceof SqlError
            || thrown instanceof HalcyonException;
    log.atWarn()
        .addKeyValue("subscription", subscription.name())
        .addKeyValue("sqlstate", problem.sqlState())
        .addKeyValue("table", Objects.requireNonNullElse(problem.table(), ""))
        .addKeyValue("lsn", problem.finishLsn())
        .setCause(expected ? null : thrown)
        .log(
            problem.temporary()
                ? "subscription interrupted; halcyon_subscriptions has the error"
                : "subscription stopped; halcyon_subscriptions has the error");
  }
}
