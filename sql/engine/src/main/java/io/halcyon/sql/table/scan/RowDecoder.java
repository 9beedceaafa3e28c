package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.encoding.OutOfLineValues.Pointer;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.LockingReads;
import io.halcyon.sql.table.scan.EntrySource.Page;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Decodes the entries that a {@link RowSource} has read into batches, and fetches their
/// {@linkplain OutOfLineValues out-of-line values}. Batches have all columns of the relation;
/// columns that are not needed are NULL. Owned by one thread.
public final class RowDecoder {
  private final LockingReads transaction;
  private final EntryLayout rows;
  private final int width;
  private final EvaluationContext context;
  private final boolean raw;
  // The output slot of each column by ordinal; -1 if the column is not decoded.
  private final int[] slots;

  /// The columns to decode. Immutable.
  static final class Selection {
    final boolean raw;
    private final int[] slots;

    Selection(EntryLayout rows, Set<Integer> needed) {
      this.slots = new int[rows.table().columns().size()];
      this.raw = needed.contains(slots.length);
      Arrays.setAll(slots, ordinal -> needed.contains(ordinal) ? ordinal : -1);
    }
  }

  /// @param needed the ordinals to decode; the ordinal after the table's last column selects the
  ///   row's stored value
  public RowDecoder(
      LockingReads transaction,
      EntryLayout rows,
      Set<Integer> needed,
      int width,
      EvaluationContext context) {
    this(transaction, rows, new Selection(rows, needed), width, context);
  }

  RowDecoder(
      LockingReads transaction,
      EntryLayout rows,
      Selection selection,
      int width,
      EvaluationContext context) {
    this.transaction = transaction;
    this.rows = rows;
    this.width = width;
    this.context = context;
    this.slots = selection.slots;
    this.raw = selection.raw;
  }

  boolean needsOutOfLineValues(byte[] value) {
    return OutOfLineValues.hasOutOfLineValues(value)
        && !rows.outOfLine().pointersOfColumns(value, slots).isEmpty();
  }

  /// Decodes the needed columns from entries that contain them.
  Batch decoded(EntryLayout index, Page page) {
    return decoded(index, page, slots, (ordinal, value) -> read(ordinal, value, page.lock()));
  }

  /// Decodes only the primary key columns from the entries of a secondary index.
  public Batch keyColumns(EntryLayout index, Page page) {
    return columns(index, page, Lists.map(rows.parts(), EntryLayout.KeyPart::ordinal));
  }

  /// Decodes only the given columns, which the index's entries must contain.
  public Batch columns(EntryLayout index, Page page, Collection<Integer> ordinals) {
    int[] wanted = new int[slots.length];
    Arrays.fill(wanted, -1);
    ordinals.forEach(ordinal -> wanted[ordinal] = ordinal);
    return decoded(index, page, wanted, (_, _) -> null);
  }

  /// Returns the first row of a page, or an empty batch if the row fails the predicates.
  /// Out-of-line values are fetched only when they are needed.
  Batch firstRowIfMatching(Page page, Conjunction conditions) {
    Map<Integer, Pointer> unread =
        rows.outOfLine().pointersOfColumns(page.values().getFirst(), slots);
    Batch row = decoded(rows, page.first(1), slots, (_, _) -> null);
    // The previous row's values have been accounted for or released by now.
    context.expressionMemory().beforeEvaluation(row);
    Batch[] loaded = {row};
    Batch met =
        conditions.filter(
            row,
            (_, predicate, compiled) -> {
              Set<Integer> looked = new HashSet<>();
              BoundTrees.addColumns(predicate, looked);
              loaded[0] = with(loaded[0], looked, unread, page.lock());
              return compiled.filter(loaded[0], context);
            });
    return met.size() == 0 ? met : with(met, Set.copyOf(unread.keySet()), unread, page.lock());
  }

  private Batch with(
      Batch row, Set<Integer> ordinals, Map<Integer, Pointer> unread, @Nullable RowLock lock) {
    List<Vector> columns = new ArrayList<>(row.columns());
    for (int ordinal : ordinals) {
      Pointer value = unread.remove(ordinal);
      if (value != null) {
        columns.set(ordinal, Vector.repeat(carrier(ordinal), read(ordinal, value, lock), 1));
      }
    }
    return new Batch(1, columns);
  }

  /// @param lock the row's lock, if any; a locked row may be newer than the snapshot
  private Object read(int ordinal, Pointer value, @Nullable RowLock lock) {
    context.expressionMemory().onAllocated(value.length());
    return rows.outOfLine()
        .read(
            ordinal,
            value,
            keys ->
                lock == null
                    ? transaction.get(keys)
                    : transaction.lock(keys, lock.strength(), LockWait.WAIT).values());
  }

  private Batch decoded(
      EntryLayout index,
      Page page,
      int[] wanted,
      BiFunction<Integer, Pointer, @Nullable Object> elsewhere) {
    int size = page.keys().size();
    VectorBuilder[] builders = new VectorBuilder[wanted.length];
    for (int ordinal = 0; ordinal < wanted.length; ordinal++) {
      if (wanted[ordinal] >= 0) {
        builders[ordinal] = new VectorBuilder(carrier(ordinal), size);
      }
    }
    for (int row = 0; row < size; row++) {
      index.read(page.keys().get(row), page.values().get(row), wanted, builders, row, elsewhere);
    }
    List<Vector> columns = new ArrayList<>(width);
    for (int ordinal = 0; ordinal < width; ordinal++) {
      if (ordinal < wanted.length && wanted[ordinal] >= 0) {
        columns.add(builders[ordinal].build(size));
      } else if (ordinal == wanted.length && raw && index.index().primary()) {
        columns.add(stored(page.values()));
      } else {
        PhysicalType physicalType =
            ordinal < wanted.length ? carrier(ordinal) : PhysicalType.OBJECT;
        columns.add(Vector.repeat(physicalType, null, size));
      }
    }
    return new Batch(size, columns);
  }

  private PhysicalType carrier(int ordinal) {
    return rows.table().columns().get(ordinal).sqlType().physicalType();
  }

  private static Vector stored(List<byte[]> values) {
    VectorBuilder builder = new VectorBuilder(Types.BYTEA.physicalType(), values.size());
    values.forEach(value -> builder.add(new Bytes(value)));
    return builder.build();
  }
}
