package io.halcyon.sql.table.backfill;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.dml.ForeignKeys;
import io.halcyon.sql.table.dml.ReferencedEntry;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks existing rows before a partition is attached or detached. The reads are part of the DDL
/// transaction, which therefore cannot commit if another transaction has concurrently written
/// violating rows.
public record PartitionValidator(TableModifier tableModifier, EvaluationContext context) {
  /// Returns a leaf of a partition that has a row outside its bounds; null if none has.
  public @Nullable TableDescriptor violating(TableDescriptor partition) {
    PartitionRouter router = tableModifier.tables().router();
    for (TableDescriptor leaf : router.trees().leaves(partition)) {
      Set<Integer> columns = new TreeSet<>();
      for (TableDescriptor ancestor : router.trees().ancestors(leaf)) {
        ColumnMapping mapping = new ColumnMapping(ancestor, leaf);
        router
            .layouts()
            .apply(ancestor.id())
            .partitionKey()
            .forEach(part -> BoundTrees.addColumns(mapping.toPartition(part), columns));
      }
      if (any(
          leaf, List.copyOf(columns), rows -> !router.rejected(leaf, rows, context).isEmpty())) {
        return leaf;
      }
    }
    return null;
  }

  public boolean hasRows(TableDescriptor leaf) {
    return any(leaf, List.of(), rows -> rows.size() > 0);
  }

  /// @throws SqlError 23503 if a foreign key to one of the partition's ancestors references a row
  ///   in the partition
  public void requireUnreferenced(TableDescriptor partition) {
    CatalogSnapshot catalog = tableModifier.catalog();
    for (TableDescriptor ancestor : catalog.partitions().ancestors(partition)) {
      for (TableDescriptor child : catalog.referring(ancestor.id())) {
        for (ForeignKeyDescriptor key : child.foreignKeys()) {
          if (key.table() == ancestor.id()
              && child.inheritedFrom(key.id()) == 0
              && leadsInto(child, key, partition)) {
            throw new SqlError(
                    SqlState.FOREIGN_KEY_VIOLATION,
                    "removing partition \"%s\" violates foreign key constraint \"%s\""
                        .formatted(partition.name(), key.name()))
                .withDetail(
                    "Its rows are still referenced from table \"%s\".".formatted(child.name()));
          }
        }
      }
    }
  }

  private boolean leadsInto(
      TableDescriptor child, ForeignKeyDescriptor key, TableDescriptor partition) {
    CatalogSnapshot catalog = tableModifier.catalog();
    List<Integer> columns = ForeignKeys.ordinals(child, key.columns());
    return any(
        child,
        columns,
        rows ->
            IntStream.range(0, rows.size())
                .anyMatch(row -> {
                  Object[] values =
                      columns.stream()
                          .flatMap(at -> Stream.ofNullable(rows.columns().get(at).get(row)))
                          .toArray();
                  ReferencedEntry entry =
                      values.length < columns.size()
                          ? null
                          : ReferencedEntry.of(tableModifier, key, values, context);
                  return entry != null
                      && catalog
                          .partitions()
                          .isWithin(catalog.table(entry.table()), partition.id());
                }));
  }

  /// @param test receives full-width rows in which only `columns` are filled
  private boolean any(TableDescriptor table, List<Integer> columns, Predicate<Batch> test) {
    RelationDescriptor relation = tableModifier.catalog().described(table);
    TableAccess access = new TableAccess(relation, columns, List.of(), Long.MAX_VALUE, null);
    try (BatchSource source =
        tableModifier
            .tables()
            .open(
                access,
                AccessPathEnumerator.cheapest(tableModifier.tables(), access, context.session()),
                context)) {
      for (Batch rows = source.next(); rows != null; rows = source.next()) {
        List<Vector> wide =
            new ArrayList<>(Batches.nulls(relation.outputs(), rows.size()).columns());
        for (int i = 0; i < columns.size(); i++) {
          wide.set(columns.get(i), rows.columns().get(i));
        }
        if (test.test(new Batch(rows.size(), wide))) {
          return true;
        }
      }
    }
    return false;
  }
}
