package io.halcyon.sql.access;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.index.PartitionPruner;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives the access paths of a partitioned table.
///
/// The optimizer sees a single table with the parent's indexes and statistics, so a plan's size
/// does not depend on the number of partitions.
///
/// @param key the partition key, normalized by {@link Comparison#subject}
public record PartitionedPaths(
    TableDescriptor table, PartitionScheme scheme, List<BoundExpression> key) {

  /// A merge holds one page of each partition in memory. More partitions than this are sorted
  /// instead, which can spill.
  private static final int MERGED_MAX = 128;

  private static final int NAMES_SHOWN_MAX = 4;

  public static PartitionedPaths of(IndexedTable table, PartitionScheme scheme) {
    return new PartitionedPaths(
        table.table(), scheme, Lists.map(table.partitionKey(), Comparison::subject));
  }

  /// @param context evaluates parameters and subqueries; null during planning
  public PartitionPruner pruner(@Nullable EvaluationContext context) {
    return new PartitionPruner(scheme, key, context);
  }

  /// Adjusts the paths of an equivalent unpartitioned table for the partitions that remain after
  /// pruning by constants.
  List<AccessPath> adjust(List<AccessPath> plain, TableAccess access) {
    PartitionPruner pruner = pruner(null);
    BitSet left = pruner.prune(access.conditions());
    List<Comparison> late =
        Lists.filter(
            Comparison.among(access.conditions()),
            each -> pruner.restricts(each, 0) && !pruner.isKnown(each));
    int count =
        key.size() == 1 && Lists.any(late, each -> each.kind() == Comparison.Kind.EQUAL)
            ? 1
            : left.cardinality();
    double share = (double) count / Math.max(1, scheme.size());
    double opening = AccessCosts.PARTITION * Math.max(0, count - 1);
    String label =
        " (partitions: %s%s)".formatted(named(left), late.isEmpty() ? "" : ", pruned at run time");
    // The plain paths assume the table's own location.
    boolean alike =
        left.stream()
            .allMatch(at -> scheme.partition(at).colocationGroup() == table.colocationGroup());
    List<AccessPath> paths = new ArrayList<>();
    for (AccessPath path : plain) {
      List<SortKey> order =
          path.ordering().stream()
              .takeWhile(each ->
                  each.expression() instanceof BoundExpression.Column column
                      && !table.columns().get(column.index()).hidden())
              .toList();
      boolean ordered =
          table.primary().isPublic() && (count <= MERGED_MAX || areInOrder(left, order));
      // No path reads fewer rows than it returns.
      double scale = Math.min(1, share + path.rows() / path.cost());
      paths.add(
          new AccessPath(
              path.name() + label,
              path.index(),
              path.reverse(),
              path.rows(),
              opening + scale * path.cost(),
              opening + scale * path.costInAnyOrder(),
              path.guessed(),
              ordered ? order : List.of(),
              path.orderedPerValue(),
              path.oneShard() && alike,
              path.points(),
              path.disjuncts(),
              path.demand()));
    }
    return paths;
  }

  private String named(BitSet positions) {
    return positions.isEmpty() || positions.cardinality() > NAMES_SHOWN_MAX
        ? positions.cardinality() + " of " + scheme.size()
        : positions.stream()
            .mapToObj(at -> scheme.partition(at).name())
            .collect(Collectors.joining(", "));
  }

  /// Returns whether reading the partitions one after another preserves an order.
  public boolean areInOrder(BitSet positions, List<SortKey> order) {
    return order.isEmpty()
        || positions.cardinality() <= 1
        || (scheme.strategy() == PartitionKey.Strategy.RANGE
            && key.equals(List.of(Comparison.subject(order.getFirst().expression())))
            && scheme.types().getFirst().collatesLike(order.getFirst().expression().type())
            && !scheme.types().getFirst().hasOutdatedKeys()
            && !scheme.partition(positions.length() - 1).defaultPartition());
  }
}
