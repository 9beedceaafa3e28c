package io.halcyon.verify.database;

import java.util.List;
import java.util.Set;

/// Chooses the placement of each table of a run.
///
/// @param seed decides which of the mixed tables are colocated, and whether there are key blocks
public record TableLayout(Placement placement, long seed) {
  public static final TableLayout DEFAULT = new TableLayout(Placement.MIXED, 0);

  /// Mixed tables alternate in this order, so those that one transaction uses differ.
  private static final List<String> TABLES =
      List.of(
          "pair", "team", "member", "shadow", "moving", "head", "journal", "cell", "recent",
          "queue", "bulk", "deposit", "stale", "booking");

  /// The tables whose keys fill many blocks. Blocks would put each of the others on one shard.
  private static final Set<String> MANY_KEYS = Set.of("queue", "bulk", "deposit", "recent");

  boolean colocates(String table) {
    return switch (placement) {
      case SPREAD -> false;
      case COLOCATED -> true;
      case MIXED -> (TABLES.indexOf(table) + seed & 1) == 1;
    };
  }

  /// Returns the `WITH` clause of a table.
  String parameters(String table, boolean colocated) {
    boolean blocks = MANY_KEYS.contains(table) && (seed & 2) != 0;
    return "WITH (placement = %s%s)"
        .formatted(colocated ? "colocated" : "spread", blocks ? "" : ", key_blocks = off");
  }
}
