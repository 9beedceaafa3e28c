package io.halcyon.chaos.run;

import io.halcyon.chaos.probe.Outage;
import io.halcyon.chaos.probe.ShardStalls;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shows, for each fault, the longest stall of the shards that it affected and of the others.
public record StallTable(List<Outage> outages) {
  public static final List<String> COLUMNS =
      List.of("at", "fault", "affected", "affected stall", "unaffected", "unaffected stall");

  public StallTable {
    outages = List.copyOf(outages);
  }

  public List<List<String>> rows() {
    return outages.stream().map(StallTable::row).toList();
  }

  private static List<String> row(Outage outage) {
    ShardStalls stalls = outage.stalls();
    return List.of(
        String.format(Locale.ROOT, "%.1f s", outage.fault().fromNanos() / 1e9),
        outage.kind(),
        stalls.affected().names(),
        stall(stalls.affected()),
        stalls.unaffected().names(),
        stall(stalls.unaffected()));
  }

  /// Returns the table as CSV. No cell needs quoting.
  public String csv() {
    return Stream.concat(Stream.of(COLUMNS), rows().stream())
        .map(row -> String.join(",", row) + "\n")
        .collect(Collectors.joining());
  }

  /// Returns the median and the longest of one group's stalls over all faults.
  public String summary(Function<ShardStalls, ShardStalls.Group> group) {
    Function<Outage, ShardStalls.Group> of = group.compose(Outage::stalls);
    List<Outage> sorted =
        outages.stream()
            .filter(each -> of.apply(each).longest().isPresent())
            .sorted(Comparator.comparing(each -> of.apply(each).longest().orElseThrow()))
            .toList();
    if (sorted.isEmpty()) {
      return "none";
    }
    return "longest stall %s (%s), median %s of %d faults"
        .formatted(
            stall(of.apply(sorted.getLast())),
            sorted.getLast().kind(),
            stall(of.apply(sorted.get(sorted.size() / 2))),
            sorted.size());
  }

  /// Returns one fault's stalls for the running log.
  static String line(ShardStalls stalls) {
    return "longest stall: affected (%s) %s, unaffected (%s) %s"
        .formatted(
            stalls.affected().names(),
            stall(stalls.affected()),
            stalls.unaffected().names(),
            stall(stalls.unaffected()));
  }

  private static String stall(ShardStalls.Group group) {
    return group
        .longest()
        .map(time -> String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3))
        .orElse("-");
  }
}
