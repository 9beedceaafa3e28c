package io.halcyon.sql.table;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.PartitionRouter.Slice;
import io.halcyon.sql.table.Triggers.Done;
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
/// Triggers}. Input and output rows use the partitioned table's column layout. Owned by the
/// session's thread.
record PartitionedWrites(Changes changes, TableDescriptor table) {
  private PartitionRouter router() {
    return changes.tables().router();
  }

  private Triggers triggers() {
    return changes.triggered();
  }

  /// Returns the stored keys of rows that were read from the table.
  List<byte @Nullable []> primaryKeys(Batch rows) {
    List<byte @Nullable []> keys =
        new ArrayList<>(Collections.<byte @Nullable []>nCopies(rows.size(), null));
    for (Slice slice : router().origins(table, rows)) {
      List<byte[]> own = changes.layout(slice.leaf().id()).primaryKeys(slice.of(rows));
      for (int row = 0; row < own.size(); row++) {
        keys.set(slice.places()[row], own.get(row));
      }
    }
    return keys;
  }

  Batch insert(Batch rows, Consumer<Batch> admission) {
    Reassembly all = new Reassembly();
    for (Slice slice : router().route(table, rows, false, changes.context())) {
      Batch inserted =
          triggers()
              .insert(
                  slice.leaf(),
                  router().newRows(slice, rows, changes.context()),
                  proposed -> admission.accept(slice.mapping().toTable(proposed)));
      // If a trigger has skipped rows, the slice is consecutive, so the order is still correct.
      all.add(captured(Event.INSERT, slice, inserted), row -> slice.places()[row]);
    }
    return done(all).rows();
  }

  Done delete(Batch rows) {
    Reassembly all = new Reassembly();
    for (Slice slice : router().origins(table, rows)) {
      Done deleted = triggers().delete(slice.leaf(), slice.of(rows));
      all.add(
          captured(Event.DELETE, slice, deleted.rows()), row -> slice.places()[deleted.place(row)]);
    }
    return done(all);
  }

  private Batch captured(Event event, Slice slice, Batch changed) {
    Batch rows = slice.mapping().toTable(changed);
    triggers()
        .capture(
            table, event, event == Event.DELETE ? rows : null, event == Event.DELETE ? null : rows);
    return rows;
  }

  Done update(Batch before, Batch after, Set<Integer> assigned, Consumer<Batch> admission) {
    Reassembly all = new Reassembly();
    for (Slice slice : router().origins(table, before)) {
      Set<Integer> own =
          assigned.stream().map(slice.mapping()::ordinal).collect(Collectors.toSet());
      for (Slice portion : portions(slice)) {
        update(portion, portion.of(before), portion.of(after), own, admission, all);
      }
    }
    Done done = done(all);
    triggers().capture(table, Event.UPDATE, done.of(before), done.rows());
    return done;
  }

  private void update(
      Slice slice,
      Batch before,
      Batch after,
      Set<Integer> assigned,
      Consumer<Batch> admission,
      Reassembly all) {
    TableDescriptor leaf = slice.leaf();
    Done wanted = triggers().before(leaf, Event.UPDATE, assigned, before, after);
    Batch old = wanted.of(before);
    Batch now = Generated.fill(changes.layout(leaf.id()), wanted.rows(), changes.context());
    BitSet leaving = router().rejected(leaf, now, changes.context());
    int[] staying = IntStream.range(0, now.size()).filter(row -> !leaving.get(row)).toArray();
    if (staying.length > 0) {
      Batch was = select(old, staying);
      Batch is = select(now, staying);
      admission.accept(slice.mapping().toTable(is));
      changes.update(leaf, was, is);
      triggers().after(leaf, Event.UPDATE, assigned, was, is);
      all.add(slice.mapping().toTable(is), row -> slice.places()[wanted.place(staying[row])]);
    }
    if (!leaving.isEmpty()) {
      int[] moving = leaving.stream().toArray();
      Batch rows = slice.mapping().toTable(select(now, moving));
      Batch was = select(old, moving);
      for (Slice target : router().route(table, rows, false, changes.context())) {
        Batch moved =
            move(
                leaf,
                select(was, target.places()),
                target,
                router().newRows(target, rows, changes.context()),
                admission);
        all.add(moved, row -> slice.places()[wanted.place(moving[target.places()[row]])]);
      }
    }
  }

  /// A trigger sees the effects of earlier rows and may skip any row, so rows are processed one at
  /// a time if there are triggers.
  private List<Slice> portions(Slice slice) {
    return changes.catalog().routines().betweenRows(table).isEmpty()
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
      TableDescriptor source, Batch old, Slice target, Batch rows, Consumer<Batch> admission) {
    if (triggers()
            .before(source, Event.DELETE, Set.of(), old, TableWriter.narrowed(source, old))
            .rows()
            .size()
        == 0) {
      return target.mapping().toTable(rows.between(0, 0));
    }
    changes.moveOut(source, old);
    triggers().after(source, Event.DELETE, Set.of(), old, null);
    Batch inserted =
        triggers()
            .insert(
                target.leaf(),
                rows,
                proposed -> admission.accept(target.mapping().toTable(proposed)));
    changes.referencedChanged(source, old, null);
    for (TableDescriptor ancestor : router().trees().ancestors(source)) {
      if (router().trees().isWithin(target.leaf(), ancestor.id())) {
        changes.referencedChanged(
            ancestor,
            new ColumnMapping(ancestor, source).toTable(old),
            inserted.size() == 0
                ? null
                : new ColumnMapping(ancestor, target.leaf()).toTable(inserted));
      } else if (!changes.catalog().referring(ancestor.id()).isEmpty()) {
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

  private Done done(Reassembly all) {
    return new Done(all.places(), all.rows(changes.catalog().described(table).outputs()));
  }
}
