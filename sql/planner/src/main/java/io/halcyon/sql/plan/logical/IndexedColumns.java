package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexedTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The columns of a table on which a predicate's values can decide whether an index applies.
///
/// @param ordered those of any index or of the partition key
/// @param inverted those of inverted indexes
/// @param partial those in the predicates of partial indexes
/// @param partialConjuncts the conjuncts of those predicates
record IndexedColumns(
    BitSet ordered, BitSet inverted, BitSet partial, List<BoundExpression> partialConjuncts) {
  static IndexedColumns of(IndexedTable table) {
    IndexedColumns columns =
        new IndexedColumns(
            Conjuncts.columns(table.partitionKey()), new BitSet(), new BitSet(), new ArrayList<>());
    for (IndexLayout index : table.indexes()) {
      BitSet keys = Conjuncts.columns(index.subjects());
      columns.ordered.or(keys);
      if (index.index().inverted()) {
        columns.inverted.or(keys);
      }
      if (index.predicate() != null) {
        columns.partial.or(Conjuncts.columns(index.predicate()));
        columns.partialConjuncts.addAll(index.requirements());
      }
    }
    return columns;
  }
}
