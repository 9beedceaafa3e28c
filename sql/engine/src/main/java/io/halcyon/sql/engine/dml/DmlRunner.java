package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.TargetTableScans;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowAuthor;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.dml.Triggers;
import io.halcyon.sql.table.dml.WrittenRows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Executes one DML operation: a statement's main operation, or a data-modifying CTE. It runs as
/// far as its `RETURNING` rows are read, and to its end if it has none.
final class DmlRunner implements BatchSource {
  private final BoundDml dml;
  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final DmlSource source;
  private final Deque<Batch> returned = new ArrayDeque<>(1);
  // Writes each batch of the source as it is read; null until the operation has begun.
  private @Nullable BatchSource steps;
  private long count;

  /// @param dml an operation of the statement that was last begun in {@link TableModifier}
  DmlRunner(
      BoundDml dml, EngineTransaction transaction, Executor executor, EvaluationContext context) {
    this.dml = dml;
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
    this.source = new DmlSource(dml, transaction.snapshot(), executor, context);
  }

  @Override
  public @Nullable Batch next() {
    if (steps == null) {
      steps = begin();
    }
    while (returned.isEmpty() && steps.next() != null) {
      // The step has added what it returns.
    }
    return returned.poll();
  }

  @Override
  public void close() {
    if (steps != null) {
      steps.close();
    }
  }

  private BatchSource begin() {
    return switch (dml) {
      case BoundDml _ when dml.target().isView() -> {
        InsteadOfTriggerRunner triggers = new InsteadOfTriggerRunner(dml, transaction, context);
        yield steps(source.open(_ -> {}), rows -> onRowsModified(dml, triggers.run(rows)));
      }
      case BoundDml.Insert insert -> insert(insert);
      case BoundDml.Update update -> update(update);
      case BoundDml.Delete delete -> delete(delete);
      case BoundDml.Merge merge -> {
        MergeRunner runner = new MergeRunner(transaction, context, merge);
        runner.begin();
        yield steps(
            source.isRowByRow() ? source.open(_ -> {}) : executor.open(merge.source(), context),
            rows -> count += runner.merge(rows));
      }
    };
  }

  private static BatchSource steps(BatchSource rows, Consumer<Batch> write) {
    return BatchSources.mapped(
        rows,
        batch -> {
          write.accept(batch);
          return batch;
        });
  }

  /// Returns the command tag, once the operation has ended.
  String tag() {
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

  private BatchSource insert(BoundDml.Insert insert) {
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
    if (source.isRowByRow()) {
      return steps(source.open(_ -> {}), row -> write.accept(newRows(layout, values, row)));
    }
    boolean inRowOrder = source.needsRowOrder(insert);
    BatchSource all =
        inRowOrder
            ? executor.openInRowOrder(sourceWithDefaults(insert), context)
            : executor.open(insert.source(), context);
    UnaryOperator<Batch> complete = rows -> inRowOrder ? rows : newRows(layout, values, rows);
    SpooledRows spooled =
        new SpooledRows(
            inRowOrder ? insert.target().relation().outputs() : insert.source().columns(),
            executor);
    spoolOrBulkLoad(
        insert, all, spooled, rows -> GeneratedColumns.fill(layout, complete.apply(rows), context));
    return steps(spooled.consume(), rows -> write.accept(complete.apply(rows)));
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
            && !TargetTableScans.isTargetReadBySource(insert);
    return plain && RowLoad.mayLoad(transaction, table)
        ? RowLoad.ifEmpty(transaction, table, context)
        : null;
  }

  private void load(
      RowLoad load, SpooledRows first, BatchSource rest, UnaryOperator<Batch> toTableRows) {
    try (load;
        BatchSource all = BatchSources.chain(List.of(first.consume(), rest))) {
      for (Batch batch = all.next(); batch != null; batch = all.next()) {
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

  private BatchSource update(BoundDml.Update update) {
    TableDescriptor table = targetOf(update);
    int width = table.columns().size();
    int sourceWidth = update.source().columns().size();
    SpillingMap seen = transaction.tableModifier().newKeySet();
    Set<Integer> assigned = update.assignments().keySet();
    PolicyChecks policyChecks = new PolicyChecks(update.target().checks().updated(), context);
    triggers().fireBeforeStatement(table, Event.UPDATE, assigned);
    return steps(
        source.open(rows -> requireWritable(update, rows)),
        all -> {
          Batch matched = firstMatchPerTargetRow(table, all, sourceWidth > width + 1, seen);
          if (matched.size() == 0) {
            return;
          }
          List<Vector> columns = new ArrayList<>(matched.columns().subList(0, width));
          for (Map.Entry<Integer, BoundExpression> entry : update.assignments().entrySet()) {
            columns.set(
                entry.getKey(), compiled(entry.getValue(), sourceWidth).evaluate(matched, context));
          }
          Batch before = new Batch(matched.size(), matched.columns().subList(0, width + 1));
          WrittenRows changed =
              writer()
                  .update(
                      table, before, new Batch(matched.size(), columns), assigned, policyChecks);
          Batch joinedColumns =
              new Batch(matched.size(), matched.columns().subList(width + 1, sourceWidth));
          onRowsModified(
              update, Batches.beside(withVersions(changed.rows()), changed.of(joinedColumns)));
        });
  }

  private BatchSource delete(BoundDml.Delete delete) {
    TableDescriptor table = targetOf(delete);
    int width = table.columns().size();
    boolean joined = delete.source().columns().size() > width + 1;
    SpillingMap seen = transaction.tableModifier().newKeySet();
    triggers().fireBeforeStatement(table, Event.DELETE, Set.of());
    return steps(
        source.open(rows -> requireWritable(delete, rows)),
        all -> {
          Batch matched = firstMatchPerTargetRow(table, all, joined, seen);
          Batch targetRows = new Batch(matched.size(), matched.columns().subList(0, width + 1));
          onRowsModified(delete, writer().delete(table, targetRows).of(matched));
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
    List<byte[]> keys = tableModifier.primaryKeys(table, rows);
    List<RowAuthor> authors = tableModifier.authors(table, keys);
    int[] kept = new int[rows.size()];
    int size = 0;
    for (int row = 0; row < rows.size(); row++) {
      if (authors.get(row) != RowAuthor.STATEMENT && (!joined || seen.add(keys.get(row)))) {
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
    returned.add(new Batch(rows.size(), columns));
  }
}
