package io.halcyon.router;

import io.halcyon.router.activity.CarrierScheduler;
import io.halcyon.router.admin.ClusterSummary;
import io.halcyon.router.console.SqlReports;
import io.halcyon.router.health.JobStatus;
import io.halcyon.router.health.RecentStatus;
import io.halcyon.router.health.ReplicationStatus;
import io.halcyon.router.health.ReplicationStatus.Slot;
import io.halcyon.router.health.ReplicationStatus.Subscription;
import io.halcyon.router.history.HistoryGauges;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.kv.TransactionSessions;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.Protections;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.CatalogSize;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.memory.ProcessMemory;

/// Registers the gauges of a router's components. Stateless.
final class RouterGauges {
  private RouterGauges() {}

  static void register(
      RouterMetrics metrics, Watches watches, Admission admission, ClusterView view) {
    metrics.gauge(
        "halcyon.router.inflight.operations",
        "Operations admitted and not yet answered",
        admission::operations);
    metrics.gauge("halcyon.router.inflight.bytes", "Bytes of requests in flight", admission::bytes);
    metrics.gauge("halcyon.router.watches", "Open watches", watches::count);
    metrics.gauge(
        "halcyon.router.carriers",
        "Threads available to sessions; exceeds the core count while long statements run",
        CarrierScheduler::count);
    metrics.gauge(
        "halcyon.router.ring.epoch",
        "Epoch of the ring the router routes by, 0 without one",
        () -> view.current().epoch());
    metrics.gauge(
        "halcyon.router.state.version",
        "Version of the cluster's state the router has",
        () -> view.current().version());
    metrics.gauge(
        "halcyon.router.shards.underreplicated",
        "Under-replicated shards",
        () -> ClusterSummary.underreplicated(view.current().state()));
    metrics.gauge(
        "halcyon.router.placement.rules.unmet",
        "Placement rules that are not met",
        () -> Placements.unmet(view.current().state()));
  }

  static void register(
      RouterMetrics metrics, Transactions transactions, TransactionSessions sessions) {
    metrics.gauge(
        "halcyon.router.transactions.open",
        "Open transactions, including those whose intents are being resolved",
        transactions::count);
    metrics.gauge(
        "halcyon.router.transactions.sessions", "Open transaction sessions", sessions::count);
    metrics.gauge(
        "halcyon.router.transactions.buffered.bytes",
        "Bytes of writes that transactions have buffered",
        transactions::bufferedBytes);
  }

  static void register(RouterMetrics metrics, MessageMemoryPool pool) {
    metrics.gauge(
        "halcyon.router.room.bytes", "Bytes of large messages and pages in flight", pool::bytes);
    metrics.gauge(
        "halcyon.router.room.waiting",
        "Requests and watches queued for the large-message memory pool",
        pool::waiting);
    metrics.gauge(
        "halcyon.router.room.evictions",
        "Stalled clients whose memory reservation was revoked",
        pool::evictions);
  }

  static void register(
      RouterMetrics metrics, SqlServices sql, DistributedSqlEngine engine, ClusterView view) {
    metrics.gauge(
        "halcyon.router.sql.catalog.bytes",
        "Estimated memory of the newest catalog that this router has read",
        () -> engine.cachedCatalog().usage().totalBytes());
    metrics.gauge(
        "halcyon.router.sql.catalog.bytes.limit",
        "Memory that the catalog may take",
        CatalogSize.OF_HEAP::capacity);
    SqlReports reports = new SqlReports(sql, engine::catalog);
    var recent =
        new RecentStatus<>(
            () -> usesReplication(engine, view),
            ReplicationStatus.NONE,
            () -> ReplicationStatus.read(reports::check),
            sql.clock());
    registerReplication(metrics, recent);
    registerJobs(
        metrics,
        new RecentStatus<>(
            () ->
                !engine.jobControl().runners().destinations().isEmpty()
                    || !engine.schedules().reports().isEmpty(),
            JobStatus.NONE,
            () -> JobStatus.read(reports::check),
            sql.clock()));
  }

  private static void registerJobs(RouterMetrics metrics, RecentStatus<JobStatus> recent) {
    metrics.gauge(
        "halcyon.router.backup.jobs.failing",
        "Backup jobs that have failed or are retrying after an error",
        () -> recent.measure(JobStatus::failingBackups));
    metrics.gauge(
        "halcyon.router.feed.jobs.failing",
        "Feed jobs that have failed or are retrying after an error",
        () -> recent.measure(JobStatus::failingFeeds));
    metrics.gauge(
        "halcyon.router.feed.jobs.lag.seconds",
        "Greatest lag of a feed job that is not paused",
        () -> recent.measure(JobStatus::feedLagSeconds));
    metrics.gauge(
        "halcyon.router.schedules.failing",
        "SQL schedules whose last run has not succeeded",
        () -> recent.measure(JobStatus::failingSchedules));
    metrics.gauge(
        "halcyon.router.schedules.overdue.seconds",
        "Longest time for which a run of a SQL schedule has been due",
        () -> recent.measure(JobStatus::scheduleOverdueSeconds));
  }

  private static void registerReplication(
      RouterMetrics metrics, RecentStatus<ReplicationStatus> recent) {
    metrics.gauge(
        "halcyon.router.subscriptions.stopped",
        "Subscriptions that an error has stopped or disabled",
        () ->
            recent.measure(
                all -> all.subscriptions().stream().filter(Subscription::isStopped).count()));
    metrics.gauge(
        "halcyon.router.subscriptions.retrying",
        "Subscriptions whose source or cluster is unavailable",
        () ->
            recent.measure(
                all -> all.subscriptions().stream().filter(Subscription::isRetrying).count()));
    metrics.gauge(
        "halcyon.router.subscriptions.lag.seconds",
        "Greatest lag of an enabled subscription",
        () ->
            recent.measure(all ->
                all.subscriptions().stream()
                    .filter(each -> !each.isDisabled())
                    .mapToDouble(Subscription::lagSeconds)
                    .max()
                    .orElse(0)));
    metrics.gauge(
        "halcyon.router.slots.lost",
        "Replication slots whose history has expired",
        () -> recent.measure(all -> all.slots().stream().filter(Slot::lost).count()));
    metrics.gauge(
        "halcyon.router.slots.lag.seconds",
        "Greatest lag of a replication slot that is not lost, which is the history that slots hold",
        () ->
            recent.measure(all ->
                all.slots().stream()
                    .filter(each -> !each.lost())
                    .mapToDouble(Slot::lagSeconds)
                    .max()
                    .orElse(0)));
  }

  /// Decides from memory, so that a cluster without logical replication runs no query. A slot that
  /// is lost may have no protection any more, but its publication remains.
  private static boolean usesReplication(DistributedSqlEngine engine, ClusterView view) {
    CatalogSnapshot catalog = engine.cachedCatalog().whole();
    return view.current().state().getHistory().getProtectionsList().stream()
            .anyMatch(Protections::isOfSlot)
        || !catalog.ofKind(PublicationDescriptor.class).isEmpty()
        || !catalog.ofKind(SubscriptionDescriptor.class).isEmpty();
  }

  static void register(RouterMetrics metrics, ProcessMemory memory) {
    metrics.gauge(
        "halcyon.router.sql.memory.bytes",
        "Bytes of rows held in memory by statements",
        memory::bytes);
    metrics.gauge(
        "halcyon.router.sql.spill.bytes",
        "Bytes of temporary files of statements",
        memory.space()::bytes);
    metrics.gauge(
        "halcyon.router.sql.spill.written.bytes",
        "Bytes that statements have written to temporary files so far",
        memory.space()::written);
  }

  static void register(
      RouterMetrics metrics, ProtectedTimestamps protectedTimestamps, HistoryGauges gauges) {
    metrics.gauge(
        "halcyon.router.oldest.read.seconds",
        "Age of the oldest protected timestamp; 0 if there is none",
        protectedTimestamps::oldestSeconds);
    metrics.gauge(
        "halcyon.router.history.protected.ratio",
        "Age of the oldest protection over its bound",
        gauges::protectedRatio);
    metrics.gauge(
        "halcyon.router.backup.age.seconds", "Age of the newest backup", gauges::backupAgeSeconds);
    metrics.gauge(
        "halcyon.router.backup.missing",
        "1 if no backup of the whole cluster is recorded",
        gauges::backupMissing);
    metrics.gauge(
        "halcyon.router.backup.overdue.seconds",
        "Longest time for which a backup has been overdue",
        gauges::backupOverdueSeconds);
    metrics.gauge(
        "halcyon.router.backup.continuous.lag.seconds",
        "Greatest age of the last recorded position of a continuous backup",
        gauges::continuousLagSeconds);
    metrics.gauge(
        "halcyon.router.erasure.pending.seconds",
        "Age of an erasure that has not succeeded",
        gauges::pendingErasureSeconds);
  }
}
