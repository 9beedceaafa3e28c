package io.halcyon.router;

import io.halcyon.proto.v1.RouterStatus;
import io.halcyon.router.backup.BackupJobs;
import io.halcyon.router.backup.BackupServices;
import io.halcyon.router.backup.Exporter;
import io.halcyon.router.backup.Loader;
import io.halcyon.router.backup.SettingBackups;
import io.halcyon.router.backup.TableRestores;
import io.halcyon.router.rpc.ClusterLink;
import io.halcyon.rpc.version.Build;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.settings.SystemSettings;
import java.util.List;

/// A router's part of backup and restore: the services for commands, and the jobs.
record BackupComponent(Exporter exporter, Loader loader, TableRestores tables, BackupJobs jobs) {
  /// Call it before the servers start, because a statement may submit a job at once.
  static BackupComponent start(
      RouterContext context,
      DispatchComponent dispatch,
      ClusterComponent cluster,
      EngineComponent sql,
      SystemSettings systemSettings) {
    RouterIdentity identity = context.identity();
    var exporter =
        new Exporter(dispatch.dispatcher(), dispatch.transactions().protectedTimestamps());
    JobControl control = sql.engine().jobControl();
    var settings = new SettingBackups(context.view(), sql.storage(), control, systemSettings);
    control.runners().onSearch(settings::saveIfChanged);
    var tables =
        new TableRestores(
            sql.storage(), sql.engine(), cluster.operators(), context.view(), settings);
    var jobs =
        new BackupJobs(
            new BackupServices(
                exporter,
                tables,
                sql.bulk(),
                sql.storage(),
                control,
                cluster.operators(),
                context.view(),
                context.clock(),
                identity.id(),
                identity::shownAddress,
                () -> routers(cluster.link(), identity),
                sql.engine()::catalog,
                sql.destinations(),
                context.audit()));
    jobs.start();
    context.onClose(jobs::close);
    context
        .metrics()
        .counter(
            "halcyon.router.backup.exported.bytes",
            "Bytes that backup jobs have read from shards through this router",
            jobs::exportedBytes);
    context
        .metrics()
        .counter(
            "halcyon.router.restore.read.bytes",
            "Bytes that restore jobs have verified or loaded through this router",
            jobs::restoredBytes);
    var loader =
        new Loader(dispatch.dispatcher(), dispatch.admission(), sql.bulk(), context.clock());
    return new BackupComponent(exporter, loader, tables, jobs);
  }

  private static List<Long> routers(ClusterLink link, RouterIdentity identity) {
    RouterStatus own = Build.CURRENT.router(identity.id(), identity.shownAddress()).build();
    return link.routers(own).getRoutersList().stream()
        .map(RouterStatus::getId)
        .filter(id -> id != 0)
        .toList();
  }
}
