package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.KeptValues;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.MovedRows;
import io.halcyon.sql.table.scan.TableCounts;
import io.halcyon.sql.table.write.StatementWrites;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Inserts, updates and deletes rows, for statements and for foreign key actions. It fires the row
/// triggers around each change, records the change, and schedules its constraint checks. The
/// generated columns of input rows have not been computed yet, except in the methods that fire no
/// triggers. Owned by the session's thread.
public final class RowWriter {
  private final TableModifier tableModifier;
  private final StatementWrites writes;
  private final Triggers triggers;
  private final ForeignKeys foreignKeys;
  private final ReferentialActions referentialActions;
  private final HiddenKeys hiddenKeys;
  private final MovedRows moved;

  RowWriter(
      TableModifier tableModifier,
      StatementWrites writes,
      Triggers triggers,
      ForeignKeys foreignKeys,
      ReferentialActions referentialActions,
      HiddenKeys hiddenKeys) {
    this.tableModifier = tableModifier;
    this.writes = writes;
    this.triggers = triggers;
    this.foreignKeys = foreignKeys;
    this.referentialActions = referentialActions;
    this.hiddenKeys = hiddenKeys;
    this.moved = new MovedRows(tableModifier.transaction());
  }

  /// Inserts rows, and returns the rows that were actually inserted.
  ///
  /// @param rowCheck receives the rows after the `BEFORE` triggers; may throw
  public Batch insert(TableDescriptor table, Batch rows, Consumer<Batch> rowCheck) {
    if (table.partitioned()) {
      return new PartitionedWrites(tableModifier, table).insert(rows, rowCheck);
    }
    return insertIntoLeaf(table, rows, false, rowCheck);
  }

  /// @param moving whether the rows come from another partition, which has checked their domains
  Batch insertIntoLeaf(
      TableDescriptor table, Batch rows, boolean moving, Consumer<Batch> rowCheck) {
    List<Batch> done = new ArrayList<>();
    for (Batch batch : writeBatches(table, rows, Event.INSERT)) {
      Batch proposed = propose(table, batch);
      rowCheck.accept(proposed);
      // A trigger skips all rows of a batch that moves, or none.
      insertProposed(table, proposed, moving ? new KeptValues(batch, Set.of()) : null);
      done.add(proposed);
    }
    return concat(table, done);
  }

  /// Splits rows into the batches in which they have to be written. A volatile trigger must see the
  /// earlier rows, so each row is then written before the trigger fires for the next.
  ///
  /// @param events those that the rows may cause
  public List<Batch> writeBatches(TableDescriptor table, Batch rows, Event... events) {
    Routines routines = tableModifier.catalog().routines();
    boolean rowByRow =
        rows.size() > 1
            && (routines.dependOnOrder(routines.betweenRows(table, List.of(events)))
                || triggers.firesAroundKeyActions(table, List.of(events)));
    return rowByRow
        ? IntStream.range(0, rows.size()).mapToObj(row -> rows.select(new int[] {row}, 1)).toList()
        : List.of(rows);
  }

  /// Fires the `BEFORE INSERT` row triggers for one batch, and returns the resulting rows with
  /// their generated columns and final hidden keys.
  public Batch propose(TableDescriptor table, Batch rows) {
    Batch proposed =
        withGeneratedColumns(
            table, triggers.fireBeforeRows(table, Event.INSERT, Set.of(), null, rows).rows());
    if (table.partition() != null && triggers.hasInheritedBeforeInsert(table)) {
      PartitionRouter router = tableModifier.tables().router();
      if (!router.rejected(table, proposed, tableModifier.context()).isEmpty()
          && router.rejected(table, rows, tableModifier.context()).isEmpty()) {
        throw SqlError.unsupported(
            "moving row to another partition during a BEFORE FOR EACH ROW trigger");
      }
    }
    return hiddenKeys.place(table, proposed, tableModifier.context().session());
  }

  /// Returns the new rows of a bulk load with their final hidden keys.
  public Batch withOrderedKeys(TableDescriptor table, Batch rows, SessionContext session) {
    return hiddenKeys.inOrder(table, rows, session);
  }

  /// Inserts rows that {@link #propose} returned.
  public void insertProposed(TableDescriptor table, Batch rows) {
    insertProposed(table, rows, null);
  }

  private void insertProposed(TableDescriptor table, Batch rows, @Nullable KeptValues kept) {
    insertWithoutTriggers(table, rows, kept);
    triggers.scheduleAfterRows(table, Event.INSERT, Set.of(), null, rows);
  }

  /// Updates rows.
  ///
  /// @param before the old rows, with their stored values
  /// @param assigned the ordinals of the columns that the statement assigns
  /// @param rowCheck see {@link #insert}
  public WrittenRows update(
      TableDescriptor table,
      Batch before,
      Batch after,
      Set<Integer> assigned,
      Consumer<Batch> rowCheck) {
    if (table.partitioned()) {
      return new PartitionedWrites(tableModifier, table).update(before, after, assigned, rowCheck);
    }
    List<Batch> olds = writeBatches(table, before, Event.UPDATE);
    List<Batch> news = writeBatches(table, after, Event.UPDATE);
    List<WrittenRows> done = new ArrayList<>();
    for (int i = 0; i < olds.size(); i++) {
      WrittenRows wanted =
          triggers.fireBeforeRows(table, Event.UPDATE, assigned, olds.get(i), news.get(i));
      Batch old = wanted.of(olds.get(i));
      Batch newValue =
          GeneratedColumns.update(
              tableModifier.layout(table.id()),
              old,
              wanted.rows(),
              assigned,
              tableModifier.context());
      rowCheck.accept(newValue);
      updateWithoutTriggers(table, old, newValue, assigned);
      triggers.scheduleAfterRows(table, Event.UPDATE, assigned, old, newValue);
      done.add(new WrittenRows(wanted.places(), newValue));
    }
    return joined(table, done);
  }

  /// Deletes rows.
  ///
  /// @param rows the rows with their stored values
  public WrittenRows delete(TableDescriptor table, Batch rows) {
    if (table.partitioned()) {
      return new PartitionedWrites(tableModifier, table).delete(rows);
    }
    List<WrittenRows> done = new ArrayList<>();
    for (Batch batch : writeBatches(table, rows, Event.DELETE)) {
      WrittenRows wanted =
          triggers.fireBeforeRows(
              table, Event.DELETE, Set.of(), batch, TableWriter.narrowed(table, batch));
      Batch old = wanted.of(batch);
      deleteWithoutTriggers(table, old);
      triggers.scheduleAfterRows(table, Event.DELETE, Set.of(), old, null);
      done.add(new WrittenRows(wanted.places(), TableWriter.narrowed(table, old)));
    }
    return joined(table, done);
  }

  /// Updates or deletes one row without reading it, as a blind write. The transaction must not have
  /// written anything.
  ///
  /// @param table has no triggers, and is neither partitioned nor a partition
  /// @param patch an encoded {@link io.halcyon.sql.encoding.RowPatch}; null deletes the row
  public void patch(TableDescriptor table, byte[] key, byte @Nullable [] patch) {
    tableModifier.requireReplicaIdentity(table, patch == null);
    tableModifier.registerWrite(table);
    writes.blindWrites().patch(key, patch);
    tableModifier.modifiedRows().add(table.id(), 1);
    TableCounts counts = tableModifier.tables().counts();
    counts.lookedUp(table, IndexDescriptor.PRIMARY, 1, 1);
    counts.wrote(table, patch == null ? Counter.DELETED : Counter.UPDATED, 1);
  }

  /// @param done the result of the only batch, or one result for each row
  private WrittenRows joined(TableDescriptor table, List<WrittenRows> done) {
    if (done.size() == 1) {
      return done.getFirst();
    }
    int[] places =
        IntStream.range(0, done.size()).filter(i -> done.get(i).rows().size() > 0).toArray();
    return new WrittenRows(places, concat(table, Lists.map(done, WrittenRows::rows)));
  }

  private static Batch concat(TableDescriptor table, List<Batch> parts) {
    return parts.size() == 1
        ? parts.getFirst()
        : Batches.concat(parts, table.relation("").outputs());
  }

  private Batch withGeneratedColumns(TableDescriptor table, Batch rows) {
    return GeneratedColumns.fill(tableModifier.layout(table.id()), rows, tableModifier.context());
  }

  /// Inserts rows that have all columns of the table.
  public void insertWithoutTriggers(TableDescriptor table, Batch rows) {
    insertWithoutTriggers(table, rows, null);
  }

  private void insertWithoutTriggers(TableDescriptor table, Batch rows, @Nullable KeptValues kept) {
    if (rows.size() > 0) {
      tableModifier.tables().router().requireAccepted(table, rows, tableModifier.context());
      InvalidConstraints.requireNoNewKey(tableModifier, table, null, rows);
      tableModifier.beforeWrite(table, null);
      tableModifier
          .prefetches()
          .withParents(
              () -> foreignKeys.parentRows(table, rows),
              () -> tableModifier.writer(table).insert(rows, kept));
      tableModifier.changes().onRows(tableModifier.layout(table.id()), null, rows);
      moved.onKeysTaken(table, () -> tableModifier.layout(table.id()).primaryKeys(rows));
      count(table, Counter.INSERTED, rows);
      tableModifier.exclusions().onRowsWritten(table, null, rows);
      foreignKeys.onChildrenWritten(table, null, rows);
    }
  }

  /// @param before the old rows, with their stored values
  void updateWithoutTriggers(
      TableDescriptor table, Batch before, Batch after, Set<Integer> assigned) {
    if (before.size() > 0) {
      tableModifier.requireReplicaIdentity(table, false);
      tableModifier.tables().router().requireAccepted(table, after, tableModifier.context());
      InvalidConstraints.requireNoNewKey(tableModifier, table, before, after);
      tableModifier.beforeWrite(table, before);
      TableWriter writer = tableModifier.writer(table);
      writer.update(
          before,
          after,
          GeneratedColumns.withComputed(writer.layout(), assigned),
          () -> onChecked(table, before, after));
      tableModifier.changes().onRows(tableModifier.layout(table.id()), before, after);
      count(table, Counter.UPDATED, before);
      tableModifier.exclusions().onRowsWritten(table, before, after);
      foreignKeys.onChildrenWritten(table, before, after);
      referentialActions.onParentsWritten(table, before, after);
    }
  }

  private void onChecked(TableDescriptor table, Batch before, Batch after) {
    if (tableModifier.writer(table).layout().callsFunctions()) {
      // A check may have modified these rows.
      tableModifier.beforeWrite(table, before);
    }
    onKeysChanging(table, before, after);
  }

  /// Rows whose key columns change need the strongest lock, and may move to another primary key.
  private void onKeysChanging(TableDescriptor table, Batch before, Batch after) {
    TableLayout layout = tableModifier.layout(table.id());
    int[] rows =
        IntStream.range(0, before.size())
            .filter(row -> layout.changesKey(before, after, row))
            .toArray();
    if (rows.length > 0) {
      List<byte[]> keys = layout.primaryKeys(before.select(rows, rows.length));
      tableModifier.transaction().upgradeLocks(keys);
      List<byte[]> newKeys = layout.primaryKeys(after.select(rows, rows.length));
      moved.onKeysTaken(
          table,
          () ->
              IntStream.range(0, rows.length)
                  .filter(row -> !Arrays.equals(keys.get(row), newKeys.get(row)))
                  .mapToObj(newKeys::get)
                  .toList());
      moved.record(table, keys, newKeys);
    }
  }

  /// @param rows the rows with their stored values
  private void deleteWithoutTriggers(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      tableModifier.requireReplicaIdentity(table, true);
      moved.onDeleted(remove(table, rows));
      referentialActions.onParentsWritten(table, rows, null);
    }
  }

  /// Deletes rows that move to another partition. The caller handles foreign keys that reference
  /// them.
  void moveOut(TableDescriptor table, Batch rows) {
    tableModifier.requireReplicaIdentity(table, false);
    moved.record(table, remove(table, rows), Collections.nCopies(rows.size(), new byte[0]));
  }

  /// Returns the primary keys of the rows.
  private List<byte[]> remove(TableDescriptor table, Batch rows) {
    tableModifier.beforeWrite(table, rows);
    List<byte[]> keys = tableModifier.layout(table.id()).primaryKeys(rows);
    tableModifier.transaction().upgradeLocks(keys);
    tableModifier.writer(table).delete(rows);
    tableModifier.changes().onRows(tableModifier.layout(table.id()), rows, null);
    tableModifier.exclusions().onRowsRemoved(table, rows);
    count(table, Counter.DELETED, rows);
    return keys;
  }

  private void count(TableDescriptor table, Counter kind, Batch rows) {
    tableModifier.tables().counts().wrote(table, kind, rows.size());
    tableModifier.onRowsWritten(table, rows.size());
  }

  /// Writes the rows of a rewritten table into its new, empty storage. Row constraints and foreign
  /// keys are not checked.
  public void rewrite(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      tableModifier.writer(table).rewrite(rows);
    }
  }

  /// Checks rows against the table's domain, `NOT NULL`, `CHECK` and partition constraints.
  public void requireValid(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      tableModifier.writer(table).constraints().require(rows, null);
      tableModifier.tables().router().requireAccepted(table, rows, tableModifier.context());
    }
  }

  /// Writes the entries of one index for existing rows.
  public void fillIndex(
      TableDescriptor table, int index, Batch rows, EvaluationContext evaluation) {
    new TableWriter(
            writes.to(table),
            tableModifier.layout(table.id()),
            tableModifier.schemaOf(table),
            evaluation)
        .fill(index, rows);
  }

  /// Returns rows that were just written, with the column from which `RETURNING` reads their
  /// versions.
  ///
  /// @param conflicted whether `ON CONFLICT` updated the rows
  public Batch withVersions(Batch rows, boolean conflicted) {
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.add(
        Vector.repeat(
            PhysicalType.OBJECT,
            RowVersions.written(writes.rowVersion(), conflicted),
            rows.size()));
    return new Batch(rows.size(), columns);
  }

  /// Completes the column that {@link #withVersions} has added, so that `ctid` can be read from it.
  public Batch withStoredValues(TableDescriptor table, Batch rows) {
    int width = table.columns().size();
    List<byte[]> keys = tableModifier.primaryKeys(table, rows);
    List<byte @Nullable []> stored = writes.to(table).peek(keys);
    VectorBuilder values = new VectorBuilder(PhysicalType.OBJECT, rows.size());
    for (int row = 0; row < rows.size(); row++) {
      Bytes version = (Bytes) Objects.requireNonNull(rows.columns().get(width).get(row));
      byte[] value = stored.get(row);
      // A trigger of a later row may have deleted this one.
      values.add(value == null ? version : RowVersions.withColumns(version, value));
    }
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.set(width, values.build());
    return new Batch(rows.size(), columns);
  }
}
