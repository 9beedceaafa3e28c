package io.halcyon.sql.access;

import io.halcyon.sql.bound.SortKey;
import java.util.List;

/// One way to do a `TableAccess`.
///
/// @param name for people: `Seq Scan`, `Index Scan using t_pkey`, ...
/// @param index which index is read, by its number; what it means is the table layer's business
/// @param reverse whether it is read from its end
/// @param rows how many are estimated to be returned
/// @param cost estimated, in units of about one row read in sequence
/// @param costInAnyOrder the same if the order is not needed: shards evaluate long ranges then
/// @param guessed whether the costs rest on usual shares of rows, for want of statistics or values
/// @param ordering in which rows come, by columns of the relation; empty if in none
/// @param apart whether only those are in that order for which conditions name the same values, of
///   several
/// @param oneShard whether one shard is asked
/// @param points whether all keys are known, so that one request reads many; else there is one at
///   for each combination of values
/// @param rowsEach of rows for which conditions name the same values only the first so many are
///   wanted; more may come
public record AccessPath(
    String name,
    int index,
    boolean reverse,
    double rows,
    double cost,
    double costInAnyOrder,
    boolean guessed,
    List<SortKey> ordering,
    boolean apart,
    boolean oneShard,
    boolean points,
    long rowsEach) {
  public AccessPath {
    ordering = List.copyOf(ordering);
  }

  /// Returns the same way, of which nobody minds in which order rows come.
  public AccessPath inAnyOrder() {
    return taken(List.of(), false, rowsEach);
  }

  /// Returns the same way to the first rows for each combination of values.
  public AccessPath firstOfEach(long count) {
    return taken(ordering, apart, count);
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

  /// Of what is read whole.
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
