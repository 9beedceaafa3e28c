package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexedTable;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// The columns of a table on which a predicate's values can decide whether an index applies.
///
/// @param ordered those of any index or of the partition key
/// @param inverted those of inverted indexes
/// @param partial those in the predicates of partial indexes
/// @param partialConjuncts the {@linkplain Comparison#meaning meanings} of those predicates'
///   conjuncts
record IndexedColumns(
    BitSet ordered, BitSet inverted, BitSet partial, Set<Object> partialConjuncts) {
  static IndexedColumns of(IndexedTable table) {
    IndexedColumns columns =
        new IndexedColumns(
            Conjuncts.columns(table.partitionKey()), new BitSet(), new BitSet(), new HashSet<>());
    for (IndexLayout index : table.indexes()) {
      BitSet keys = Conjuncts.columns(index.subjects());
      columns.ordered.or(keys);
      if (index.index().inverted()) {
        columns.inverted.or(keys);
      }
      if (index.predicate() != null) {
        columns.partial.or(Conjuncts.columns(index.predicate()));
        Conjuncts.of(index.predicate())
            .forEach(each -> columns.partialConjuncts.add(Comparison.meaning(each)));
      }
    }
    return columns;
  }
}
