package io.halcyon.router;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.router.feed.Feeds;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.peers.ClusterSessions;
import io.halcyon.router.sql.ScheduledSessions;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.sql.memory.PreparedMemory;
import java.util.concurrent.atomic.AtomicInteger;

/// What a router's clients open on the SQL engine: sessions and change feeds.
///
/// @param services shared by the sessions of both protocols
record SessionComponent(SqlServices services, SqlSessions grpcSessions, Feeds feeds) {

  static SessionComponent start(
      RouterContext context,
      DispatchComponent dispatch,
      ClusterComponent cluster,
      EngineComponent sql,
      MonitoringComponent monitoring) {
    RouterConfig config = context.config();
    RouterMetrics metrics = context.metrics();
    dispatch.dispatcher().tenants().follow(sql.engine()::cachedCatalog);
    monitoring.open().shareCpu(dispatch.cpu());
    // A listener recognizes its own notifications by this number, so routers must not assign the
    // same numbers.
    AtomicInteger sessions = new AtomicInteger((int) (Randomness.identity() >>> 34));
    TenantAccounts accounts = sql.engine().memory().accounts();
    dispatch.transactions().chargeTo(accounts);
    cluster.watches().chargeTo(accounts);
    SqlServices services =
        new SqlServices(
            sql.engine(),
            context.clock(),
            sql.timeouts(),
            sessions::incrementAndGet,
            monitoring.settings(),
            sql.access(),
            monitoring.open(),
            new ClusterSessions(monitoring.localHandler(), cluster.peers(), sql.slots()),
            PreparedMemory.ofHeap(accounts),
            cluster.failures(),
            context.gate());
    metrics.gauge(
        "halcyon.router.sql.prepared.bytes",
        "Bytes of prepared statements, portals, large settings and savepoints, estimated",
        services.prepared()::bytes);
    SqlSessions grpcSessions =
        new SqlSessions(
            config.sql(),
            config.postgres().notificationBytesMax(),
            services,
            sql.storage(),
            sql.engine()::isLeased,
            context.loops().next(),
            metrics.sql()::error);
    metrics.sql().watchConnections("grpc", grpcSessions::count, config.sql().sessionsMax());
    Feeds feeds =
        new Feeds(
            cluster.watches(),
            sql.engine(),
            sql.storage(),
            dispatch.transactions().protectedTimestamps(),
            sql.access(),
            config.watch().feedsMax());
    metrics.gauge("halcyon.router.feeds", "Open change feeds", feeds::count);
    metrics.gauge(
        "halcyon.router.sql.sessions", "Open sessions of SQL over gRPC", grpcSessions::count);
    RouterGauges.register(metrics, sql.engine().memory());
    RouterGauges.register(metrics, services, sql.engine(), context.view());
    context
        .environment()
        .startBackgroundWork(() -> sql.engine().schedules().start(new ScheduledSessions(services)));
    context.onClose(sql.engine().schedules()::close);
    return new SessionComponent(services, grpcSessions, feeds);
  }
}
