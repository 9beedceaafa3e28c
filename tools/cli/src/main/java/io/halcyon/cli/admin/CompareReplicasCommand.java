package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.ShardRecord;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Checks that the replicas of each shard hold the same data.
@Command(
    name = "compare-replicas",
    header = "Checks that the replicas of each shard hold the same data.",
    description = {
      "Every replica hashes its data at one log index, at node.scrub.bytes-per-second, while the cluster goes on serving.",
      "Exit code 0 if all are equal, 1 if some differ, 3 if none differ but not all could be compared."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  halcyon admin compare-replicas", "  halcyon admin compare-replicas s1 -o json"})
final class CompareReplicasCommand implements Callable<Integer> {
  private static final int UNDECIDED = 3;

  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  @Parameters(paramLabel = "SHARD", description = "For instance s1; all shards if none is named.")
  private List<String> named = List.of();

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "12h",
      description = "Timeout for each shard (${DEFAULT-VALUE}).")
  private Duration wait = Duration.ZERO;

  CompareReplicasCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    List<Integer> shards = shards();
    Set<CompareReplicasResponse.Result> results =
        EnumSet.noneOf(CompareReplicasResponse.Result.class);
    Printer printer = new Printer(terminal, options.format());
    try (var admin = options.connect(wait)) {
      for (int shard : shards) {
        CompareReplicasResponse response = compare(admin, shard);
        results.add(response.getResult());
        printer.row(
            Row.of("shard", "s" + shard)
                .with("result", response.getResult().name().toLowerCase(Locale.ROOT))
                .with("replicas", response.getNodesList().stream().map(node -> "n" + node).toList())
                .with("index", response.getIndex())
                .with("records", response.getRecords())
                .with("detail", response.getDetail().isEmpty() ? null : response.getDetail()));
      }
    }
    printer.end();
    if (results.contains(CompareReplicasResponse.Result.DIFFERENT)) {
      return 1;
    }
    return results.equals(Set.of(CompareReplicasResponse.Result.EQUAL)) ? 0 : UNDECIDED;
  }

  private List<Integer> shards() {
    List<Integer> wanted = named.stream().map(options::shard).toList();
    List<Integer> all;
    try (var admin = options.connect()) {
      all = admin.cluster().getState().getShardsList().stream().map(ShardRecord::getId).toList();
    }
    if (all.isEmpty()) {
      throw new HalcyonException(new Failure.Unavailable("the router has reached no node"));
    }
    for (int shard : wanted) {
      if (!all.contains(shard)) {
        throw options.wrong("there is no shard s" + shard);
      }
    }
    return all.stream().filter(shard -> wanted.isEmpty() || wanted.contains(shard)).toList();
  }

  /// Reports a failure as an incomplete result, so that the other shards are still compared.
  private static CompareReplicasResponse compare(AdminConnection admin, int shard) {
    try {
      return admin.compareReplicas(shard);
    } catch (HalcyonException e) {
      return CompareReplicasResponse.newBuilder()
          .setResult(CompareReplicasResponse.Result.INCOMPLETE)
          .setDetail(e.failure().message())
          .build();
    }
  }
}
