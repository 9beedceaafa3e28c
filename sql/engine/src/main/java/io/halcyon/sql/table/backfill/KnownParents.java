package io.halcyon.sql.table.backfill;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ForeignKeyTypes;
import io.halcyon.sql.table.dml.ForeignKeys;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.PushdownSpec;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The referenced values that exist in one snapshot, as far as a scan of the parent table has come.
/// A child that has one of them needs no lookup, which costs much more than a scanned row.
///
/// The scan advances with the children, so a large parent table costs a small child table little.
/// It ends early if memory is short. Owned by one thread.
final class KnownParents implements AutoCloseable {
  private static final int PARENTS_PER_CHILD = 8;

  /// Fewer children are looked up.
  private static final int CHILDREN_MIN = Batch.ROWS / PARENTS_PER_CHILD;

  /// The size of an entry of the set, without its values.
  private static final int ENTRY_BYTES = 96;

  private final List<Integer> childOrdinals;
  private final List<SqlType> types;
  private final RowSource parents;

  private final OperatorMemory memory;
  private final Set<Object> known = new HashSet<>();
  private long children;
  private long scanned;
  private boolean scanEnded;

  /// @param snapshot of the parent table, which must not be partitioned
  KnownParents(
      ScanAccess snapshot,
      TableLayout parent,
      TableDescriptor child,
      ForeignKeyDescriptor key,
      MemoryBudget budget,
      EvaluationContext context) {
    List<Integer> referenced = ForeignKeys.ordinals(parent.table(), key.referenced());
    TableAccess access =
        new TableAccess(parent.table().relation(""), referenced, List.of(), Long.MAX_VALUE, null);
    EntrySource entries =
        new EntrySource(
            snapshot, List.of(parent.rows().all()), EntrySource.RangeReadOptions.ALL, null);
    this.childOrdinals = ForeignKeys.ordinals(child, key.columns());
    this.types = Lists.map(referenced, ordinal -> parent.table().columns().get(ordinal).sqlType());
    this.parents =
        new RowSource(snapshot, parent, parent.rows(), entries, access, context)
            .withPushdown(PushdownSpec.NONE);

    this.memory = budget.operator(_ -> {});
  }

  /// Returns the rows that are not known to have a parent.
  Batch unmatched(Batch rows) {
    children += rows.size();
    while (!scanEnded && children >= CHILDREN_MIN && scanned < PARENTS_PER_CHILD * children) {
      scanBatch();
    }
    List<Vector> columns = Lists.map(childOrdinals, rows.columns()::get);
    int[] left = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      if (!known.contains(valueOf(columns, row))) {
        left[count++] = row;
      }
    }
    return rows.select(left, count);
  }

  private void scanBatch() {
    Batch batch = parents.next();
    if (batch == null || !memory.offer(batch, ENTRY_BYTES)) {
      scanEnded = true;
      parents.close();
      return;
    }
    scanned += batch.size();
    for (int row = 0; row < batch.size(); row++) {
      Object value = valueOf(batch.columns(), row);
      if (value != null) {
        known.add(value);
      }
    }
  }

  /// Returns a row's values in the parent's types; null if one is NULL or has no equivalent. Equal
  /// results have the same index key. Values that are only equal in SQL are left to the lookup.
  private @Nullable Object valueOf(List<Vector> columns, int row) {
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      Object given = columns.get(i).get(row);
      Object value = given == null ? null : ForeignKeyTypes.convert(types.get(i), given);
      if (value == null) {
        return null;
      }
      values[i] = value;
    }
    return values.length == 1 ? values[0] : List.of(values);
  }

  @Override
  public void close() {
    if (!scanEnded) {
      scanEnded = true;
      parents.close();
    }
    memory.close();
  }
}
