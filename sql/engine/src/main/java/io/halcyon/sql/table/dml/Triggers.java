package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Fires a table's triggers and fills their transition tables (docs/adr/0072). {@link RowWriter}
/// calls the row triggers. Owned by the session's thread.
public final class Triggers {
  private final TableModifier tableModifier;

  Triggers(TableModifier tableModifier) {
    this.tableModifier = tableModifier;
  }

  /// Fires the `BEFORE` statement triggers and schedules the `AFTER` statement triggers. This
  /// happens once for each table and event, regardless of the number of rows.
  ///
  /// @param assigned the ordinals of the columns that an update assigns
  public void fireBeforeStatement(TableDescriptor table, Event event, Set<Integer> assigned) {
    if (event != Event.INSERT) {
      tableModifier.requireReplicaIdentity(table, event == Event.DELETE);
    }
    if (table.partitioned()) {
      // Rows are routed by this version of the table, so the commit must validate it.
      var _ = tableModifier.layout(table.id());
    }
    if (table.triggers().isEmpty()
        || !tableModifier
            .currentStatement()
            .firedStatementTriggers
            .add(List.of(table.id(), event))) {
      return;
    }
    statementCalls(table, event, assigned, true).run();
    // `AFTER` triggers fire in the reverse order in which their events began.
    tableModifier
        .currentStatement()
        .afterStatement
        .putFirst(List.of(table.id(), event), statementCalls(table, event, assigned, false));
  }

  /// Schedules the `AFTER` statement triggers of a foreign key action behind all pending calls. As
  /// in PostgreSQL, they replace those that are pending for the same table and event.
  void endReferentialAction(TableDescriptor table, Event event, Set<Integer> assigned) {
    if (!table.triggers().isEmpty()) {
      scheduleLast(table, event, assigned);
    }
  }

  /// As {@link #fireBeforeStatement}, for one of the tables that `TRUNCATE` is about to empty.
  public void fireBeforeTruncate(TableDescriptor table) {
    statementCalls(table, Event.TRUNCATE, Set.of(), true).run();
    scheduleLast(table, Event.TRUNCATE, Set.of());
  }

  private void scheduleLast(TableDescriptor table, Event event, Set<Integer> assigned) {
    tableModifier
        .currentStatement()
        .afterStatement
        .putLast(List.of(table.id(), event), statementCalls(table, event, assigned, false));
  }

  /// Returns the calls of the `BEFORE` or the `AFTER` statement triggers.
  private Runnable statementCalls(
      TableDescriptor table, Event event, Set<Integer> assigned, boolean before) {
    List<TriggerDescriptor> triggers = of(table, event, assigned, false);
    return () -> {
      for (TriggerDescriptor trigger : triggers) {
        if (trigger.before() == before && conditionHolds(trigger, table, null, null)) {
          var _ = call(firing(trigger, event, table, null, null));
        }
      }
    };
  }

  private List<TriggerDescriptor> of(
      TableDescriptor table, Event event, Set<Integer> assigned, boolean eachRow) {
    if (table.triggers().isEmpty() || tableModifier.isReplicaRole()) {
      return List.of();
    }
    return Lists.filter(
        table.triggers(),
        each ->
            each.enabled()
                && each.eachRow() == eachRow
                && each.events().contains(event)
                && (event != Event.UPDATE
                    || each.columns().isEmpty()
                    || Lists.any(
                        each.columns(),
                        column -> updates(table, table.ordinal(column), assigned))));
  }

  /// Returns whether a partition fires a `BEFORE INSERT` row trigger of its partitioned table.
  boolean hasInheritedBeforeInsert(TableDescriptor partition) {
    return Lists.any(
        of(partition, Event.INSERT, Set.of(), true),
        each -> each.before() && partition.inheritedFrom(each.id()) != 0);
  }

  /// Fires the `BEFORE` row triggers, and returns the rows that they did not skip, with their
  /// modifications.
  ///
  /// @param rows the new rows, or the old rows for a delete
  WrittenRows fireBeforeRows(
      TableDescriptor table, Event event, Set<Integer> assigned, @Nullable Batch old, Batch rows) {
    List<TriggerDescriptor> triggers =
        Lists.filter(
            of(table, event, assigned, true),
            each ->
                each.before()
                    && (event != Event.UPDATE
                        || !BuiltInTriggers.updatesTsVector(each.function())
                        || new TsVectorTrigger(table, each).readsAny(assigned)));
    if (triggers.isEmpty()) {
      return new WrittenRows(null, rows);
    }
    List<@Nullable Object[]> left = new ArrayList<>();
    IntStream.Builder places = IntStream.builder();
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] previous = old == null ? null : old.row(row);
      @Nullable Object[] newValue = rows.row(row);
      for (int i = 0; newValue != null && i < triggers.size(); i++) {
        @Nullable Object[] returned =
            fireForRow(
                triggers.get(i), event, table, previous, event == Event.DELETE ? null : newValue);
        newValue = returned == null || event != Event.DELETE ? returned : newValue;
      }
      if (newValue != null) {
        left.add(newValue);
        places.add(row);
      }
    }
    return new WrittenRows(places.build().toArray(), Batches.of(left, columns(table)));
  }

  /// Adds changed rows to the transition tables of a table's triggers.
  public void capture(
      TableDescriptor table, Event event, @Nullable Batch old, @Nullable Batch newValue) {
    if (Lists.any(
        table.triggers(), each -> each.readsTransitions() && each.events().contains(event))) {
      TriggerContext.Transitions all =
          tableModifier
              .currentStatement()
              .transitions
              .computeIfAbsent(
                  List.of(table.id(), event),
                  _ -> new TriggerContext.Transitions(new ArrayList<>(), new ArrayList<>()));
      addTransitionRows(table, old, all.oldRows());
      addTransitionRows(table, newValue, all.newRows());
    }
  }

  void scheduleAfterRows(
      TableDescriptor table,
      Event event,
      Set<Integer> assigned,
      @Nullable Batch old,
      @Nullable Batch newValue) {
    capture(table, event, old, newValue);
    List<TriggerDescriptor> triggers =
        Lists.filter(of(table, event, assigned, true), each -> !each.before());
    DmlStatementState statement = tableModifier.currentStatement();
    if (firesAroundKeyActions(table, List.of(event))) {
      statement.addAroundActions(
          afterRowCalls(
              Lists.filter(triggers, Triggers::precedesKeys), table, event, old, newValue),
          afterRowCalls(
              Lists.filter(triggers, each -> !precedesKeys(each)), table, event, old, newValue));
    } else if (!triggers.isEmpty()) {
      statement.addAfterRows(afterRowCalls(triggers, table, event, old, newValue));
    }
    statement.actionsOfLastRows = 0;
  }

  /// Returns whether an `AFTER` row trigger must fire before a foreign key's action or check for
  /// its row.
  boolean firesAroundKeyActions(TableDescriptor table, List<Event> events) {
    CatalogSnapshot catalog = tableModifier.catalog();
    return Lists.any(
            table.triggers(),
            each ->
                each.enabled()
                    && each.eachRow()
                    && !each.before()
                    && precedesKeys(each)
                    && Lists.any(events, each.events()::contains))
        && Lists.any(
            catalog.partitions().withAncestors(table),
            each -> !each.foreignKeys().isEmpty() || !catalog.referring(each.id()).isEmpty());
  }

  /// Triggers fire in the order of their names, and in PostgreSQL foreign keys are triggers too.
  private static boolean precedesKeys(TriggerDescriptor trigger) {
    return trigger.name().compareTo("RI_ConstraintTrigger_") < 0;
  }

  private Runnable afterRowCalls(
      List<TriggerDescriptor> triggers,
      TableDescriptor table,
      Event event,
      @Nullable Batch old,
      @Nullable Batch newValue) {
    // A `WHEN` condition is evaluated now, as the row changes. Only the call waits for the end of
    // the statement.
    int size = Objects.requireNonNull(old == null ? newValue : old).size();
    int count = triggers.size();
    BitSet due = new BitSet();
    for (int i = 0; i < size * count; i++) {
      TriggerDescriptor trigger = triggers.get(i % count);
      due.set(
          i,
          trigger.condition() == null
              || conditionHolds(trigger, table, row(old, i / count), row(newValue, i / count)));
    }
    if (due.isEmpty()) {
      return () -> {};
    }
    Supplier<Batch> keptOld = old == null ? null : tableModifier.retain(table, old);
    Supplier<Batch> keptNew = newValue == null ? null : tableModifier.retain(table, newValue);
    return () -> {
      Batch before = keptOld == null ? null : keptOld.get();
      Batch after = keptNew == null ? null : keptNew.get();
      due.stream()
          .forEach(i ->
              afterRow(
                  triggers.get(i % count),
                  event,
                  table,
                  row(before, i / count),
                  row(after, i / count)));
    };
  }

  private static @Nullable Object @Nullable [] row(@Nullable Batch rows, int index) {
    return rows == null ? null : rows.row(index);
  }

  private void addTransitionRows(TableDescriptor table, @Nullable Batch rows, List<Batch> all) {
    if (rows != null && rows.size() > 0) {
      all.add(
          new Batch(
              rows.size(),
              Arrays.stream(visibleColumns(table)).mapToObj(rows.columns()::get).toList()));
      tableModifier.retained().accountMemory(SizeEstimator.of(all.getLast()));
    }
  }

  private void afterRow(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] newValue) {
    TriggerContext triggerContext = firing(trigger, event, table, old, newValue);
    if (tableModifier.deferredConstraints().isDeferred(trigger)) {
      long bytes = bytes(triggerContext.oldRow()) + bytes(triggerContext.newRow());
      String writer = tableModifier.context().session().user();
      tableModifier
          .deferredConstraints()
          .runOrDefer(
              new DeferredConstraints.PendingAction(
                  trigger, table.id(), bytes, () -> fireDeferred(triggerContext, writer)));
    } else {
      var _ = call(triggerContext);
    }
  }

  private static long bytes(@Nullable Object @Nullable [] row) {
    return row == null ? 0 : SizeEstimator.of(row);
  }

  /// Fires a deferred trigger. Objects may have been renamed since, and the trigger may have been
  /// dropped.
  private void fireDeferred(TriggerContext previous, String writer) {
    SecurityContext securityContext = SecurityContext.of(tableModifier.context().session());
    if (securityContext.reason() == SecurityContext.Reason.DEFINER
        && !securityContext.user().equals(writer)) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "cannot fire another role's deferred trigger within a security-definer function")
          .withHint("Run SET CONSTRAINTS ALL IMMEDIATE before the call.");
    }
    TableDescriptor table = tableModifier.catalog().table(previous.table().id());
    for (TriggerDescriptor trigger :
        Lists.filter(table.triggers(), each -> each.id() == previous.trigger().id())) {
      var _ =
          call(
              new TriggerContext(
                  trigger,
                  previous.event(),
                  table,
                  named(table),
                  tableModifier.schemaOf(table),
                  previous.oldRow(),
                  previous.oldVersion(),
                  previous.newRow(),
                  previous.transitions(),
                  previous.role()));
    }
  }

  /// Fires a trigger for a row if its condition holds. Returns the row to continue with, or null to
  /// skip the row.
  private @Nullable Object @Nullable [] fireForRow(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] newValue) {
    @Nullable Object[] given = Objects.requireNonNull(newValue == null ? old : newValue);
    if (!conditionHolds(trigger, table, old, newValue)) {
      return given;
    }
    if (trigger.function() == BuiltInTriggers.SUPPRESS_REDUNDANT_UPDATES) {
      return SuppressRedundantUpdates.apply(trigger, event, table, old, given);
    }
    if (BuiltInTriggers.updatesTsVector(trigger.function())) {
      return new TsVectorTrigger(table, trigger).apply(given, tableModifier.context().session());
    }
    if (!(call(firing(trigger, event, table, old, newValue)) instanceof Object[] returned)) {
      return null;
    }
    int[] shown = visibleColumns(table);
    @Nullable Object[] row = Arrays.copyOf(given, table.columns().size());
    for (int i = 0; i < shown.length; i++) {
      row[shown[i]] = returned[i];
    }
    return row;
  }

  private static int[] visibleColumns(TableDescriptor table) {
    return IntStream.range(0, table.columns().size())
        .filter(i -> !table.columns().get(i).hidden())
        .toArray();
  }

  private TriggerContext firing(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] newValue) {
    int[] shown = visibleColumns(table);
    TriggerContext.Transitions transitions =
        trigger.readsTransitions()
            ? tableModifier
                .currentStatement()
                .transitions
                .getOrDefault(List.of(table.id(), event), TriggerContext.Transitions.NONE)
            : TriggerContext.Transitions.NONE;
    return new TriggerContext(
        trigger,
        event,
        table,
        named(table),
        tableModifier.schemaOf(table),
        pick(old, shown),
        old == null
            ? null
            : RowVersions.xmin((Bytes) Objects.requireNonNull(old[table.columns().size()]), table),
        pick(newValue, shown),
        transitions,
        tableModifier.currentStatement().cascading
            ? tableModifier.catalog().callerFor(table.id(), trigger.function()).name()
            : null);
  }

  private @Nullable Object call(TriggerContext triggerContext) {
    if (triggerContext.trigger().function() == BuiltInTriggers.SUPPRESS_REDUNDANT_UPDATES) {
      throw SuppressRedundantUpdates.misplaced(triggerContext.trigger(), triggerContext.event());
    }
    return tableModifier
        .context()
        .session()
        .services()
        .functions()
        .call(
            triggerContext.trigger().function(),
            List.of(),
            new @Nullable Object[0],
            triggerContext);
  }

  private boolean conditionHolds(
      TriggerDescriptor trigger,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] newValue) {
    BoundExpression condition = tableModifier.layout(table.id()).conditionOf(trigger);
    if (condition == null) {
      return true;
    }
    Batch both = Batches.beside(one(table, old), one(table, newValue));
    return CompiledExpression.of(condition, both.columns().size())
            .filter(both, tableModifier.context())
            .size()
        > 0;
  }

  private static Batch one(TableDescriptor table, @Nullable Object @Nullable [] row) {
    List<OutputColumn> columns = columns(table);
    return row == null
        ? Batches.nulls(columns, 1)
        : Batches.of(List.<@Nullable Object[]>of(Arrays.copyOf(row, columns.size())), columns);
  }

  private static @Nullable Object @Nullable [] pick(
      @Nullable Object @Nullable [] row, int[] columns) {
    return row == null ? null : Arrays.stream(columns).mapToObj(i -> row[i]).toArray();
  }

  private static List<OutputColumn> named(TableDescriptor table) {
    return table.columns().stream()
        .filter(column -> !column.hidden())
        .map(column -> new OutputColumn(column.name(), column.sqlType(), column.modifier()))
        .toList();
  }

  private static List<OutputColumn> columns(TableDescriptor table) {
    return table.relation("").outputs();
  }

  /// Returns whether an update fires an `UPDATE OF` trigger on a column. A generated column counts
  /// as updated if one of its inputs is assigned, or if a `BEFORE` row trigger could assign one.
  private boolean updates(TableDescriptor table, int column, Set<Integer> assigned) {
    if (table.columns().get(column).generated() != ColumnDescriptor.Generated.STORED) {
      return assigned.contains(column);
    }
    Set<Integer> sources = new HashSet<>(Set.of(column));
    BoundTrees.addColumns(
        Objects.requireNonNull(tableModifier.layout(table.id()).defaults().get(column)), sources);
    return Lists.any(sources, assigned::contains)
        || Lists.any(
            table.triggers(),
            each -> each.before() && each.eachRow() && each.events().contains(Event.UPDATE));
  }
}
