package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.IndexDescriptor.State;
import java.util.List;

/// Decides which indexes queries must not read until they are rebuilt
/// (docs/internals/catalog-and-ddl.md#indexes-of-earlier-releases). Stateless.
public final class InvalidIndexes {
  private InvalidIndexes() {}

  /// Returns a table whose indexes are invalid if an earlier release may have computed other
  /// entries for them: all that have an expression or a predicate.
  public static TableDescriptor invalidated(TableDescriptor table) {
    return table.withIndexes(
        Lists.map(
            table.indexes(), index -> isComputed(index) ? index.inState(State.WRITE_ONLY) : index),
        table.nextIndex());
  }

  private static boolean isComputed(IndexDescriptor index) {
    return index.predicate() != null || Lists.any(index.parts(), part -> part.expression() != null);
  }

  /// Returns the invalid indexes of a table that can be made valid now. A partitioned index waits
  /// until each partition has a valid one attached.
  public static List<IndexDescriptor> rebuildable(TableDescriptor table, CatalogSnapshot catalog) {
    return Lists.filter(
        table.indexes(), index -> !index.isPublic() && arePartitionsValid(table, index, catalog));
  }

  /// Returns whether each of a table's partitions, if it has any, has a valid index attached to one
  /// of the table's.
  public static boolean arePartitionsValid(
      TableDescriptor table, IndexDescriptor index, CatalogSnapshot catalog) {
    PartitionTrees trees = catalog.partitions();
    return trees.children(table).stream()
        .map(child -> trees.indexIn(child, table, index))
        .allMatch(own -> own != null && own.isPublic());
  }
}
