package io.halcyon.sql.index;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.DenseVector;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A top-N by distance that a vector index can serve.
///
/// @param topN its first key is the distance; any other keys are columns stored in the index
/// @param query the operand of the distance that is the same for all rows
public record NearestNeighbours(IndexLayout index, TopN topN, BoundExpression query) {
  /// Returns a search on the first applicable index; null if there is none.
  public static @Nullable NearestNeighbours of(IndexedTable table, TableAccess access, TopN topN) {
    for (IndexLayout index : table.indexes()) {
      if (index.index().vector() != null
          && index.index().isPublic()
          && access.lock() == null
          && index.containsAllRows(access.conditions())) {
        NearestNeighbours search = of(index, topN);
        if (search != null) {
          return search;
        }
      }
    }
    return null;
  }

  /// Returns null unless the index provides the order of the top-N.
  public static @Nullable NearestNeighbours of(IndexLayout index, TopN topN) {
    if (topN.count() == 0 || topN.keys().isEmpty()) {
      return null;
    }
    SortKey first = topN.keys().getFirst();
    if (first.descending()
        || first.nullsFirst()
        || !(first.expression() instanceof BoundExpression.Call call)
        || call.function().isOfUsers()
        || !call.function().name().equals(index.distance().function())
        || !topN.expressions().stream().skip(1).allMatch(key -> isCovered(key, index))) {
      return null;
    }
    BoundExpression subject = Comparison.subject(index.subjects().getFirst());
    for (List<BoundExpression> operands : List.of(call.arguments(), call.arguments().reversed())) {
      if (Comparison.subject(operands.getFirst()).equals(subject)
          && Comparison.isFixed(operands.getLast())) {
        return new NearestNeighbours(index, topN, operands.getLast());
      }
    }
    return null;
  }

  private static boolean isCovered(BoundExpression key, IndexLayout index) {
    return key instanceof BoundExpression.Column column
        && column.levelsUp() == 0
        && index.entries().covers(Set.of(column.index()));
  }

  /// Returns the top-N with the query vector as a constant, so that shards can evaluate it.
  public TopN withQueryVector(DenseVector value) {
    BoundExpression constant = new BoundExpression.Constant(query.at(), Types.VECTOR, -1, value);
    return topN.with(key ->
        BoundTrees.replaceChildren(key, operand -> operand.equals(query) ? constant : operand));
  }
}
