package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.table.RowConstraints;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of `COPY FROM`, batch by batch.
public final class TableSink implements RowSink {
  private final EngineTransaction transaction;
  private final TableLayout layout;
  private final List<Integer> given;
  private final EvaluationContext context;
  // The bulk load, if the table was empty before the transaction.
  private final @Nullable RowLoad load;
  private final boolean rowByRow;
  private final boolean defaultsInRowOrder;

  private long count;

  private TableSink(
      EngineTransaction transaction,
      TableDescriptor table,
      List<Integer> given,
      EvaluationContext context) {
    this.transaction = transaction;

    this.given = given;
    this.context = context;
    List<@Nullable BoundExpression> used =
        new ArrayList<>(transaction.layout(table.id()).defaults());
    given.forEach(ordinal -> used.set(ordinal, null));
    Routines routines = transaction.snapshot().routines();
    VolatileCalls calls = VolatileCalls.in(used);
    this.defaultsInRowOrder = calls.shareState(routines::usesSequences);
    this.rowByRow =
        routines.dependOnOrder(UserCalls.in(used))
            || (calls.mayAdvanceSequence()
                && Lists.any(routines.betweenRows(table), routines::readsSequences));

    this.load = rowByRow ? null : RowLoad.ifEmpty(transaction, table, context);
    this.layout = transaction.layout(table.id());
    if (load != null) {
      // A load that fails or is abandoned still holds memory and files.
      transaction.onEnd(load::close);
    }
  }

  public static TableSink open(
      EngineTransaction transaction,
      List<String> name,
      List<String> columns,
      SessionContext session) {
    CatalogView view = transaction.view(session);
    Relation relation = view.find(name);
    if (relation == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(String.join(".", name)));
    }
    if (!(relation instanceof TableDescriptor table)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "cannot copy to \"%s\"".formatted(relation.name()));
    }
    if (table.materialized() != null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "cannot copy to materialized view \"%s\"".formatted(table.name()));
    }
    List<Integer> copied =
        table.columns().stream()
            .filter(each -> columns.isEmpty() ? each.copied() : columns.contains(each.name()))
            .map(ColumnDescriptor::id)
            .toList();
    new DmlPrivilegeChecker(view, session)
        .checkCopyInto(table.relation(transaction.snapshot().schemaName(table.schema())), copied);
    if (transaction.mode().readOnly()) {
      throw new SqlError(
          SqlState.READ_ONLY_SQL_TRANSACTION,
          "cannot execute COPY FROM in a read-only transaction");
    }
    session.services().audit().onWrite(transaction.snapshot(), table, Privilege.INSERT, copied);
    return openUnchecked(transaction, table, columns, session);
  }

  /// Opens a table without checking privileges.
  ///
  /// @param columns empty for all but the generated ones
  public static TableSink openUnchecked(
      EngineTransaction transaction,
      TableDescriptor table,
      List<String> columns,
      SessionContext session) {
    List<Integer> given = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      if (columns.isEmpty() && table.columns().get(i).copied()) {
        given.add(i);
      }
    }
    for (String wanted : columns) {
      given.add(ordinal(table, wanted));
    }
    Executor executor =
        new Executor(transaction.tables(), MemoryBudget.alone(transaction.bytesMax()));
    EvaluationContext context = executor.context(session, List.of());
    transaction.tableModifier().beginStatement(context);
    transaction.tableModifier().triggers().fireBeforeStatement(table, Event.INSERT, Set.of());
    return new TableSink(transaction, table, given, context);
  }

  private static int ordinal(TableDescriptor table, String name) {
    ColumnDescriptor column = table.column(name);
    if (column == null) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column \"%s\" of relation \"%s\" does not exist".formatted(name, table.name()));
    }
    if (column.generated() == ColumnDescriptor.Generated.STORED) {
      throw new SqlError(
              SqlState.INVALID_COLUMN_REFERENCE,
              "column \"%s\" is a generated column".formatted(name))
          .withDetail("Generated columns cannot be used in COPY.");
    }
    return table.ordinal(column.id());
  }

  @Override
  public List<OutputColumn> columns() {
    return given.stream()
        .map(ordinal -> layout.table().columns().get(ordinal))
        .map(column -> new OutputColumn(column.name(), column.sqlType(), column.modifier()))
        .toList();
  }

  @Override
  public Object convert(Function<SessionContext, Object> conversion) {
    return conversion.apply(context.session());
  }

  @Override
  public void add(Batch rows, IntFunction<String> places) {
    if (!rowByRow) {
      insert(withDefaults(rows), places);
      return;
    }
    for (int row = 0; row < rows.size(); row++) {
      insert(withDefaults(rows.between(row, row + 1)), from(row, places));
    }
  }

  private static IntFunction<String> from(int first, IntFunction<String> places) {
    return row -> places.apply(first + row);
  }

  private void insert(Batch rows, IntFunction<String> places) {
    if (load != null) {
      Batch whole =
          locating(
              layout.table(), rows, places, () -> GeneratedColumns.fill(layout, rows, context));
      load.add(whole, error -> failing(layout.table()).locate(error, whole, places));
      count += rows.size();
      return;
    }
    if (!layout.table().partitioned()) {
      write(layout.table(), rows, places);
      return;
    }
    PartitionRouter router = transaction.tables().router();
    boolean inOrder = transaction.tableModifier().changes().records(layout.table());
    for (PartitionRouter.Slice slice :
        locating(
            layout.table(),
            rows,
            places,
            () -> router.route(layout.table(), rows, inOrder, context))) {
      write(
          slice.leaf(),
          router.newRows(slice, rows, context),
          row -> places.apply(slice.places()[row]));
    }
  }

  private void write(TableDescriptor table, Batch rows, IntFunction<String> places) {
    int first = 0;
    for (Batch portion :
        transaction.tableModifier().rows().writeBatches(table, rows, Event.INSERT)) {
      writePortion(table, portion, from(first, places));
      first += portion.size();
    }
  }

  private void writePortion(TableDescriptor table, Batch rows, IntFunction<String> places) {
    RowWriter writer = transaction.tableModifier().rows();
    // A trigger may reject or drop a row, so go row by row to keep each row's input location.
    int step =
        Lists.any(table.triggers(), each -> each.before() && each.eachRow()) ? 1 : rows.size();
    List<Batch> kept = new ArrayList<>();
    IntStream.Builder origins = IntStream.builder();
    for (int first = 0; first < rows.size(); first += step) {
      Batch part = step == rows.size() ? rows : rows.between(first, first + step);
      Batch proposed =
          locating(table, part, from(first, places), () -> writer.propose(table, part));
      kept.add(proposed);
      IntStream.range(first, first + proposed.size()).forEach(origins);
    }
    Batch all = Batches.concat(kept, table.relation("").outputs());
    int[] origin = origins.build().toArray();
    count +=
        locating(
            table,
            all,
            row -> places.apply(origin[row]),
            () -> {
              writer.insertProposed(table, all);
              if (layout.table().partitioned()) {
                transaction
                    .tableModifier()
                    .triggers()
                    .capture(
                        layout.table(),
                        Event.INSERT,
                        null,
                        new ColumnMapping(layout.table(), table).toTable(all));
              }
              return all.size();
            });
  }

  private <T> T locating(
      TableDescriptor table, Batch rows, IntFunction<String> places, Supplier<T> work) {
    try {
      return work.get();
    } catch (SqlError e) {
      throw failing(table).locate(e, rows, places);
    }
  }

  private FailingRow failing(TableDescriptor table) {
    TableLayout own = transaction.layout(table.id());
    String schema = transaction.snapshot().schemaName(table.schema());
    return new FailingRow(row ->
        RowConstraints.all(own, schema, context)
            .require(GeneratedColumns.fill(own, row, context), null));
  }

  private Batch withDefaults(Batch rows) {
    if (!defaultsInRowOrder || rows.size() == 1) {
      return widened(rows);
    }
    List<Batch> each = new ArrayList<>();
    rows.forEachRow(row -> each.add(widened(row)));
    return Batches.concat(each, layout.table().relation("").outputs());
  }

  private Batch widened(Batch rows) {
    List<Vector> columns = new ArrayList<>();
    for (int i = 0; i < layout.table().columns().size(); i++) {
      int at = given.indexOf(i);
      columns.add(at >= 0 ? rows.columns().get(at) : defaultOf(i, rows.size()));
    }
    return new Batch(rows.size(), columns);
  }

  private Vector defaultOf(int ordinal, int size) {
    ColumnDescriptor column = layout.table().columns().get(ordinal);
    @Nullable BoundExpression value = layout.defaults().get(ordinal);
    if (value == null || column.generated() == ColumnDescriptor.Generated.STORED) {
      return Vector.repeat(column.sqlType().physicalType(), null, size);
    }
    return CompiledExpression.of(Folding.fold(value, context), 0)
        .evaluate(new Batch(size, List.of()), context);
  }

  @Override
  public long finish() {
    if (load != null) {
      load.finish();
      load.close();
    }
    transaction.tableModifier().endStatement(transaction.statementStack()::markRowsDone);
    return count;
  }
}
