package io.halcyon.sql.access;

import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.fragment.JoinCounts;
import io.halcyon.sql.fragment.JoinStep;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Joins that are wanted of the shards of one table. The *joined row* has the columns of that
/// table, then those that each join appends. Expressions have their parameters folded.
///
/// @param columns for each result column that is needed, its index in the joined row. The source
///   returns them in this order
/// @param groups over the result columns; takes the partial aggregates of shards. Null if the rows
///   are not aggregated
/// @param router joins the rows that shards did not. They are as wide as the table's relation
/// @param counts is told of each page
public record JoinAccess(
    Stored table,
    List<Join> joins,
    SortedMap<Integer, Integer> columns,
    @Nullable GroupStates groups,
    Function<Batch, BatchSource> router,
    Consumer<JoinCounts> counts) {
  public record Join(JoinStep step, Input right) {}

  /// The right input of a join.
  public sealed interface Input {}

  /// One range of an index that holds all needed columns.
  public record Stored(TableAccess access, AccessPath path) implements Input {}

  /// @param rows reads them, if it comes to that; gives nothing if they are too many
  public record Broadcast(Supplier<Optional<List<Batch>>> rows) implements Input {}
}
