package io.halcyon.router;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.router.activity.KeyNames;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.console.Activity;
import io.halcyon.router.console.LocalReports;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.peers.ClusterStatistics;
import io.halcyon.router.peers.PeerRequestHandler;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.peers.SharedSettings;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.admin.TransactionAdmin;
import io.halcyon.rpc.monitor.MetricSampler;
import io.halcyon.rpc.monitor.ProcessResources;
import io.halcyon.rpc.version.Build;
import io.halcyon.sql.engine.DistributedSqlEngine;
import java.time.Duration;

/// What a router knows about its own sessions, transactions, statements and resources, and the
/// handler through which every router asks for it.
record MonitoringComponent(
    OpenSessions open,
    KeyNames keyNames,
    TransactionAdmin transactionAdmin,
    SharedSettings settings,
    Activity activity,
    LocalReports reports,
    PeerRequestHandler localHandler) {
  private static final Duration ROUTER_DISCOVERY_INTERVAL = Duration.ofSeconds(20);

  static MonitoringComponent start(
      RouterContext context,
      DispatchComponent dispatch,
      ClusterComponent cluster,
      EngineComponent sql) {
    RouterIdentity identity = context.identity();
    GuardedClock clock = context.clock();
    Transactions transactions = dispatch.transactions();
    OpenSessions open =
        new OpenSessions(
            clock,
            sql.timeouts(),
            dispatch.pool(),
            sql.statements(),
            context.tracing(),
            identity::shownAddress,
            sql.slots()::onSessionEnd);
    KeyNames keyNames = new KeyNames(sql.engine(), clock);
    TransactionAdmin transactionAdmin =
        new TransactionAdmin(
            transactions,
            dispatch.shards(),
            clock,
            identity::shownAddress,
            keyNames::ofCachedCatalog);
    SharedSettings settings =
        new SharedSettings(
            context.view(),
            cluster.operators(),
            cluster.peers(),
            sql.statements(),
            clock,
            identity::shownAddress,
            cluster.isolation());
    Activity activity = new Activity(sql.statements(), transactions.conflicts(), keyNames);
    MetricSampler sampler = startSampler(context, UsageMonitor.start(context, sql));
    LocalReports reports = new LocalReports(identity::name, sampler, activity);
    PeerRequestHandler localHandler =
        new PeerRequestHandler(
            open,
            transactionAdmin,
            startStatistics(context, sql.engine(), cluster.peers()),
            settings,
            reports,
            () -> transactions.protectedTimestamps().readers(identity.id()));
    startRouterDiscovery(context, cluster);
    return new MonitoringComponent(
        open, keyNames, transactionAdmin, settings, activity, reports, localHandler);
  }

  /// Lets the console report a router that died while no console was open.
  private static void startRouterDiscovery(RouterContext context, ClusterComponent cluster) {
    RouterIdentity identity = context.identity();
    Runnable discover =
        () -> {
          long began = context.clock().millis();
          var own = Build.CURRENT.router(identity.id(), identity.shownAddress()).build();
          cluster.events().routers().observe(cluster.link().routers(own).getRoutersList(), began);
        };
    BackgroundTimer timer =
        BackgroundTimer.start(
            context.loops().next()::schedule,
            ROUTER_DISCOVERY_INTERVAL,
            context.clock()::slowdown,
            () -> {
              if (context.view().current().version() > 0) {
                Thread.ofVirtual().name("halcyon-router-discovery").start(discover);
              }
            });
    context.onClose(timer::close);
  }

  private static MetricSampler startSampler(RouterContext context, UsageMonitor usage) {
    RouterMetrics metrics = context.metrics();
    ProcessResources process =
        new ProcessResources(EngineComponent.spillDirectory(context.config().sql()));
    process.register(metrics::gauge, context.tls(), context.clock());
    MetricSampler sampler =
        new MetricSampler(
            process,
            context.clock(),
            sample -> {
              metrics.sample(sample);
              usage.sample();
            });
    context.environment().startBackgroundWork(sampler::start);
    context.onClose(sampler::close);
    return sampler;
  }

  private static ClusterStatistics startStatistics(
      RouterContext context, DistributedSqlEngine engine, PeerRouters peers) {
    if (!context.config().sql().statistics()) {
      engine.counters().disable();
    }
    ClusterStatistics statistics =
        new ClusterStatistics(
            engine.counters(),
            peers,
            context.identity().id(),
            () -> context.view().current().version() > 0);
    statistics.start();
    engine.countRoutersWith(statistics::routerCount);
    context.onClose(statistics::close);
    return statistics;
  }
}
