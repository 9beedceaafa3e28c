package io.halcyon.sql.table.dml;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.KeptValues;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.PartitionRouter.Slice;
import io.halcyon.sql.table.RowOrderRestorer;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Applies DML on a partitioned table to its leaf partitions, with the contracts of {@link
/// RowWriter}. Input and output rows use the partitioned table's column layout. Owned by the
/// session's thread.
record PartitionedWrites(TableModifier tableModifier, TableDescriptor table) {
  private PartitionRouter router() {
    return tableModifier.tables().router();
  }

  private Triggers triggers() {
    return tableModifier.triggers();
  }

  private RowWriter writer() {
    return tableModifier.rows();
  }

  /// Returns the stored keys of rows that were read from the table.
  List<byte @Nullable []> primaryKeys(Batch rows) {
    List<byte @Nullable []> keys =
        new ArrayList<>(Collections.<byte @Nullable []>nCopies(rows.size(), null));
    for (Slice slice : router().origins(table, rows)) {
      List<byte[]> own = tableModifier.layout(slice.leaf().id()).primaryKeys(slice.of(rows));
      for (int row = 0; row < own.size(); row++) {
        keys.set(slice.places()[row], own.get(row));
      }
    }
    return keys;
  }

  Batch insert(Batch rows, Consumer<Batch> rowCheck) {
    RowOrderRestorer all = new RowOrderRestorer();
    boolean inOrder = tableModifier.changes().records(table);
    for (Slice slice : router().route(table, rows, inOrder, tableModifier.context())) {
      Batch inserted =
          writer()
              .insert(
                  slice.leaf(),
                  router().newRows(slice, rows, tableModifier.context()),
                  proposed -> rowCheck.accept(slice.mapping().toTable(proposed)));
      // If a trigger has skipped rows, the slice is consecutive, so the order is still correct.
      all.add(captured(Event.INSERT, slice, inserted), row -> slice.places()[row]);
    }
    return result(all).rows();
  }

  WrittenRows delete(Batch rows) {
    RowOrderRestorer all = new RowOrderRestorer();
    for (Slice slice : router().origins(table, rows)) {
      WrittenRows deleted = writer().delete(slice.leaf(), slice.of(rows));
      all.add(
          captured(Event.DELETE, slice, deleted.rows()), row -> slice.places()[deleted.place(row)]);
    }
    return result(all);
  }

  private Batch captured(Event event, Slice slice, Batch changed) {
    Batch rows = slice.mapping().toTable(changed);
    triggers()
        .capture(
            table, event, event == Event.DELETE ? rows : null, event == Event.DELETE ? null : rows);
    return rows;
  }

  WrittenRows update(Batch before, Batch after, Set<Integer> assigned, Consumer<Batch> rowCheck) {
    RowOrderRestorer all = new RowOrderRestorer();
    for (Slice slice : router().origins(table, before)) {
      Set<Integer> own =
          assigned.stream().map(slice.mapping()::ordinal).collect(Collectors.toSet());
      for (Slice portion : writeBatches(slice)) {
        update(portion, portion.of(before), portion.of(after), own, rowCheck, all);
      }
    }
    WrittenRows modified = result(all);
    triggers().capture(table, Event.UPDATE, modified.of(before), modified.rows());
    return modified;
  }

  private void update(
      Slice slice,
      Batch before,
      Batch after,
      Set<Integer> assigned,
      Consumer<Batch> rowCheck,
      RowOrderRestorer all) {
    TableDescriptor leaf = slice.leaf();
    WrittenRows wanted = triggers().fireBeforeRows(leaf, Event.UPDATE, assigned, before, after);
    Batch old = wanted.of(before);
    Batch newRows =
        GeneratedColumns.update(
            tableModifier.layout(leaf.id()), old, wanted.rows(), assigned, tableModifier.context());
    BitSet leaving = router().rejected(leaf, newRows, tableModifier.context());
    int[] staying = IntStream.range(0, newRows.size()).filter(row -> !leaving.get(row)).toArray();
    if (staying.length > 0) {
      Batch was = select(old, staying);
      Batch is = select(newRows, staying);
      rowCheck.accept(slice.mapping().toTable(is));
      writer().updateWithoutTriggers(leaf, was, is, assigned);
      triggers().scheduleAfterRows(leaf, Event.UPDATE, assigned, was, is);
      all.add(slice.mapping().toTable(is), row -> slice.places()[wanted.place(staying[row])]);
    }
    if (!leaving.isEmpty()) {
      int[] moving = leaving.stream().toArray();
      Batch rows = slice.mapping().toTable(select(newRows, moving));
      Batch was = select(old, moving);
      Set<Integer> changed =
          GeneratedColumns.withComputed(tableModifier.layout(leaf.id()), assigned);
      tableModifier
          .writer(leaf)
          .constraints()
          .requireDomains(select(newRows, moving), new KeptValues(was, changed));
      for (Slice target : router().route(table, rows, false, tableModifier.context())) {
        Batch moved =
            move(
                leaf,
                select(was, target.places()),
                target,
                router().newRows(target, rows, tableModifier.context()),
                rowCheck);
        all.add(moved, row -> slice.places()[wanted.place(moving[target.places()[row]])]);
      }
    }
  }

  /// A trigger sees the effects of earlier rows and may skip any row, so rows are processed one at
  /// a time if there are triggers.
  private List<Slice> writeBatches(Slice slice) {
    return tableModifier.catalog().routines().betweenRows(table).isEmpty()
        ? List.of(slice)
        : Arrays.stream(slice.places())
            .mapToObj(place -> new Slice(slice.mapping(), new int[] {place}))
            .toList();
  }

  /// Deletes rows from one partition and inserts them into another, firing the row triggers of
  /// both.
  ///
  /// @return all the new rows, or no rows if a trigger skipped the only one
  private Batch move(
      TableDescriptor source, Batch old, Slice target, Batch rows, Consumer<Batch> rowCheck) {
    if (triggers()
            .fireBeforeRows(source, Event.DELETE, Set.of(), old, TableWriter.narrowed(source, old))
            .rows()
            .size()
        == 0) {
      return target.mapping().toTable(rows.between(0, 0));
    }
    writer().moveOut(source, old);
    triggers().scheduleAfterRows(source, Event.DELETE, Set.of(), old, null);
    Batch inserted =
        writer()
            .insertIntoLeaf(
                target.leaf(),
                rows,
                true,
                proposed -> rowCheck.accept(target.mapping().toTable(proposed)));
    tableModifier.referentialActions().schedule(source, old, null);
    for (TableDescriptor ancestor : router().trees().ancestors(source)) {
      if (router().trees().isWithin(target.leaf(), ancestor.id())) {
        tableModifier
            .referentialActions()
            .schedule(
                ancestor,
                new ColumnMapping(ancestor, source).toTable(old),
                inserted.size() == 0
                    ? null
                    : new ColumnMapping(ancestor, target.leaf()).toTable(inserted));
      } else if (!tableModifier.catalog().referring(ancestor.id()).isEmpty()) {
        throw SqlError.unsupported(
                "moving a row out of partition \"%s\", which a foreign key references,"
                    .formatted(ancestor.name()))
            .withHint("Reference the root of the partitioned table instead.");
      }
    }
    return target.mapping().toTable(inserted);
  }

  private static Batch select(Batch rows, int[] places) {
    return places.length == rows.size() ? rows : rows.select(places, places.length);
  }

  private WrittenRows result(RowOrderRestorer all) {
    return new WrittenRows(
        all.positions(), all.rows(tableModifier.catalog().described(table).outputs()));
  }
}
