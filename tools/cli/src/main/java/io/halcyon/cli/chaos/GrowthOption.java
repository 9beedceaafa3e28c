package io.halcyon.cli.chaos;

import io.halcyon.chaos.cluster.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The option `--grow-to` of `halcyon chaos`, and the default that it changes.
final class GrowthOption {
  private static final int NODES_MIN = 3;
  private static final int NODES_MAX = 30;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--grow-to",
      paramLabel = "N",
      description =
          "Adds nodes and then shards up to N, and kills nodes during the splits. Ends when "
              + "the shards have spread; --time is the limit (10m).")
  private @Nullable Integer nodes;

  boolean isGiven() {
    return nodes != null;
  }

  /// Returns the nodes that join a cluster of `founders` nodes later.
  List<ServerId> addedNodes(int founders) {
    if (nodes == null) {
      return List.of();
    }
    if (founders < NODES_MIN || nodes <= founders || nodes > NODES_MAX) {
      throw new ParameterException(
          spec.commandLine(),
          "--grow-to must be above --nodes (%d or more) and at most %d: from %d to %d"
              .formatted(NODES_MIN, NODES_MAX, founders, nodes));
    }
    if (matched("--nemesis") || matched("--calm")) {
      throw new ParameterException(
          spec.commandLine(), "--grow-to has its own faults: leave out --nemesis and --calm");
    }
    return IntStream.rangeClosed(founders + 1, nodes).mapToObj(ServerId::node).toList();
  }

  Duration timeLimit(Duration time) {
    return isGiven() && !matched("--time") ? TIME_LIMIT : time;
  }

  private boolean matched(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }
}
