package io.halcyon.sql.table;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.PartitionTrees;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Routes rows to their partitions, and checks partition constraints. Owned by the session's
/// thread.
///
/// @param catalog supplies the transaction's current view of the catalog
/// @param layouts returns table layouts. A lookup does not count as using the table, because a
///   statement on one partition must not conflict with DDL on the other partitions
public record PartitionRouter(
    Supplier<CatalogSnapshot> catalog, LongFunction<TableLayout> layouts) {
  /// The rows of a batch that belong to one leaf partition.
  ///
  /// @param places the rows' positions in the batch, ascending
  public record Slice(ColumnMapping mapping, int[] places) {
    public TableDescriptor leaf() {
      return mapping.partition();
    }

    /// Returns the slice's rows in the leaf's column layout.
    public Batch of(Batch all) {
      return mapping.toPartition(
          places.length == all.size() ? all : all.select(places, places.length));
    }
  }

  public PartitionTrees trees() {
    return catalog.get().partitions();
  }

  /// Splits new rows of a partitioned table by their partition keys.
  ///
  /// @param inOrder whether each slice must consist of consecutive rows; this is implied if a
  ///   trigger could observe the order
  /// @throws SqlError 23514 if a row belongs to none of the table's partitions
  public List<Slice> route(
      TableDescriptor table, Batch rows, boolean inOrder, EvaluationContext context) {
    requireAccepted(table, rows, context);
    List<Slice> slices = slices(table, descend(table, rows, context), inOrder);
    for (Slice slice : slices) {
      if (slice.leaf().partitioned()) {
        throw noPartition(slice.leaf(), slice.of(rows), context).inRow(slice.places()[0]);
      }
    }
    return slices;
  }

  /// Returns a slice of new rows as rows of their leaf, with hidden keys if it has no primary key.
  public Batch newRows(Slice slice, Batch all, EvaluationContext context) {
    TableDescriptor leaf = slice.leaf();
    Batch rows = slice.of(all);
    if (leaf.hasPrimaryKey()) {
      return rows;
    }
    int key = leaf.ordinal(leaf.primary().columns().getFirst());
    BoundExpression value = Objects.requireNonNull(layouts.apply(leaf.id()).defaults().get(key));
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.set(key, CompiledExpression.of(value, columns.size()).evaluate(rows, context));
    return new Batch(rows.size(), columns);
  }

  /// Splits rows that were read from a partitioned table by the partitions that they came from.
  public List<Slice> origins(TableDescriptor table, Batch rows) {
    Vector oids = rows.columns().get(table.ordinal(PartitionKey.TABLE_OID));
    int[] leaves = new int[rows.size()];
    Arrays.setAll(leaves, row -> ((Long) Objects.requireNonNull(oids.get(row))).intValue());
    return slices(table, leaves, false);
  }

  private List<Slice> slices(TableDescriptor table, int[] partitions, boolean inOrder) {
    return group(table, partitions, inOrder || !trees().withTriggers(table).isEmpty());
  }

  private List<Slice> group(TableDescriptor table, int[] partitions, boolean consecutive) {
    Map<Integer, IntStream.Builder> groups = new LinkedHashMap<>();
    int run = 0;
    for (int row = 0; row < partitions.length; row++) {
      run = partitions[row] == partitions[run] ? run : row;
      groups
          .computeIfAbsent(consecutive ? run : partitions[row], _ -> IntStream.builder())
          .add(row);
    }
    return groups.values().stream()
        .map(group -> group.build().toArray())
        .map(places ->
            new Slice(new ColumnMapping(table, catalog.get().table(partitions[places[0]])), places))
        .toList();
  }

  /// Returns for each row the id of its leaf, or of the partitioned table that has no partition for
  /// the row.
  public int[] descend(TableDescriptor table, Batch rows, EvaluationContext context) {
    int[] found = children(table, rows, context);
    for (Slice slice : group(table, found, false)) {
      if (slice.leaf().partitioned() && slice.leaf().id() != table.id()) {
        int[] below = descend(slice.leaf(), slice.of(rows), context);
        for (int i = 0; i < below.length; i++) {
          found[slice.places()[i]] = below[i];
        }
      }
    }
    return found;
  }

  /// Returns for each row the id of the direct partition that accepts it, or the table's own id if
  /// none does.
  private int[] children(TableDescriptor table, Batch rows, EvaluationContext context) {
    PartitionScheme scheme = trees().scheme(table);
    List<Vector> keys = keys(table, rows, context).columns();
    int[] found = new int[rows.size()];
    Arrays.setAll(
        found,
        row -> {
          int position =
              scheme.find(
                  Lists.map(
                      keys,
                      part ->
                          Objects.requireNonNullElse(part.get(row), PartitionBound.Special.NULL)));
          return position == PartitionScheme.NONE ? table.id() : scheme.partition(position).id();
        });
    return found;
  }

  private Batch keys(TableDescriptor table, Batch rows, EvaluationContext context) {
    TableLayout layout = layouts.apply(table.id());
    return new Batch(
        rows.size(),
        Lists.map(
            layout.partitionKey(),
            part ->
                CompiledExpression.of(part, rows.columns().size())
                    .evaluate(rows, layout.keyContext(IndexedTable.PARTITION_KEY, context))));
  }

  /// Returns the positions of the rows that violate the table's partition constraint.
  public BitSet rejected(TableDescriptor table, Batch rows, EvaluationContext context) {
    BitSet rejected = new BitSet(0);
    int child = table.id();
    for (TableDescriptor ancestor : trees().ancestors(table)) {
      int[] found = children(ancestor, new ColumnMapping(ancestor, table).toTable(rows), context);
      for (int row = 0; row < found.length; row++) {
        if (found[row] != child) {
          rejected.set(row);
        }
      }
      child = ancestor.id();
    }
    return rejected;
  }

  /// @throws SqlError 23514 if the table is a partition, and a row is outside its bounds
  public void requireAccepted(TableDescriptor table, Batch rows, EvaluationContext context) {
    int row = table.partition() == null ? -1 : rejected(table, rows, context).nextSetBit(0);
    if (row >= 0) {
      throw violation(
              "new row for relation \"%s\" violates partition constraint".formatted(table.name()),
              table)
          .withDetail(RowConstraints.failingRowDetail(table, rows, row, context))
          .inRow(row);
    }
  }

  private SqlError noPartition(TableDescriptor table, Batch rows, EvaluationContext context) {
    PartitionKey key = Objects.requireNonNull(table.partitionKey());
    List<String> names = KeyText.names(table, key.parts(), context);
    String values =
        KeyText.of(names, key.typesIn(table), keys(table, rows, context).row(0), context);
    return violation("no partition of relation \"%s\" found for row".formatted(table.name()), table)
        .withDetail(
            "Partition key of the failing row contains %s."
                .formatted(values.replaceFirst("\\)=\\(", ") = (")));
  }

  private SqlError violation(String message, TableDescriptor table) {
    return new SqlError(SqlState.CHECK_VIOLATION, message)
        .about(
            new SqlError.Subject(
                catalog.get().schemaName(table.schema()), table.name(), null, null, null));
  }
}
