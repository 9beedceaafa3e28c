package io.halcyon.sql.catalog;

import io.halcyon.sql.lexer.QuotedLiteral;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The placement constraints of a tablespace's shards.
///
/// @param labels the labels that every node with a replica must have
/// @param leaderZone the preferred zone of leaders; empty for none
public record PlacementOptions(Map<String, String> labels, String leaderZone) {
  public static final PlacementOptions NONE = new PlacementOptions(Map.of(), "");

  public PlacementOptions {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
  }

  /// Returns whether `others` allows every node that these options allow.
  public boolean satisfy(PlacementOptions others) {
    return labels.entrySet().containsAll(others.labels.entrySet());
  }

  /// Returns each option as `name='value'`. `pg_dumpall` copies this into a statement unchanged.
  public List<String> asSql() {
    List<String> options = new ArrayList<>();
    if (!labels.isEmpty()) {
      String pairs =
          labels.entrySet().stream()
              .map(label -> label.getKey() + "=" + label.getValue())
              .collect(Collectors.joining(","));
      options.add(asSql("labels", pairs));
    }
    if (!leaderZone.isEmpty()) {
      options.add(asSql("leader_zone", leaderZone));
    }
    return options;
  }

  private static String asSql(String name, String value) {
    return name + "=" + QuotedLiteral.of(value);
  }
}
