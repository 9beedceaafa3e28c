package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/// The shard key by which the rows of a fragment are placed and ordered.
///
/// @param parts empty if the index does not begin with its shard key, or if equal shard key values
///   may be encoded differently
/// @param location equal shard keys are on one shard only if their locations are equal
record Distribution(StorageLocation location, List<Part> parts) {
  /// @param columns the plan's columns that all have this part's value
  /// @param blocks whether consecutive values share a token
  record Part(SqlType type, KeyOrder order, boolean blocks, Set<Integer> columns) {
    boolean is(BoundExpression key) {
      return columns.contains(Comparisons.columnIndex(key))
          && Comparisons.keepsEquality(key)
          && key.type().equatesLike(type);
    }

    boolean isEncodedLike(Part other) {
      return type.equals(other.type)
          && type.collatesLike(other.type)
          && order.equals(other.order)
          && blocks == other.blocks;
    }

    Part in(IntStream others) {
      return new Part(type, order, blocks, Set.copyOf(others.boxed().toList()));
    }
  }

  static Distribution of(TableDescriptor table, int indexNumber) {
    IndexDescriptor index = Objects.requireNonNull(table.indexNumbered(indexNumber));
    List<IndexDescriptor.Part> key =
        index.partFrom() == 0 && index.partCount() <= index.parts().size()
            ? index.parts().subList(0, index.partCount())
            : List.of();
    boolean blocks = table.hasKeyBlocks(index) && !table.location(index).colocated();
    return new Distribution(
        table.location(index),
        Lists.any(
                key,
                part ->
                    part.expression() != null
                        || part.typeIn(table).hasOutdatedKeys()
                        || !Comparisons.equalMeansIdentical(part.typeIn(table)))
            ? List.of()
            : Lists.map(
                key,
                part ->
                    new Part(
                        part.typeIn(table),
                        part.order(),
                        blocks,
                        Set.of(table.ordinal(part.column())))));
  }

  /// Returns the keys of a join that equate this shard key with that of its right input, in the
  /// order of the parts; none unless all matching rows are on the same shard.
  List<JoinKey> colocating(List<JoinKey> keys, Distribution right) {
    List<JoinKey> found = new ArrayList<>();
    for (int i = 0; i < parts.size() && parts.size() == right.parts.size(); i++) {
      Part own = parts.get(i);
      Part other = right.parts.get(i);
      keys.stream()
          .filter(key ->
              own.isEncodedLike(other)
                  && own.is(key.left())
                  && other.is(key.right())
                  && key.canRestrict())
          .findFirst()
          .ifPresent(found::add);
    }
    return location.equals(right.location) && found.size() == parts.size() ? found : List.of();
  }

  /// Adds the right columns that an inner join makes equal to the shard key.
  Distribution joined(List<JoinKey> keys, int leftWidth) {
    return new Distribution(
        location,
        Lists.map(
            parts,
            part ->
                part.in(
                    IntStream.concat(
                        part.columns.stream().mapToInt(Integer::intValue),
                        keys.stream()
                            .filter(key ->
                                part.is(key.left())
                                    && key.canRestrict()
                                    && Comparisons.keepsEquality(key.right())
                                    && key.left().type().equals(key.right().type()))
                            .mapToInt(key -> leftWidth + Comparisons.columnIndex(key.right()))))));
  }

  Distribution rearranged(List<Integer> places) {
    return new Distribution(
        location,
        Lists.map(
            parts,
            part ->
                part.in(
                    IntStream.range(0, places.size())
                        .filter(i -> part.columns.contains(places.get(i))))));
  }
}
