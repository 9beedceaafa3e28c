package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.OwnRows;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.Changes;
import io.halcyon.sql.table.Generated;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.Triggers;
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
final class ChangeRunner {
  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final Consumer<Batch> returned;
  private long count;

  /// @param returned receives the `RETURNING` rows
  ChangeRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      Consumer<Batch> returned) {
    this.returned = returned;
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
  }

  /// Executes an operation of the statement that was last started in {@link
  /// io.halcyon.sql.table.Changes}.
  ///
  /// @return the command tag
  String run(BoundChange change) {
    switch (change) {
      case BoundChange _ when change.target().isView() -> {
        InsteadRunner triggers = new InsteadRunner(change, transaction, context);
        SpooledRows.of(change.source(), executor, context, _ -> {})
            .drain(rows -> done(change, triggers.run(rows)));
      }
      case BoundChange.Insert insert -> insert(insert);
      case BoundChange.Update update -> update(update);
      case BoundChange.Delete delete -> delete(delete);
      case BoundChange.Merge merge ->
          count = new MergeRunner(transaction, executor, context, merge).run();
    }
    return switch (change) {
      case BoundChange.Insert _ -> insertTag(count);
      case BoundChange.Update _ -> "UPDATE " + count;
      case BoundChange.Delete _ -> "DELETE " + count;
      case BoundChange.Merge _ -> "MERGE " + count;
    };
  }

  static String insertTag(long rows) {
    return "INSERT 0 " + rows;
  }

  private TableLayout layout(BoundChange change) {
    return transaction.layout(change.target().relation().id());
  }

  private CompiledExpression compiled(BoundExpression expression, int width) {
    return CompiledExpression.folded(expression, width, context);
  }

  private void insert(BoundChange.Insert insert) {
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
    triggers().statement(table, Event.INSERT, Set.of());
    if (upsert != null) {
      upsert.begin();
    }
    PartitionedUpsert routed =
        upsert != null && table.partitioned()
            ? new PartitionedUpsert(transaction, insert, context)
            : null;
    Consumer<Batch> write =
        rows -> {
          if (upsert == null) {
            PolicyChecks admission = new PolicyChecks(checks.inserted(), context);
            done(insert, withVersions(triggers().insert(table, rows, admission)));
          } else if (routed != null) {
            routed.insert(rows, changed -> done(insert, changed));
          } else {
            upsert.insert(rows, changed -> done(insert, changed));
          }
        };
    RowByRow single = new RowByRow(transaction.snapshot(), executor, context);
    if (single.isNeededBy(insert)) {
      single.forEach(insert, source -> write.accept(rows(layout, values, source)));
      return;
    }
    boolean inTurn = single.sharesState(insert);
    BatchSource source =
        inTurn
            ? executor.openInRowOrder(withDefaults(insert), context)
            : executor.open(insert.source(), context);
    UnaryOperator<Batch> complete = rows -> inTurn ? rows : rows(layout, values, rows);
    SpooledRows gathered =
        new SpooledRows(
            inTurn ? insert.target().relation().outputs() : insert.source().columns(), executor);
    gatherOrLoad(
        insert, source, gathered, rows -> Generated.fill(layout, complete.apply(rows), context));
    gathered.drain(rows -> write.accept(complete.apply(rows)));
  }

  /// Returns a query that produces an insert's new rows, without their generated columns.
  private static BoundQuery withDefaults(BoundChange.Insert insert) {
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
  private void forEach(BoundChange change, Consumer<Batch> taker) {
    RowByRow single = new RowByRow(transaction.snapshot(), executor, context);
    if (single.isNeededBy(change)) {
      single.forEach(change, taker);
    } else {
      SpooledRows.of(change.source(), executor, context, rows -> requireWritable(change, rows))
          .drain(taker);
    }
  }

  /// Fails as soon as the source has more rows than a transaction could write.
  private void requireWritable(BoundChange change, long rows) {
    if (rows < Batch.ROWS) {
      return;
    }
    TableDescriptor table = layout(change).table();
    boolean writesEach =
        change instanceof BoundChange.Insert insert
            ? insert.conflict() == null
            : change.source().columns().size() == table.columns().size() + 1;
    if (writesEach
        && !table.temporary()
        && !table.partitioned()
        && !Lists.any(table.triggers(), each -> each.before() && each.eachRow())) {
      long entries =
          change instanceof BoundChange.Update
              ? 1
              : table.indexes().stream()
                  .filter(each ->
                      each.predicate() == null
                          && !each.inverted()
                          && each.state() != IndexDescriptor.State.DELETE_ONLY)
                  .count();
      transaction.changes().requireWritable(rows * entries);
    }
  }

  private Triggers triggers() {
    return transaction.changes().triggered();
  }

  /// Returns the table's new rows, without their generated columns.
  ///
  /// @param values an expression over the source for each column; null for a system-generated
  ///   column
  private Batch rows(TableLayout layout, List<@Nullable CompiledExpression> values, Batch source) {
    List<Vector> columns = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      CompiledExpression value = values.get(i);
      columns.add(
          value == null
              ? Vector.repeat(
                  layout.table().columns().get(i).sqlType().carrier(), null, source.size())
              : value.evaluate(source, context));
    }
    return new Batch(source.size(), columns);
  }

  /// Spools all source rows of an insert. If there are enough for a bulk load, loads them as they
  /// arrive and leaves the spool empty (docs/internals/catalog-and-ddl.md#bulk-loads).
  private void gatherOrLoad(
      BoundChange.Insert insert,
      BatchSource source,
      SpooledRows gathered,
      UnaryOperator<Batch> making) {
    long rows = 0;
    long bytes = 0;
    try (source) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        boolean wereFew = !RowLoad.areMany(rows, bytes);
        gathered.add(batch);
        rows += batch.size();
        bytes += Footprint.of(batch);
        RowLoad load = wereFew && RowLoad.areMany(rows, bytes) ? loadOf(insert) : null;
        if (load != null) {
          load(load, gathered, source, making);
          return;
        }
        if (!wereFew) {
          requireWritable(insert, rows);
        }
      }
    }
  }

  private @Nullable RowLoad loadOf(BoundChange.Insert insert) {
    TableDescriptor table = layout(insert).table();
    boolean plain =
        insert.conflict() == null
            && insert.target().checks().inserted().isEmpty()
            && !insert.target().checksViews()
            && !insert.returning().given()
            && !transaction.changes().ofParts()
            && !OwnRows.areSourceOf(insert)
            && !transaction.snapshot().routines().mayWrite(UserCalls.in(insert.source()));
    return plain && RowLoad.mayLoad(transaction, table)
        ? RowLoad.ifEmpty(transaction, table, context)
        : null;
  }

  private void load(
      RowLoad load, SpooledRows first, BatchSource rest, UnaryOperator<Batch> making) {
    try (load) {
      first.drain(batch -> {
        load.add(making.apply(batch));
        count += batch.size();
      });
      for (Batch batch = rest.next(); batch != null; batch = rest.next()) {
        load.add(making.apply(batch));
        count += batch.size();
      }
      load.finish();
    }
  }

  private Batch withVersions(Batch rows) {
    return transaction.changes().withVersions(rows, false);
  }

  private void update(BoundChange.Update update) {
    TableDescriptor table = layout(update).table();
    if (!update.target().checksViews() && transaction.changes().unread(update, table)) {
      count = 1;
      return;
    }
    int width = table.columns().size();
    int sourceWidth = update.source().columns().size();
    SpillingMap seen = transaction.changes().keySet();
    Set<Integer> assigned = update.assignments().keySet();
    PolicyChecks admission = new PolicyChecks(update.target().checks().updated(), context);
    triggers().statement(table, Event.UPDATE, assigned);
    forEach(
        update,
        all -> {
          Batch source = firstOfEach(table, all, sourceWidth > width + 1, seen);
          if (source.size() == 0) {
            return;
          }
          List<Vector> columns = new ArrayList<>(source.columns().subList(0, width));
          for (Map.Entry<Integer, BoundExpression> entry : update.assignments().entrySet()) {
            columns.set(
                entry.getKey(), compiled(entry.getValue(), sourceWidth).evaluate(source, context));
          }
          Batch before = new Batch(source.size(), source.columns().subList(0, width + 1));
          Triggers.Done changed =
              triggers()
                  .update(table, before, new Batch(source.size(), columns), assigned, admission);
          Batch beside = new Batch(source.size(), source.columns().subList(width + 1, sourceWidth));
          done(update, Batches.beside(withVersions(changed.rows()), changed.of(beside)));
        });
  }

  private void delete(BoundChange.Delete delete) {
    TableDescriptor table = layout(delete).table();
    if (transaction.changes().unread(delete, table)) {
      count = 1;
      return;
    }
    int width = table.columns().size();
    boolean joined = delete.source().columns().size() > width + 1;
    SpillingMap seen = transaction.changes().keySet();
    triggers().statement(table, Event.DELETE, Set.of());
    forEach(
        delete,
        all -> {
          Batch source = firstOfEach(table, all, joined, seen);
          Batch own = new Batch(source.size(), source.columns().subList(0, width + 1));
          done(delete, triggers().delete(table, own).of(source));
        });
  }

  /// Keeps only the first join row for each target row, and drops target rows that another part of
  /// the statement has modified.
  private Batch firstOfEach(TableDescriptor table, Batch rows, boolean joined, SpillingMap seen) {
    Changes changes = transaction.changes();
    if (!joined && !changes.ofParts()) {
      return rows;
    }
    Batch own = new Batch(rows.size(), rows.columns().subList(0, table.columns().size()));
    List<byte @Nullable []> keys = changes.keys(table, IndexDescriptor.PRIMARY, own);
    int[] kept = new int[rows.size()];
    int size = 0;
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = keys.get(row);
      if (key != null && !changes.changedByStatement(key) && (!joined || seen.add(key))) {
        kept[size++] = row;
      }
    }
    return size == rows.size() ? rows : rows.select(kept, size);
  }

  /// Counts modified rows, enforces `CHECK OPTION` and evaluates `RETURNING`.
  ///
  /// @param rows the input of `RETURNING`
  private void done(BoundChange change, Batch rows) {
    count += rows.size();
    if (change.target().checksViews() && !(change instanceof BoundChange.Delete)) {
      new ViewChecks(change.target(), layout(change).table(), context).require(rows);
    }
    if (!change.returning().given() || rows.size() == 0) {
      return;
    }
    List<Vector> columns = new ArrayList<>();
    for (BoundExpression expression : change.returning().expressions()) {
      columns.add(compiled(expression, rows.columns().size()).evaluate(rows, context));
    }
    returned.accept(new Batch(rows.size(), columns));
  }
}
