package io.halcyon.sql.access;

import io.halcyon.sql.index.IndexMatch;

/// The costs of reading a table, in units of one entry that a scan sends to the router. Adaptive
/// scans measure their progress in the same units.
public final class AccessCosts {
  /// The cost of starting a scan.
  static final double START = 10;

  /// The extra cost of a scan that reads from all shards.
  private static final double FAN_OUT = 20;

  /// The extra cost of an unbounded scan of a colocated table. It conflicts with every writer, so a
  /// lookup must win even where the statistics show only a few rows.
  private static final double WHOLE_TABLE = FAN_OUT;

  /// The cost of a row that a shard evaluates.
  static final double SHARD_ROW = 1.0 / 16;

  /// The cost of opening each partition after the first.
  static final double PARTITION = 30;

  private static final double ROW_FETCH = 3;

  /// A range counts as long once it has returned this many rows.
  public static final int LONG_ROWS = 600;

  private AccessCosts() {}

  /// Returns what a scan costs besides its start and its entries.
  static double reach(IndexMatch match, boolean oneShard) {
    if (!oneShard) {
      return FAN_OUT;
    }
    return match.isUnbounded() && !match.fixesShardKey() ? WHOLE_TABLE : 0;
  }

  /// Returns the cost of one index entry.
  ///
  /// @param covering whether the entry has all needed columns; otherwise its row is fetched too
  public static double entry(boolean covering) {
    return covering ? 1 : 1 + ROW_FETCH;
  }
}
