package io.halcyon.sql.table.backfill;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ForeignKeyTypes;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.scan.TransactionTables;
import io.halcyon.sql.table.write.ChangeRecorder;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Validates existing rows against a foreign key that was not enforced before. It holds at most one
/// batch of them in memory, even if the constraint is deferred. Owned by one thread.
///
/// @param catalog contains the foreign key
/// @param layouts returns table layouts with only the indexes that can be searched
record ForeignKeyValidator(
    CatalogSnapshot catalog,
    LongFunction<TableLayout> layouts,
    KnownStatistics statistics,
    ProcessMemory memory,
    EvaluationContext context) {

  /// Returns the key range of the referenced table's rows.
  KeyRange parentRange(ForeignKeyDescriptor key) {
    return layouts.apply(key.table()).rows().all();
  }

  /// @throws io.halcyon.sql.error.SqlError 23503 if the snapshot has a child with the foreign key
  ///   values of one of `rows`, but no parent for it
  void requireParents(
      TransactionTables snapshot, TableDescriptor child, ForeignKeyDescriptor key, Batch rows) {
    if (rows.size() == 0) {
      return;
    }
    var options = TransactionOptions.of(TransactionMode.DEFAULT, Scope.INTERNAL);
    TableReader tables =
        new TableReader(
            snapshot, options, layouts, new PartitionRouter(() -> catalog, layouts), statistics);
    TableModifier checks =
        new TableModifier(
            snapshot,
            () -> catalog,
            layouts,
            tables,
            options,
            new DeferredConstraints(() -> MemoryBudget.alone(0)),
            () -> RowVersions.NONE,
            new ChangeRecorder(snapshot.storage(), new CatalogEdit(catalog)));
    checks.beginStatement(context);
    checks.scheduleForeignKeyCheck(child, key, rows);
    checks.endStatement();
    checks.beforeCommit(context);
  }

  /// @param key must not reference a partitioned table
  KnownParents knownParents(
      TransactionTables snapshot,
      TableDescriptor child,
      ForeignKeyDescriptor key,
      MemoryBudget budget) {
    TableLayout parent = layouts.apply(key.table());
    return new KnownParents(
        snapshot.storageOf(parent.table()), parent, child, key, budget, context);
  }

  /// Checks that every row of the child table has its parent.
  void requireAll(TransactionTables snapshot, TableDescriptor child, ForeignKeyDescriptor key) {
    TableLayout layout = layouts.apply(child.id());
    try (MemoryBudget budget = memory.statement(() -> false);
        KnownParents known =
            catalog.table(key.table()).partitioned()
                ? null
                : knownParents(snapshot, child, key, budget)) {
      RowSource.forEach(
          snapshot.storageOf(child),
          layout,
          List.of(layout.rows().all()),
          context,
          rows ->
              requireParents(snapshot, child, key, known == null ? rows : known.unmatched(rows)));
    }
  }

  /// Checks that no row has lost its parent between two snapshots.
  ///
  /// @param changed the keys of the rows that changed in between, in any table
  void requireNoOrphans(
      List<byte[]> changed,
      ScanAccess before,
      StorageTransaction after,
      TableDescriptor child,
      ForeignKeyDescriptor key) {
    TableLayout parent = layouts.apply(key.table());
    List<KeyRange> rows =
        KeyRange.points(changed.stream().filter(parentRange(key)::contains).toList());
    RowSource.forEach(
        before,
        parent,
        rows,
        context,
        oldParents ->
            requireParents(
                () -> after,
                child,
                key,
                syntheticChildren(child, key, parent.table(), oldParents)));
  }

  /// Builds a synthetic child row for each parent that can be referenced.
  private Batch syntheticChildren(
      TableDescriptor child, ForeignKeyDescriptor key, TableDescriptor parent, Batch parents) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (int row = 0; row < parents.size(); row++) {
      @Nullable Object[] childRow = new @Nullable Object[child.columns().size()];
      boolean complete = true;
      for (int i = 0; i < key.columns().size(); i++) {
        int ordinal = child.ordinal(key.columns().get(i));
        Object value = parents.columns().get(parent.ordinal(key.referenced().get(i))).get(row);
        childRow[ordinal] =
            value == null
                ? null
                : ForeignKeyTypes.convert(child.columns().get(ordinal).sqlType(), value);
        complete &= childRow[ordinal] != null;
      }
      if (complete) {
        rows.add(childRow);
      }
    }
    return Batches.of(rows, child.relation("").outputs());
  }
}
