package io.halcyon.sql.access;

import io.halcyon.sql.bound.SortKey;
import java.util.List;

/// One way to execute a `TableAccess`.
///
/// @param name the display name: `Seq Scan`, `Index Scan using t_pkey`, ...
/// @param index the number of the index that is read
/// @param reverse whether the index is read backwards
/// @param rows the estimated number of rows returned
/// @param cost the estimated cost, in units of about one sequentially read row
/// @param costInAnyOrder the cost if no order is required, in which case shards evaluate long
///   ranges
/// @param guessed whether the costs use default selectivities, because statistics or values are
///   missing
/// @param ordering the order of the rows, by expressions over the relation; empty if they are
///   unordered
/// @param orderedPerValue whether the order holds only within each of several combinations of
///   values that the predicates list
/// @param oneShard whether only one shard is read
/// @param points whether all keys are known, so that one request reads many; otherwise each
///   combination of values needs a request
/// @param disjuncts how many operands of an `OR` bound the keys, each with ranges of its own; 0 if
///   only conjuncts do
/// @param demand which of the rows are needed
public record AccessPath(
    String name,
    int index,
    boolean reverse,
    double rows,
    double cost,
    double costInAnyOrder,
    boolean guessed,
    List<SortKey> ordering,
    boolean orderedPerValue,
    boolean oneShard,
    boolean points,
    int disjuncts,
    Demand demand) {
  public AccessPath {
    ordering = List.copyOf(ordering);
  }

  /// Which rows of a scan are needed. The scan may return more.
  ///
  /// @param rowsEach how many rows are needed for each combination of values
  /// @param eachInOrder whether these must be the first in the index
  /// @param discarded how many leading rows are only counted, so that their columns may be NULL
  public record Demand(long rowsEach, boolean eachInOrder, long discarded) {
    public static final Demand ALL = new Demand(Long.MAX_VALUE, false, 0);
  }

  /// Returns how many rows are needed for each combination of values.
  public long rowsEach() {
    return demand.rowsEach;
  }

  /// Returns this path without its ordering guarantee.
  public AccessPath inAnyOrder() {
    return taken(List.of(), false, demand, 1);
  }

  public AccessPath with(Demand needed) {
    return taken(ordering, orderedPerValue, needed, 1);
  }

  /// Returns this path with the estimates for a part of its entries.
  public AccessPath fraction(double part) {
    return taken(ordering, orderedPerValue, demand, part);
  }

  private AccessPath taken(List<SortKey> order, boolean orderApart, Demand needed, double part) {
    return new AccessPath(
        name,
        index,
        reverse,
        rows * part,
        cost * part,
        Math.min(costInAnyOrder, cost * part),
        guessed,
        order,
        orderApart,
        oneShard,
        points,
        disjuncts,
        needed);
  }

  /// Creates the path of a full scan.
  public AccessPath(
      String name, int index, boolean reverse, double rows, double cost, List<SortKey> ordering) {
    this(
        name, index, reverse, rows, cost, cost, true, ordering, false, false, false, 0, Demand.ALL);
  }
}
