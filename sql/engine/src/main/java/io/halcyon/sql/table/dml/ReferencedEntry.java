package io.halcyon.sql.table.dml;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The unique index entry that a foreign key's parent row must have.
///
/// @param table the id of the referenced table, or of the leaf partition for the row
/// @param layout that table's unique index
/// @param row a row of that table with the referenced values
public record ReferencedEntry(int table, EntryLayout layout, byte[] key, @Nullable Object[] row) {
  int index() {
    return layout.index().number();
  }

  /// Returns whether the parent exists.
  ///
  /// @param found the entries that exist, each with its {@linkplain LossyKeys#stored values}
  boolean isAmong(Map<Bytes, @Nullable Object[]> found) {
    @Nullable Object[] stored = found.get(new Bytes(key));
    return stored != null && !LossyKeys.differ(layout, stored, row);
  }

  /// Returns null if no row can have the values.
  public static @Nullable ReferencedEntry of(
      TableModifier tableModifier,
      ForeignKeyDescriptor key,
      Object[] values,
      EvaluationContext context) {
    TableDescriptor table = tableModifier.layout(key.table()).table();
    @Nullable Object[] row = new @Nullable Object[table.columns().size()];
    for (int i = 0; i < values.length; i++) {
      int ordinal = table.ordinal(key.referenced().get(i));
      row[ordinal] = ForeignKeyTypes.convert(table.columns().get(ordinal).sqlType(), values[i]);
      if (row[ordinal] == null) {
        return null;
      }
    }
    if (!table.partitioned()) {
      return in(tableModifier.layout(table.id()), key.index(), row);
    }
    // A unique index has the partition keys of all levels among its columns.
    CatalogSnapshot catalog = tableModifier.catalog();
    Batch rows = Batches.of(List.<@Nullable Object[]>of(row), catalog.described(table).outputs());
    TableDescriptor leaf =
        catalog.table(tableModifier.tables().router().descend(table, rows, context)[0]);
    if (leaf.partitioned()) {
      return null;
    }
    IndexDescriptor index =
        catalog
            .partitions()
            .indexIn(leaf, table, Objects.requireNonNull(table.indexNumbered(key.index())));
    return in(
        tableModifier.layout(leaf.id()),
        Objects.requireNonNull(index).number(),
        new ColumnMapping(table, leaf).toPartition(rows).row(0));
  }

  private static ReferencedEntry in(TableLayout layout, int index, @Nullable Object[] row) {
    EntryLayout entries = layout.indexNumbered(index).entries();
    return new ReferencedEntry(
        layout.table().id(), entries, entries.key(row, new @Nullable Object[0]), row);
  }
}
