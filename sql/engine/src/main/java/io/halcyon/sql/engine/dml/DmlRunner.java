package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.TargetTableScans;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.dml.Triggers;
import io.halcyon.sql.table.dml.WrittenRows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Executes one DML operation: a statement's main operation, or a data-modifying CTE. The source is
/// read completely before anything is written, so the operation never sees its own writes. The
/// exception is a bulk load, which streams rows from other tables.
final class DmlRunner {
  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final Consumer<Batch> returningSink;
  private long count;

  /// @param returningSink receives the `RETURNING` rows
  DmlRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      Consumer<Batch> returningSink) {
    this.returningSink = returningSink;
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
  }

  /// Executes an operation of the statement that was last begun in {@link TableModifier}, and
  /// returns its command tag.
  String run(BoundDml dml) {
    switch (dml) {
      case BoundDml _ when dml.target().isView() -> {
        InsteadOfTriggerRunner triggers = new InsteadOfTriggerRunner(dml, transaction, context);
        SpooledRows.of(dml.source(), executor, context, _ -> {})
            .drain(rows -> onRowsModified(dml, triggers.run(rows)));
      }
      case BoundDml.Insert insert -> insert(insert);
      case BoundDml.Update update -> update(update);
      case BoundDml.Delete delete -> delete(delete);
      case BoundDml.Merge merge ->
          count = new MergeRunner(transaction, executor, context, merge).run();
    }
    return tag(dml, count);
  }

  static String tag(BoundDml dml, long rows) {
    return switch (dml) {
      case BoundDml.Insert _ -> insertTag(rows);
      case BoundDml.Update _ -> "UPDATE " + rows;
      case BoundDml.Delete _ -> "DELETE " + rows;
      case BoundDml.Merge _ -> "MERGE " + rows;
    };
  }

  static String insertTag(long rows) {
    return "INSERT 0 " + rows;
  }

  private TableLayout layout(BoundDml dml) {
    return transaction.layout(dml.target().relation().id());
  }

  private CompiledExpression compiled(BoundExpression expression, int width) {
    return CompiledExpression.folded(expression, width, context);
  }

  private void insert(BoundDml.Insert insert) {
    TableLayout layout = layout(insert);
    TableDescriptor table = layout.table();
    int sourceWidth = insert.source().columns().size();
    List<@Nullable CompiledExpression> values = new ArrayList<>();
    for (BoundExpression value : insert.values()) {
      values.add(value == null ? null : compiled(value, sourceWidth));
    }
    RowChecks checks = insert.target().checks();
    Upsert upsert =
        insert.conflict() == null
            ? null
            : new Upsert(transaction, layout, insert.conflict(), checks, context);
    triggers().fireBeforeStatement(table, Event.INSERT, Set.of());
    if (upsert != null) {
      upsert.begin();
    } else {
      transaction.tableModifier().checkLater(transaction.pendingInserts());
    }
    PartitionedUpsert routed =
        upsert != null && table.partitioned()
            ? new PartitionedUpsert(transaction, insert, context)
            : null;
    Consumer<Batch> write =
        rows -> {
          if (upsert == null) {
            PolicyChecks policyChecks = new PolicyChecks(checks.inserted(), context);
            onRowsModified(insert, withVersions(writer().insert(table, rows, policyChecks)));
          } else if (routed != null) {
            routed.insert(rows, changed -> onRowsModified(insert, changed));
          } else {
            upsert.insert(rows, changed -> onRowsModified(insert, changed));
          }
        };
    RowAtATimeSource rowAtATime = new RowAtATimeSource(transaction, executor, context);
    if (rowAtATime.isNeededBy(insert)) {
      rowAtATime.forEach(insert, source -> write.accept(newRows(layout, values, source)));
      return;
    }
    boolean inRowOrder = rowAtATime.needsRowOrder(insert);
    BatchSource source =
        inRowOrder
            ? executor.openInRowOrder(sourceWithDefaults(insert), context)
            : executor.open(insert.source(), context);
    UnaryOperator<Batch> complete = rows -> inRowOrder ? rows : newRows(layout, values, rows);
    SpooledRows spooled =
        new SpooledRows(
            inRowOrder ? insert.target().relation().outputs() : insert.source().columns(),
            executor);
    spoolOrBulkLoad(
        insert,
        source,
        spooled,
        rows -> GeneratedColumns.fill(layout, complete.apply(rows), context));
    spooled.drain(rows -> write.accept(complete.apply(rows)));
  }

  /// Returns a query that produces an insert's new rows, without their generated columns.
  private static BoundQuery sourceWithDefaults(BoundDml.Insert insert) {
    List<BoundQuery.OutputColumn> columns = insert.target().relation().outputs();
    List<BoundExpression> values = new ArrayList<>();
    for (BoundExpression value : insert.values()) {
      SqlType type = columns.get(values.size()).type();
      values.add(
          value == null ? new BoundExpression.Constant(new Position(0), type, -1, null) : value);
    }
    return new BoundQuery.Project(insert.source(), columns, values);
  }

  /// Passes the source rows to a consumer: in batches, unless they must be processed one at a time.
  private void forEachSourceBatch(BoundDml dml, Consumer<Batch> consumer) {
    RowAtATimeSource rowAtATime = new RowAtATimeSource(transaction, executor, context);
    if (rowAtATime.isNeededBy(dml)) {
      rowAtATime.forEach(dml, consumer);
    } else {
      SpooledRows.of(dml.source(), executor, context, rows -> requireWritable(dml, rows))
          .drain(consumer);
    }
  }

  /// Marks a large source as bulk work, and fails as soon as it has more rows than a transaction
  /// could write.
  private void requireWritable(BoundDml dml, long rows) {
    if (rows < Batch.ROWS) {
      return;
    }
    transaction.storage().markBulk();
    TableDescriptor table = layout(dml).table();
    boolean writesEach =
        dml instanceof BoundDml.Insert insert
            ? insert.conflict() == null
            : dml.source().columns().size() == table.columns().size() + 1;
    if (writesEach
        && !table.temporary()
        && !table.partitioned()
        && !Lists.any(table.triggers(), each -> each.before() && each.eachRow())) {
      long entries =
          dml instanceof BoundDml.Update
              ? 1
              : table.indexes().stream()
                  .filter(each ->
                      each.predicate() == null
                          && !each.inverted()
                          && each.state() != IndexDescriptor.State.DELETE_ONLY)
                  .count();
      transaction.tableModifier().requireWritable(rows * entries);
    }
  }

  private Triggers triggers() {
    return transaction.tableModifier().triggers();
  }

  private RowWriter writer() {
    return transaction.tableModifier().rows();
  }

  /// Returns the table's new rows, without their generated columns.
  ///
  /// @param values an expression over the source for each column; null for a system-generated
  ///   column
  private Batch newRows(
      TableLayout layout, List<@Nullable CompiledExpression> values, Batch source) {
    List<Vector> columns = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      CompiledExpression value = values.get(i);
      columns.add(
          value == null
              ? Vector.repeat(
                  layout.table().columns().get(i).sqlType().physicalType(), null, source.size())
              : value.evaluate(source, context));
    }
    return new Batch(source.size(), columns);
  }

  /// Spools all source rows of an insert. If there are enough for a bulk load, loads them as they
  /// arrive and leaves the spool empty (docs/internals/catalog-and-ddl.md#bulk-loads).
  private void spoolOrBulkLoad(
      BoundDml.Insert insert,
      BatchSource source,
      SpooledRows spooled,
      UnaryOperator<Batch> toTableRows) {
    long rows = 0;
    long bytes = 0;
    try (source) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        boolean wereFew = !RowLoad.isWorthLoading(rows, bytes);
        spooled.add(batch);
        rows += batch.size();
        bytes += SizeEstimator.of(batch);
        RowLoad load =
            wereFew && RowLoad.isWorthLoading(rows, bytes) ? tryBeginBulkLoad(insert) : null;
        if (load != null) {
          load(load, spooled, source, toTableRows);
          return;
        }
        if (!wereFew) {
          requireWritable(insert, rows);
        }
      }
    }
  }

  private @Nullable RowLoad tryBeginBulkLoad(BoundDml.Insert insert) {
    TableDescriptor table = layout(insert).table();
    boolean plain =
        insert.conflict() == null
            && insert.target().checks().inserted().isEmpty()
            && !insert.target().checksViews()
            && !insert.returning().given()
            && !transaction.tableModifier().isMultiPart()
            && !TargetTableScans.isTargetReadBySource(insert)
            && !transaction.snapshot().routines().mayWrite(UserCalls.in(insert.source()));
    return plain && RowLoad.mayLoad(transaction, table)
        ? RowLoad.ifEmpty(transaction, table, context)
        : null;
  }

  private void load(
      RowLoad load, SpooledRows first, BatchSource rest, UnaryOperator<Batch> toTableRows) {
    try (load) {
      first.drain(batch -> {
        load.add(toTableRows.apply(batch));
        count += batch.size();
      });
      for (Batch batch = rest.next(); batch != null; batch = rest.next()) {
        load.add(toTableRows.apply(batch));
        count += batch.size();
      }
      load.finish();
    }
  }

  private Batch withVersions(Batch rows) {
    return writer().withVersions(rows, false);
  }

  /// Returns the table of an `UPDATE` or `DELETE`. A table that a patch could have written counts
  /// as written here too, so that the plan does not decide which DDL conflicts with the statement.
  private TableDescriptor targetOf(BoundDml dml) {
    TableDescriptor table = layout(dml).table();
    if (BlindWritePlanner.isPatchTarget(dml, table)) {
      transaction.tableModifier().registerWrite(table);
    }
    return table;
  }

  private void update(BoundDml.Update update) {
    TableDescriptor table = targetOf(update);
    int width = table.columns().size();
    int sourceWidth = update.source().columns().size();
    SpillingMap seen = transaction.tableModifier().newKeySet();
    Set<Integer> assigned = update.assignments().keySet();
    PolicyChecks policyChecks = new PolicyChecks(update.target().checks().updated(), context);
    triggers().fireBeforeStatement(table, Event.UPDATE, assigned);
    forEachSourceBatch(
        update,
        all -> {
          Batch source = firstMatchPerTargetRow(table, all, sourceWidth > width + 1, seen);
          if (source.size() == 0) {
            return;
          }
          List<Vector> columns = new ArrayList<>(source.columns().subList(0, width));
          for (Map.Entry<Integer, BoundExpression> entry : update.assignments().entrySet()) {
            columns.set(
                entry.getKey(), compiled(entry.getValue(), sourceWidth).evaluate(source, context));
          }
          Batch before = new Batch(source.size(), source.columns().subList(0, width + 1));
          WrittenRows changed =
              writer()
                  .update(table, before, new Batch(source.size(), columns), assigned, policyChecks);
          Batch joinedColumns =
              new Batch(source.size(), source.columns().subList(width + 1, sourceWidth));
          onRowsModified(
              update, Batches.beside(withVersions(changed.rows()), changed.of(joinedColumns)));
        });
  }

  private void delete(BoundDml.Delete delete) {
    TableDescriptor table = targetOf(delete);
    int width = table.columns().size();
    boolean joined = delete.source().columns().size() > width + 1;
    SpillingMap seen = transaction.tableModifier().newKeySet();
    triggers().fireBeforeStatement(table, Event.DELETE, Set.of());
    forEachSourceBatch(
        delete,
        all -> {
          Batch source = firstMatchPerTargetRow(table, all, joined, seen);
          Batch targetRows = new Batch(source.size(), source.columns().subList(0, width + 1));
          onRowsModified(delete, writer().delete(table, targetRows).of(source));
        });
  }

  /// Keeps only the first join row for each target row, and drops target rows that another part of
  /// the statement has modified.
  private Batch firstMatchPerTargetRow(
      TableDescriptor table, Batch rows, boolean joined, SpillingMap seen) {
    TableModifier tableModifier = transaction.tableModifier();
    if (!joined && !tableModifier.isMultiPart()) {
      return rows;
    }
    Batch targetRows = new Batch(rows.size(), rows.columns().subList(0, table.columns().size()));
    List<byte @Nullable []> keys = tableModifier.keys(table, IndexDescriptor.PRIMARY, targetRows);
    int[] kept = new int[rows.size()];
    int size = 0;
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = keys.get(row);
      if (key != null && !tableModifier.isModifiedByStatement(key) && (!joined || seen.add(key))) {
        kept[size++] = row;
      }
    }
    return size == rows.size() ? rows : rows.select(kept, size);
  }

  /// Counts modified rows, enforces `CHECK OPTION` and evaluates `RETURNING`.
  ///
  /// @param rows the input of `RETURNING`
  private void onRowsModified(BoundDml dml, Batch rows) {
    count += rows.size();
    if (dml.target().checksViews() && !(dml instanceof BoundDml.Delete)) {
      new ViewChecks(dml.target(), layout(dml).table(), context).require(rows);
    }
    if (!dml.returning().given() || rows.size() == 0) {
      return;
    }
    Batch input =
        dml instanceof BoundDml.Delete
                || !Lists.any(dml.returning().expressions(), RowIdentifiers::mayOccurIn)
            ? rows
            : writer().withStoredValues(layout(dml).table(), rows);
    List<Vector> columns = new ArrayList<>();
    for (BoundExpression expression : dml.returning().expressions()) {
      columns.add(compiled(expression, rows.columns().size()).evaluate(input, context));
    }
    returningSink.accept(new Batch(rows.size(), columns));
  }
}
