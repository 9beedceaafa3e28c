package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Translates rows and expressions between a partitioned table and one of its descendants, whose
/// columns may be in another order. Extra columns beyond a table's width, such as the stored value,
/// remain at the end. Immutable.
public final class ColumnMapping {
  private static final int ABSENT = -1;

  private final TableDescriptor table;
  private final TableDescriptor partition;
  private final int[] down;
  private final int[] up;

  public ColumnMapping(TableDescriptor table, TableDescriptor partition) {
    this.table = table;
    this.partition = partition;
    this.down = new int[table.columns().size()];
    this.up = new int[partition.columns().size()];
    Arrays.fill(up, ABSENT);
    for (int i = 0; i < down.length; i++) {
      down[i] = find(table.columns().get(i), i, partition);
      if (down[i] != ABSENT) {
        up[down[i]] = i;
      }
    }
  }

  private static int find(ColumnDescriptor column, int ordinal, TableDescriptor partition) {
    if (!column.hidden()) {
      boolean aligned =
          ordinal < partition.columns().size()
              && partition.columns().get(ordinal).name().equals(column.name());
      return aligned
          ? ordinal
          : partition.ordinal(Objects.requireNonNull(partition.column(column.name())).id());
    }
    if (partition.partitioned()) {
      return column.id() < 0 ? partition.ordinal(column.id()) : ABSENT;
    }
    return column.id() == PartitionKey.ROW_ID && !partition.hasPrimaryKey()
        ? partition.ordinal(partition.primary().columns().getFirst())
        : ABSENT;
  }

  public TableDescriptor partition() {
    return partition;
  }

  /// Returns whether the partition has a counterpart of one of the table's columns.
  public boolean has(int ordinal) {
    return ordinal(ordinal) != ABSENT;
  }

  /// Returns the partition's ordinal for one of the table's columns.
  public int ordinal(int ordinal) {
    return ordinal < down.length ? down[ordinal] : ordinal - down.length + up.length;
  }

  /// Returns the value of a hidden column that the partition lacks.
  private @Nullable Object constant(int ordinal) {
    return table.columns().get(ordinal).id() == PartitionKey.TABLE_OID
        ? Long.valueOf(partition.id())
        : null;
  }

  public Vector constants(int ordinal, int rows) {
    return Vector.repeat(
        table.columns().get(ordinal).sqlType().physicalType(), constant(ordinal), rows);
  }

  /// Converts rows of the partition to the table's column layout.
  public Batch toTable(Batch rows) {
    return rearranged(rows, down, up.length, ordinal -> constants(ordinal, rows.size()));
  }

  /// Converts rows of the table to the partition's column layout.
  public Batch toPartition(Batch rows) {
    return rearranged(
        rows,
        up,
        down.length,
        ordinal ->
            Vector.repeat(
                partition.columns().get(ordinal).sqlType().physicalType(), null, rows.size()));
  }

  /// Rewrites an expression over the table's columns to use the partition's columns.
  public BoundExpression toPartition(BoundExpression expression) {
    return mapped(expression, Integer.MAX_VALUE, 0);
  }

  /// Returns the same access to the partition, without the columns that it lacks.
  public TableAccess toPartition(TableAccess access, CatalogSnapshot catalog) {
    RelationDescriptor relation = catalog.described(partition);
    List<BoundExpression> conditions = new ArrayList<>();
    for (BoundExpression each : access.conditions()) {
      BoundExpression condition = toPartition(each);
      conditions.add(condition);
      // The planner knows no key of such a table.
      if (access.relation().key().isEmpty()
          && !partition.partitioned()
          && RowIdentifiers.isLookup(condition)) {
        conditions.addAll(
            RowIdentifiers.keyPredicates(
                condition,
                Lists.map(partition.identifyingColumns(), ColumnDescriptor::visibleName)));
      }
    }
    return new TableAccess(
        access.relation().columns().size() > down.length ? relation.withStoredValues() : relation,
        Lists.map(Lists.filter(access.columns(), this::has), this::ordinal),
        conditions,
        access.rowsMax(),
        access.lock());
  }

  /// Translates an `ON CONFLICT` expression, whose input is the existing row, its stored value and
  /// `excluded`.
  public BoundExpression ofConflict(BoundExpression expression) {
    return mapped(expression, down.length + 1, up.length + 1);
  }

  private static Batch rearranged(
      Batch rows, int[] sources, int width, IntFunction<Vector> absent) {
    List<Vector> columns = new ArrayList<>();
    for (int i = 0; i < sources.length; i++) {
      columns.add(sources[i] == ABSENT ? absent.apply(i) : rows.columns().get(sources[i]));
    }
    columns.addAll(rows.columns().subList(width, rows.columns().size()));
    return new Batch(rows.size(), columns);
  }

  /// @param second the input ordinal at which a second row begins
  /// @param mappedSecond the same position after the translation
  private BoundExpression mapped(BoundExpression expression, int second, int mappedSecond) {
    Set<Integer> read = new HashSet<>();
    BoundTrees.addColumns(expression, read);
    // Plans of subqueries are cached by identity.
    if (!Lists.any(read, at -> at >= second || ordinal(at) != at)) {
      return expression;
    }
    return BoundTrees.replaceColumns(
        expression,
        each -> {
          BoundExpression.Column column = (BoundExpression.Column) each;
          int at = column.index() % second;
          return has(at)
              ? new BoundExpression.Column(
                  column.at(),
                  column.type(),
                  column.modifier(),
                  column.levelsUp(),
                  ordinal(at) + (column.index() < second ? 0 : mappedSecond),
                  column.table(),
                  column.name())
              : new BoundExpression.Constant(column.at(), column.type(), -1, constant(at));
        });
  }
}
