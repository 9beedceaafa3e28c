package io.halcyon.sql.table.scan;

import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.RowOrderRestorer;
import io.halcyon.sql.value.Batch;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/// Locks rows of a partitioned table in the partitions that they were read from. Owned by the
/// session's thread.
final class PartitionedRowLocker implements RowLocker {
  private final TableReader tables;
  private final TableDescriptor table;
  private final TableAccess access;
  private final EvaluationContext context;
  private final Map<Integer, RowLocker> lockers = new HashMap<>();

  PartitionedRowLocker(
      TableReader tables, TableDescriptor table, TableAccess access, EvaluationContext context) {
    this.tables = tables;
    this.table = table;
    this.access = access;
    this.context = context;
  }

  @Override
  public Locked lock(Batch rows) {
    RowOrderRestorer all = new RowOrderRestorer();
    BitSet changedPlaces = new BitSet();
    for (PartitionRouter.Slice slice : tables.router().origins(table, rows)) {
      Locked locked =
          lockers
              .computeIfAbsent(slice.leaf().id(), _ -> locker(slice.mapping()))
              .lock(slice.of(rows));
      IntUnaryOperator place = row -> slice.places()[locked.places()[row]];
      all.add(slice.mapping().toTable(locked.rows()), place);
      locked.changed().stream().map(place).forEach(changedPlaces::set);
    }
    int[] places = all.positions();
    BitSet changed = new BitSet();
    for (int row = 0; row < places.length; row++) {
      changed.set(row, changedPlaces.get(places[row]));
    }
    return new Locked(all.rows(access.relation().outputs()), places, changed);
  }

  private RowLocker locker(ColumnMapping mapping) {
    return tables.locker(mapping.toPartition(access, tables.router().catalog().get()), context);
  }
}
