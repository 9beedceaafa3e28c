package io.halcyon.router.peers;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.internal.v1.StatisticsAnswer;
import io.halcyon.sql.monitor.ObjectKey;
import io.halcyon.sql.monitor.StatementKey;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.Usage;
import io.halcyon.sql.monitor.Work;

/// Converts between a router's statistics and their message. Stateless.
final class StatisticsCodec {
  private StatisticsCodec() {}

  static void write(StatisticsReport report, StatisticsAnswer.Builder answer) {
    answer
        .setCompleteSinceMillis(report.completeSinceMillis())
        .setEvictions(report.evictions())
        .addAllMissing(report.missing());
    report
        .statements()
        .forEach((key, statement) ->
            answer.addStatements(
                StatisticsAnswer.OfStatement.newBuilder()
                    .setUser(key.user())
                    .setRole(key.role())
                    .setDatabase(key.database())
                    .setFingerprint(key.fingerprint())
                    .setText(statement.text())
                    .addAllValues(statement.counters().toList())));
    report
        .objects()
        .forEach((key, counters) ->
            answer.addObjects(
                StatisticsAnswer.OfObject.newBuilder()
                    .setDatabase(key.database())
                    .setObject(key.object())
                    .addAllColumns(key.columns())
                    .addAllValues(counters.toList())));
    report.tenants().forEach((tenant, usage) -> answer.addTenants(message(tenant, usage)));
  }

  private static StatisticsAnswer.OfTenant message(Tenant tenant, Usage usage) {
    return StatisticsAnswer.OfTenant.newBuilder()
        .setDatabase(tenant.database())
        .setRole(tenant.role())
        .setTotal(message(usage.total()))
        .setPerMinute(message(usage.perMinute()))
        .setRunning(usage.running())
        .setMemoryBytes(usage.space().memoryBytes())
        .setTemporaryBytes(usage.space().temporaryBytes())
        .setResetMillis(usage.resetMillis())
        .build();
  }

  private static StatisticsAnswer.Work message(Work work) {
    return StatisticsAnswer.Work.newBuilder()
        .setStatements(work.statements())
        .setFailed(work.failed())
        .setNanos(work.nanos())
        .setRowsRead(work.rowsRead())
        .setRowsWritten(work.rowsWritten())
        .setSpilledBytes(work.spilledBytes())
        .build();
  }

  static void addTo(StatisticsReport report, StatisticsAnswer answer) {
    report.incompleteBefore(answer.getCompleteSinceMillis());
    report.addEvictions(answer.getEvictions());
    answer.getMissingList().forEach(report::lacks);
    for (StatisticsAnswer.OfStatement each : answer.getStatementsList()) {
      report.add(
          new StatementKey(
              each.getUser(), each.getRole(), each.getDatabase(), each.getFingerprint()),
          each.getText(),
          each.getValuesList());
    }
    for (StatisticsAnswer.OfObject each : answer.getObjectsList()) {
      report.add(
          new ObjectKey(each.getDatabase(), each.getObject(), each.getColumnsList()),
          each.getValuesList());
    }
    for (StatisticsAnswer.OfTenant each : answer.getTenantsList()) {
      report.add(
          new Tenant(each.getDatabase(), each.getRole()),
          new Usage(
              work(each.getTotal()),
              work(each.getPerMinute()),
              each.getRunning(),
              new Usage.Space(each.getMemoryBytes(), each.getTemporaryBytes()),
              each.getResetMillis()));
    }
  }

  private static Work work(StatisticsAnswer.Work message) {
    return new Work(
        message.getStatements(),
        message.getFailed(),
        message.getNanos(),
        message.getRowsRead(),
        message.getRowsWritten(),
        message.getSpilledBytes());
  }
}
