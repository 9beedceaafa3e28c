package io.halcyon.router.peers;

import io.halcyon.proto.internal.v1.StatisticsAnswer;
import io.halcyon.sql.monitor.ObjectKey;
import io.halcyon.sql.monitor.StatementKey;
import io.halcyon.sql.monitor.StatisticsReport;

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
  }

  static void addTo(StatisticsReport report, StatisticsAnswer answer) {
    report.incompleteBefore(answer.getCompleteSinceMillis());
    report.addEvictions(answer.getEvictions());
    answer.getMissingList().forEach(report::lacks);
    for (StatisticsAnswer.OfStatement each : answer.getStatementsList()) {
      report.add(
          new StatementKey(each.getUser(), each.getDatabase(), each.getFingerprint()),
          each.getText(),
          each.getValuesList());
    }
    for (StatisticsAnswer.OfObject each : answer.getObjectsList()) {
      report.add(
          new ObjectKey(each.getDatabase(), each.getObject(), each.getColumnsList()),
          each.getValuesList());
    }
  }
}
