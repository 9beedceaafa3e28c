package io.halcyon.router.health;

import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.router.admin.ClusterDiagnostics;
import io.halcyon.router.admin.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// All health checks of a cluster. Stateless.
public final class HealthChecks {
  private HealthChecks() {}

  /// Returns the findings, the most urgent first; none if all is well.
  ///
  /// @param sql runs a check that needs SQL, for the same audience
  public static List<Finding> run(
      GetClusterResponse cluster, Audience audience, Function<SqlCheck, List<Finding>> sql) {
    List<Finding> findings = new ArrayList<>(ClusterDiagnostics.of(cluster));
    // A router that has reached no node knows of no backup.
    if (cluster.getState().hasHistory() || cluster.getState().getNodesCount() > 0) {
      findings.addAll(
          BackupFindings.of(cluster.getState().getHistory(), cluster.getNowMillis(), audience));
    }
    findings.addAll(
        IsolationFindings.of(cluster.getState(), cluster.getRouters().getIsolationList()));
    findings.addAll(LinkFindings.of(cluster.getRouters().getRelayedLinksList()));
    // SQL would wait for a shard that has no leader.
    if (findings.stream().noneMatch(each -> each.severity() == Finding.Severity.CRITICAL)) {
      for (SqlCheck check : SqlCheck.values()) {
        findings.addAll(sql.apply(check));
      }
    }
    findings.sort(Comparator.comparing(Finding::severity));
    return List.copyOf(findings);
  }
}
