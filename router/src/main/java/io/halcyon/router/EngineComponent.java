package io.halcyon.router;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.admin.PlacementRules;
import io.halcyon.router.admin.SqlPlacement;
import io.halcyon.router.admin.TableMoves;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.destination.Destinations;
import io.halcyon.router.notify.ClusterNotifications;
import io.halcyon.router.replication.SlotProtections;
import io.halcyon.router.replication.Slots;
import io.halcyon.router.sql.EventLoopTimeouts;
import io.halcyon.router.sql.SpreadConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.router.subscription.PostgresSource;
import io.halcyon.router.txn.LargeTransactions;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.spread.SpreadSettings;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.notify.NotificationStore;
import java.nio.file.Path;

/// A router's SQL engine with its storage, access control and replication slots.
record EngineComponent(
    BulkAccess bulk,
    TransactionStorage storage,
    DistributedSqlEngine engine,
    Access access,
    EventLoopTimeouts timeouts,
    StatementLog statements,
    Slots slots,
    Destinations destinations) {

  static EngineComponent start(
      RouterContext context, DispatchComponent dispatch, ClusterComponent cluster) {
    RouterConfig config = context.config();
    GuardedClock clock = context.clock();
    BulkAccess bulk =
        new BulkAccess(dispatch.dispatcher(), clock, config.admission().ingestBytesMax());
    TransactionStorage storage =
        new TransactionStorage(
            dispatch.transactions(),
            dispatch.shards(),
            bulk,
            cluster.watches(),
            new SqlPlacement(new PlacementRules(cluster.operators(), context.view())),
            dispatch.hlc()::hlc);
    DistributedSqlEngine engine =
        new DistributedSqlEngine(
            storage,
            engineConfig(config.sql()),
            clock,
            new ClusterNotifications(cluster.watches(), () -> NotificationStore.now(storage)));
    engine.allowMaintenance(false);
    context.environment().startBackgroundWork(() -> engine.allowMaintenance(true));
    engine.connectSubscriptionsWith(PostgresSource::new);
    engine.followMigration(() -> context.view().current().state().getMigratedFrom());
    cluster.operators().reportTableMoves(new TableMoves(engine::moves));
    dispatch.transactions().enableLargeTransactions(new LargeTransactions(engine.memory().space()));
    Access access =
        new Access(
            engine::catalog, clock, context.tls() == null, context.audit(), config.auditAccess());
    if (!access.isOpen()) {
      access.limitBy(engine.storageMeter());
      context.onClose(access.startRefreshing(context.loops().next()));
    }
    EventLoopTimeouts timeouts = new EventLoopTimeouts(context.loops().next());
    StatementLog statements =
        new StatementLog(clock, config.console().slowStatement(), context.metrics()::statement);
    Slots slots =
        new Slots(
            engine,
            storage,
            cluster.watches(),
            slotProtections(context, cluster.operators()),
            timeouts,
            config.sql().replication().slotLease());
    context.environment().startBackgroundWork(slots::start);
    context.onClose(slots::close);
    Destinations destinations =
        new Destinations(
            config.destinations(),
            cluster.peers(),
            context.identity()::shownAddress,
            engine.jobControl()::unfinished);
    context.onClose(destinations::close);
    engine.jobControl().runners().listDestinations(destinations.list());
    return new EngineComponent(
        bulk, storage, engine, access, timeouts, statements, slots, destinations);
  }

  /// Starts the schema change jobs and the spreading of tables. Call it last, so that they close
  /// first: otherwise shutdown would wait out the grace period for a session that waits for its
  /// job.
  void startJobs(RouterContext context, ClusterAdmin operators) {
    context.environment().startBackgroundWork(engine.jobs()::start);
    context.onClose(engine.jobs()::close);
    context
        .environment()
        .startBackgroundWork(() -> engine.spreader().start(operators::colocationLoads));
    context.onClose(engine.spreader()::close);
    context.onClose(engine::releaseCatalogLease);
  }

  private static EngineConfig engineConfig(SqlConfig sql) {
    SpreadConfig spread = sql.spread();
    return new EngineConfig(
        sql.statementBytesMax(),
        sql.memoryBytesMax(),
        spillDirectory(sql),
        sql.spillBytesMax(),
        sql.catalogLease(),
        sql.jobLease(),
        new SpreadSettings(
            spread.tableBytes(),
            spread.groupBytes(),
            spread.keyRate(),
            spread.interval(),
            spread.pauseMax()),
        sql.replication().subscriber());
  }

  static Path spillDirectory(SqlConfig sql) {
    Path directory = sql.spillDirectory();
    return directory == null ? SpillSpace.systemDirectory() : directory;
  }

  private static SlotProtections slotProtections(RouterContext context, ClusterAdmin operators) {
    return new SlotProtections(
        () -> context.view().current().state().getHistory(),
        change ->
            operators
                .changeHistory(change, context.config().transactions().callTimeout())
                .getHistory(),
        context.clock());
  }
}
