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

/// Joins that are pushed down to the shards of one table. The *joined row* has the columns of that
/// table, followed by the columns that each join appends. Parameters in expressions are already
/// folded.
///
/// @param columns maps each needed result column to its index in the joined row. The source returns
///   the columns in this order
/// @param groups the aggregation over the result columns, which merges the shards' partial
///   aggregates. Null if the rows are not aggregated
/// @param router joins the rows that the shards did not join. These rows are as wide as the table's
///   relation
/// @param counts the callback that receives the counts of each page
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

  /// @param rows reads the rows on demand; returns empty if there are too many
  public record Broadcast(Supplier<Optional<List<Batch>>> rows) implements Input {}
}
