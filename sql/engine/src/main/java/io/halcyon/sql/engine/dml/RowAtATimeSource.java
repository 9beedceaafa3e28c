package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.TargetTableScans;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.prepare.CommandVisibility;
import io.halcyon.sql.engine.prepare.StatementProperty;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementStack.StatementFrame;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Supplies the source rows of a DML operation one at a time, so that each row is written before
/// functions are called for the next. See {@link CommandVisibility} and {@link VolatileCalls}.
record RowAtATimeSource(
    EngineTransaction transaction, Executor executor, EvaluationContext context) {
  private static final Batch ONE = new Batch(1, List.of());
  private static final StatementProperty IS_NEEDED = new StatementProperty();
  private static final StatementProperty NEEDS_ROW_ORDER = new StatementProperty();

  private CatalogSnapshot catalog() {
    return transaction.snapshot();
  }

  boolean isNeededBy(BoundDml dml) {
    return IS_NEEDED.holds(
        dml,
        catalog(),
        context.executorState(),
        () -> isObserved(dml) || isObservedWhileRead(dml) || sharesStateWithWrites(dml));
  }

  /// Returns whether a function must see the rows that were written before the current one.
  boolean isObserved(BoundDml dml) {
    return CommandVisibility.of(catalog(), dml).seesEarlierRows()
        || (onlookers(dml.source()).seesEarlierRows() && mayDeferValues(dml));
  }

  /// Returns whether an insert's source has a function that must see the earlier rows, other than
  /// in {@linkplain #hasDeferredValues values that can be evaluated later}.
  private boolean isObservedWhileRead(BoundDml dml) {
    return dml instanceof BoundDml.Insert
        && CommandVisibility.ofCalls(catalog(), () -> callsBetweenRows(readFirst(dml)))
            .seesEarlierRows();
  }

  /// Returns the part of an insert's source that has no deferred values.
  private BoundQuery readFirst(BoundDml dml) {
    if (!hasDeferredValues(dml)) {
      return dml.source();
    }
    return dml.source() instanceof BoundQuery.Project list
        ? list.input()
        : new BoundQuery.SingleRow();
  }

  /// Returns the functions that a query may call after it has returned its first row.
  private static Set<Integer> callsBetweenRows(BoundQuery query) {
    Set<Integer> calls = new HashSet<>();
    switch (query) {
      case BoundQuery.FunctionScan _, BoundQuery.Group _ -> {}
      case BoundQuery.Join join when join.lateral() && OuterReferences.in(join.right()) ->
          calls.addAll(UserCalls.in(join));
      case BoundQuery.Project _,
          BoundQuery.Filter _,
          BoundQuery.Limit _,
          BoundQuery.Sort _,
          BoundQuery.Join _ -> {
        calls.addAll(UserCalls.in(QueryParts.expressions(query)));
        QueryParts.inputs(query).forEach(input -> calls.addAll(callsBetweenRows(input.query())));
      }
      default -> calls.addAll(UserCalls.in(query));
    }
    return calls;
  }

  /// Returns whether the calls that produce an insert's rows must be evaluated row by row. The rows
  /// may still be written together.
  boolean needsRowOrder(BoundDml.Insert insert) {
    return NEEDS_ROW_ORDER.holds(
        insert,
        catalog(),
        context.executorState(),
        () ->
            VolatileCalls.in(insert.source())
                .and(insert.values())
                .shareState(catalog().routines()::usesSequences));
  }

  /// Returns whether an expression evaluated when a row is written (`SET`, `RETURNING`, a trigger)
  /// depends on other calls for that row through a sequence or a setting.
  private boolean sharesStateWithWrites(BoundDml dml) {
    List<BoundExpression> computed = dml.computed();
    List<BoundExpression> late = new ArrayList<>(computed);
    if (dml instanceof BoundDml.Insert insert) {
      insert.values().forEach(late::remove);
    }
    boolean triggered =
        Lists.any(CommandVisibility.triggers(catalog(), dml), catalog().routines()::readsSequences);
    if (!triggered && VolatileCalls.in(late).isEmpty()) {
      return false;
    }
    VolatileCalls all = VolatileCalls.in(dml.source()).and(computed);
    return (triggered && all.mayAdvanceSequence())
        || all.shareState(catalog().routines()::usesSequences);
  }

  /// Returns whether an insert's `VALUES` or select list must be evaluated just before each row is
  /// written.
  private boolean hasDeferredValues(BoundDml dml) {
    if (!mayDeferValues(dml)) {
      return false;
    }
    CommandVisibility visibility = onlookers(dml.source());
    return visibility.seesEarlierRows()
        || (!visibility.seesNoRows() && !VolatileCalls.in(values(dml.source())).isEmpty());
  }

  private static boolean mayDeferValues(BoundDml dml) {
    return dml instanceof BoundDml.Insert
        && values(dml.source()).stream().allMatch(RowAtATimeSource::isDeferrable);
  }

  private CommandVisibility onlookers(BoundQuery source) {
    return CommandVisibility.ofCalls(catalog(), () -> UserCalls.in(values(source)));
  }

  private static List<BoundExpression> values(BoundQuery source) {
    return switch (source) {
      case BoundQuery.Rows(_, var rows) -> rows.stream().flatMap(List::stream).toList();
      case BoundQuery.Project list -> list.expressions();
      default -> List.of();
    };
  }

  private static boolean isDeferrable(BoundExpression value) {
    return !(value instanceof BoundExpression.Subquery)
        && !(value instanceof BoundExpression.Call call && call.function().returnsSet())
        && BoundTrees.allChildren(value, RowAtATimeSource::isDeferrable);
  }

  /// Passes the source rows to a consumer one at a time. Unless the source can be streamed, its
  /// table reads are completed first.
  void forEach(BoundDml dml, Consumer<Batch> consumer) {
    boolean late = hasDeferredValues(dml);
    boolean observed = isObservedWhileRead(dml);
    switch (dml.source()) {
      case BoundQuery source when mayStream(dml) || (observed && readsNoWrites(dml)) ->
          stream(source, consumer);
      case BoundQuery.Rows(_, var rows) when late ->
          rows.forEach(row -> consumer.accept(evaluated(row, ONE)));
      case BoundQuery.Project(var input, _, var list) when late ->
          forEach(dml, observed, input, row -> consumer.accept(evaluated(list, row)));
      case BoundQuery source -> forEach(dml, observed, source, consumer);
    }
  }

  private void stream(BoundQuery source, Consumer<Batch> consumer) {
    try (BatchSource rows = executor.openRowByRow(source, context)) {
      for (Batch some = rows.next(); some != null; some = rows.next()) {
        some.forEachRow(consumer);
      }
    }
  }

  /// Returns whether an insert's source has volatile calls and cannot see the insert's writes.
  private boolean mayStream(BoundDml dml) {
    return dml instanceof BoundDml.Insert insert
        && !VolatileCalls.in(insert.source()).isEmpty()
        && insert.conflict() == null
        && catalog().find((int) insert.target().relation().id()) instanceof TableDescriptor table
        && catalog().partitions().withTriggers(table).isEmpty()
        && !TargetTableScans.isTargetReadBySource(insert)
        && UserCalls.in(insert.source()).isEmpty()
        && !catalog().routines().mayWrite(UserCalls.in(insert.computed()));
  }

  /// Returns whether the source has no scan or function that must not see the rows being written.
  private boolean readsNoWrites(BoundDml dml) {
    return !TargetTableScans.isTargetReadBySource(dml)
        && !CommandVisibility.ofCalls(catalog(), () -> UserCalls.in(dml.source())).seesNoRows();
  }

  private void forEach(BoundDml dml, boolean observed, BoundQuery query, Consumer<Batch> consumer) {
    SpooledRows all =
        observed ? spoolUnobserved(dml, query) : SpooledRows.of(query, executor, context, _ -> {});
    all.drain(rows -> rows.forEachRow(consumer));
  }

  /// Spools rows, and fails if a volatile function reads the target where it would miss some.
  private SpooledRows spoolUnobserved(BoundDml dml, BoundQuery query) {
    TableDescriptor target = catalog().table((int) dml.target().relation().id());
    Set<Integer> tables = new HashSet<>();
    catalog().partitions().withAncestors(target).forEach(each -> tables.add(each.id()));
    catalog().partitions().subtree(target).forEach(each -> tables.add(each.id()));
    StatementFrame frame = transaction.statementStack().innermost();
    SpooledRows all = new SpooledRows(query.columns(), executor);
    try {
      stream(
          query,
          row -> {
            all.add(row);
            frame.holdsRowsFor(tables);
          });
    } finally {
      frame.holdsRowsFor(Set.of());
    }
    return all;
  }

  private Batch evaluated(List<BoundExpression> values, Batch row) {
    return new Batch(
        1,
        Lists.map(
            values,
            each ->
                CompiledExpression.folded(each, row.columns().size(), context)
                    .evaluate(row, context)));
  }
}
