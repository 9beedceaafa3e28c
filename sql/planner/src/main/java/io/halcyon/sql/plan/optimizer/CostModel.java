package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.BitSet;
import java.util.List;

/// The costs of round trips, bytes and per-row work, in the units of {@link Cost}. Stateless.

final class CostModel {
  static final double ROUND_TRIP = 200;

  /// The cost of encoding, sending and decoding a byte.
  static final double BYTE = 0.01;

  /// The cost of evaluating an expression for a row, or of passing a row on.
  static final double ROW = 0.05;

  static final double HASH_INSERT = 0.25;
  static final double HASH_PROBE = 0.1;

  /// The cost of an insert into the small hash table of a colocated join.
  static final double WINDOW_INSERT = 0.1;

  /// The cost of sending and merging a shard's partial aggregate.
  static final double PARTIAL_GROUP = 1;

  /// The cost of collecting one key of a runtime filter and sending it to the shards.
  static final double FILTER_KEY = 1;

  /// The fraction of the shards' per-row work that a query waits for, since shards run in parallel.
  static final double PARALLEL = 0.4;

  /// The approximate number of entries that a shard evaluates per request.
  private static final double FRAGMENT_PAGE_ROWS = 100_000;

  /// The planner does not know how many shards there are.
  private static final double ASSUMED_SHARDS = 3;

  /// A surcharge per row that a shard scans, because the scan loads the cluster for longer than the
  /// query waits.
  private static final double SHARD_LOAD = 0.06;

  /// The size of the first, small page of a range.
  private static final double FIRST_PAGE = 160;

  private static final double POINT_SEEK = 3;
  private static final double RANGE_SEEK = 12;
  private static final double SPILLED_ROW = 2;
  private static final double COMPARISON = 0.2;
  private static final int HASH_ENTRY_BYTES = 96;
  private static final int VARIABLE_WIDTH = 32;

  private CostModel() {}

  /// Returns the estimated size in bytes of the needed columns of a row.
  static int width(List<OutputColumn> columns, BitSet needed) {
    int bytes = 0;
    for (int i = needed.nextSetBit(0); i >= 0 && i < columns.size(); i = needed.nextSetBit(i + 1)) {
      SqlType type = columns.get(i).type();
      bytes +=
          type.length() > 0
              ? type.length()
              : type.equals(Types.NUMERIC) ? Long.BYTES : VARIABLE_WIDTH;
    }
    return bytes;
  }

  /// @param seeks how many points or ranges are read
  /// @param atShards whether shards may evaluate a long range
  static Cost scan(AccessPath path, double seeks, boolean atShards, double rows, int width) {
    double reading;
    double roundTrips;
    if (seeks > 1 && path.cost() < seeks * Batch.ROWS) {
      reading = 2 * path.cost() + seeks * (path.points() ? POINT_SEEK : RANGE_SEEK);
      roundTrips = Math.ceil(path.cost() / (2 * Batch.ROWS));
    } else {
      double paged = atShards ? path.costInAnyOrder() : path.cost();
      reading = paged + (path.cost() - paged) * SHARD_LOAD;
      roundTrips = paged <= FIRST_PAGE ? 1 : 1 + Math.ceil(paged / Batch.ROWS);
    }
    return new Cost(
        ROUND_TRIP, roundTrips * ROUND_TRIP + reading + transfer(rows, width), roundTrips);
  }

  /// Returns the cost of sending rows with the request for each page of a scan, and hashing them.
  static double broadcast(double rows, int width, double scanned) {
    double pages = Math.max(ASSUMED_SHARDS, scanned / FRAGMENT_PAGE_ROWS);
    return transfer(rows, width) + pages * PARALLEL * rows * (HASH_PROBE + width * BYTE);
  }

  /// Returns the cost of sending a runtime filter again for the further pages of a long scan.
  static double resentFilter(double keys, double scanned) {
    return broadcast(keys, Long.BYTES, scanned) - broadcast(keys, Long.BYTES, 0);
  }

  static double transfer(double rows, int width) {
    return rows * (ROW + width * BYTE);
  }

  /// Returns the part of a cost that grows with the number of keys that are looked up at once.
  static double variable(Cost cost) {
    return Math.max(1, cost.total() - cost.roundTrips() * ROUND_TRIP);
  }

  static double sort(double rows) {
    return sort(rows, rows);
  }

  /// @param kept how many of the first rows are needed
  static double sort(double rows, double kept) {
    return COMPARISON * rows * Math.log(Math.min(rows, kept) + 2);
  }

  static boolean fitsInMemory(double rows, int width, long memoryBytes) {
    return rows * (HASH_ENTRY_BYTES + width) <= memoryBytes;
  }

  /// Returns the cost of building a hash table and probing it.
  static double hash(double built, int builtWidth, double probing, long memoryBytes) {
    return built * HASH_INSERT
        + probing * HASH_PROBE
        + (fitsInMemory(built, builtWidth, memoryBytes) ? 0 : (built + probing) * SPILLED_ROW);
  }
}
