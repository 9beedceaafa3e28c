package io.halcyon.sql.access;

/// The costs of reading a table, in units of one entry that a scan sends to the router. Adaptive
/// scans measure their progress in the same units.
public final class AccessCosts {
  /// The cost of starting a scan.
  static final double START = 10;

  /// The extra cost of a scan that reads from all shards.
  static final double FAN_OUT = 20;

  /// The cost of a row that a shard evaluates.
  static final double SHARD_ROW = 1.0 / 16;

  /// The cost of opening each partition after the first.
  static final double PARTITION = 30;

  private static final double ROW_FETCH = 3;

  /// A range counts as long once it has returned this many rows.
  public static final int LONG_ROWS = 600;

  private AccessCosts() {}

  /// Returns the cost of one index entry.
  ///
  /// @param covering whether the entry has all needed columns; otherwise its row is fetched too
  public static double entry(boolean covering) {
    return covering ? 1 : 1 + ROW_FETCH;
  }
}
