package io.halcyon.router.console;

import io.halcyon.proto.internal.v1.ConsoleReport;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RouterQuestion.GetConsoleReport;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the metric histories of all processes and the activity of all routers. Thread-safe;
/// blocks for a few seconds at most.
public final class ClusterReports {

  private record Reports(List<ConsoleReport> reports, List<String> warnings) {}

  private record ProcessKey(long node, long router, String address) {}

  private final Supplier<ClusterState> state;
  private final Function<GetConsoleReport, ConsoleReport> local;
  private final PeerRouters routers;
  private final Function<String, MetricHistory> nodes;

  /// Retained between calls, so that a process's history stays on the page when the process fails.
  private final Map<ProcessKey, ProcessHistory> processes = new HashMap<>(); // guarded by this

  /// @param routers the peer routers, without this one
  /// @param nodes fetches the history of the node at an address, or throws
  public ClusterReports(
      Supplier<ClusterState> state,
      Function<GetConsoleReport, ConsoleReport> local,
      PeerRouters routers,
      Function<String, MetricHistory> nodes) {
    this.state = state;
    this.local = local;
    this.routers = routers;
    this.nodes = nodes;
  }

  /// Returns `routers`, each with its `address` and its [Activity], and `warnings`.
  String activityJson() {
    Reports gathered = queryRouters(GetConsoleReport.newBuilder().setActivity(true).build());
    return Json.object(json -> {
      Json.strings(json, "warnings", gathered.warnings());
      Json.objects(
          json,
          "routers",
          gathered.reports(),
          report -> {
            json.writeStringField("address", report.getRouter().getAddress());
            json.writeFieldName("activity");
            json.writeRawValue(report.getActivityJson());
          });
    });
  }

  /// Returns the document of [HistoryJson].
  ///
  /// @param isReplaced tests whether another router has taken the place of the one with an id
  synchronized String historyJson(long nowMillis, LongPredicate isReplaced) {
    Map<NodeRecord, Future<MetricHistory>> replies = new LinkedHashMap<>();
    Reports gathered;
    try (ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      for (NodeRecord node : state.get().getNodesList()) {
        if (ClusterVersions.mayRun(node)) {
          replies.put(node, tasks.submit(() -> nodes.apply(node.getRpcAddress())));
        }
      }
      gathered = queryRouters(GetConsoleReport.newBuilder().setHistory(true).build());
    }
    processes.values().forEach(process -> process.beginRound(nowMillis));
    processes.values().removeIf(process -> process.latest() == null);
    Set<ProcessKey> members =
        replies.keySet().stream()
            .map(node -> new ProcessKey(node.getId(), 0, node.getRpcAddress()))
            .collect(Collectors.toSet());
    processes.keySet().removeIf(key -> key.node() != 0 && !members.contains(key));
    replies.forEach((node, reply) -> {
      ProcessHistory process = process(node.getId(), 0, node.getRpcAddress());
      if (reply.state() == Future.State.SUCCESS) {
        process.onResponse(reply.resultNow());
      }
    });
    for (ConsoleReport report : gathered.reports()) {
      process(0, report.getRouter().getId(), report.getRouter().getAddress())
          .onResponse(report.getHistory());
    }
    // A replaced router's past load still counts.
    List<ProcessHistory> listed =
        processes.entrySet().stream()
            .filter(each ->
                each.getValue().response() != null || !isReplaced.test(each.getKey().router()))
            .map(Map.Entry::getValue)
            .toList();
    return HistoryJson.of(List.copyOf(processes.values()), listed, gathered.warnings(), nowMillis);
  }

  private ProcessHistory process(long node, long router, String address) {
    return processes.computeIfAbsent(
        new ProcessKey(node, router, address), _ -> new ProcessHistory(node, address));
  }

  private Reports queryRouters(GetConsoleReport request) {
    ConsoleReport own = local.apply(request);
    if (state.get().getNodesCount() == 0) {
      return new Reports(List.of(own), unresponsiveWarning(List.of("any node")));
    }
    PeerRouters.Responses others =
        routers.broadcast(
            RouterQuestion.newBuilder().setConsoleReport(request).build(), _ -> false);
    return new Reports(
        Stream.concat(
                Stream.of(own), others.responses().stream().map(RouterAnswer::getConsoleReport))
            .toList(),
        unresponsiveWarning(others.unresponsive()));
  }

  /// Returns the warning about servers that did not respond, if there are any.
  static List<String> unresponsiveWarning(List<String> servers) {
    return servers.isEmpty()
        ? List.of()
        : List.of(
            "No answer from " + String.join(", ", servers) + "; this page may be incomplete.");
  }
}
