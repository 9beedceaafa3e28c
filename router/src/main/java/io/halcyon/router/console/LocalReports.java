package io.halcyon.router.console;

import io.halcyon.proto.internal.v1.ConsoleReport;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RouterQuestion.GetConsoleReport;
import io.halcyon.rpc.monitor.MetricSampler;
import java.util.function.Function;
import java.util.function.Supplier;

/// Produces this router's report for the console of any router. Thread-safe.
public record LocalReports(Supplier<RouterName> name, MetricSampler sampler, Activity activity)
    implements Function<GetConsoleReport, ConsoleReport> {
  @Override
  public ConsoleReport apply(GetConsoleReport request) {
    ConsoleReport.Builder report = ConsoleReport.newBuilder().setRouter(name.get());
    if (request.getHistory()) {
      report.setHistory(sampler.history());
    }
    if (request.getActivity()) {
      report.setActivityJson(activity.json());
    }
    return report.build();
  }
}
