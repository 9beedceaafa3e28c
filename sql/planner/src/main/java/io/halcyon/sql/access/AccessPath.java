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
/// @param ordering the order of the rows, by columns of the relation; empty if they are unordered
/// @param orderedPerValue whether the order holds only within each of several combinations of
///   values that the predicates list
/// @param oneShard whether only one shard is read
/// @param points whether all keys are known, so that one request reads many; otherwise each
///   combination of values needs a request
/// @param rowsEach how many rows are needed for each combination of values; more may be returned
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
    long rowsEach) {
  public AccessPath {
    ordering = List.copyOf(ordering);
  }

  /// Returns this path without its ordering guarantee.
  public AccessPath inAnyOrder() {
    return taken(List.of(), false, rowsEach);
  }

  /// Returns this path limited to the first rows of each combination of values.
  public AccessPath firstOfEach(long count) {
    return taken(ordering, orderedPerValue, count);
  }

  private AccessPath taken(List<SortKey> order, boolean orderApart, long count) {
    return new AccessPath(
        name,
        index,
        reverse,
        rows,
        cost,
        costInAnyOrder,
        guessed,
        order,
        orderApart,
        oneShard,
        points,
        count);
  }

  /// Creates the path of a full scan.
  public AccessPath(
      String name, int index, boolean reverse, double rows, double cost, List<SortKey> ordering) {
    this(
        name,
        index,
        reverse,
        rows,
        cost,
        cost,
        true,
        ordering,
        false,
        false,
        false,
        Long.MAX_VALUE);
  }
}
