package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.Acting;
import io.halcyon.sql.context.Firing;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Applies a statement's row modifications and fires the table's triggers around them
/// (docs/adr/0072). The generated columns of input rows have not been computed yet. Owned by the
/// session's thread.
public final class Triggers {
  private final Changes changes;

  Triggers(Changes changes) {
    this.changes = changes;
  }

  /// The rows that were modified.
  ///
  /// @param places their positions among the input rows; null if all input rows were modified
  /// @param rows the new rows, or the old rows for a delete
  public record Done(int @Nullable [] places, Batch rows) {
    /// Selects the modified rows from a batch that has one row for each input row.
    public Batch of(Batch all) {
      return places == null ? all : all.select(places, places.length);
    }

    /// Returns a modified row's position among the input rows.
    int place(int row) {
      return places == null ? row : places[row];
    }
  }

  /// Fires the `BEFORE` statement triggers and schedules the `AFTER` statement triggers. This
  /// happens once for each table and event, regardless of the number of rows.
  ///
  /// @param assigned the ordinals of the columns that an update assigns
  public void statement(TableDescriptor table, Event event, Set<Integer> assigned) {
    if (table.partitioned()) {
      // Rows are routed by this version of the table, so the commit must validate it.
      var _ = changes.layout(table.id());
    }
    if (table.triggers().isEmpty() || !changes.now().begun.add(List.of(table.id(), event))) {
      return;
    }
    // `AFTER` triggers fire in the reverse order in which their events began.
    begin(table, event, assigned).reversed().forEach(changes.now().afterStatement::addFirst);
  }

  /// As {@link #statement}, for one of the tables that `TRUNCATE` is about to empty.
  public void truncating(TableDescriptor table) {
    changes.now().afterStatement.addAll(begin(table, Event.TRUNCATE, Set.of()));
  }

  /// Fires the `BEFORE` statement triggers, and returns the calls of the `AFTER` statement
  /// triggers.
  private List<Runnable> begin(TableDescriptor table, Event event, Set<Integer> assigned) {
    List<Runnable> later = new ArrayList<>();
    for (TriggerDescriptor trigger : of(table, event, assigned, false)) {
      Runnable call =
          () -> {
            if (holds(trigger, table, null, null)) {
              var _ = call(firing(trigger, event, table, null, null));
            }
          };
      if (trigger.before()) {
        call.run();
      } else {
        later.add(call);
      }
    }
    return later;
  }

  /// Inserts rows, and returns the rows that were actually inserted.
  ///
  /// @param admission receives the rows after the `BEFORE` triggers; may throw
  public Batch insert(TableDescriptor table, Batch rows, Consumer<Batch> admission) {
    if (table.partitioned()) {
      return new PartitionedWrites(changes, table).insert(rows, admission);
    }
    List<Batch> done = new ArrayList<>();
    for (Batch portion : portions(table, rows)) {
      Batch proposed = proposed(table, portion);
      admission.accept(proposed);
      add(table, proposed);
      done.add(proposed);
    }
    return together(table, done);
  }

  /// Splits rows into the batches in which they have to be written. A trigger that reads tables
  /// must see the earlier rows, so each row is then written before the trigger fires for the next.
  public List<Batch> portions(TableDescriptor table, Batch rows) {
    Routines routines = changes.catalog().routines();
    boolean looks =
        rows.size() > 1
            && Lists.any(routines.betweenRows(table), id -> routines.of(id).reach() != Reach.NONE);
    return looks
        ? IntStream.range(0, rows.size()).mapToObj(row -> rows.select(new int[] {row}, 1)).toList()
        : List.of(rows);
  }

  /// Fires the `BEFORE INSERT` row triggers for one batch, and returns the resulting rows with
  /// their generated columns.
  public Batch proposed(TableDescriptor table, Batch rows) {
    Batch proposed = whole(table, before(table, Event.INSERT, Set.of(), null, rows).rows());
    if (table.partition() != null
        && Lists.any(
            of(table, Event.INSERT, Set.of(), true),
            each -> each.before() && table.inheritedFrom(each.id()) != 0)) {
      PartitionRouter router = changes.tables().router();
      if (!router.rejected(table, proposed, changes.context()).isEmpty()
          && router.rejected(table, rows, changes.context()).isEmpty()) {
        throw SqlError.unsupported(
            "moving row to another partition during a BEFORE FOR EACH ROW trigger");
      }
    }
    return proposed;
  }

  /// Inserts rows that {@link #proposed} returned.
  public void add(TableDescriptor table, Batch rows) {
    changes.insert(table, rows);
    after(table, Event.INSERT, Set.of(), null, rows);
  }

  /// Updates rows.
  ///
  /// @param before the old rows, with their stored values
  /// @param assigned the ordinals of the columns that the statement assigns
  /// @param admission see {@link #insert}
  public Done update(
      TableDescriptor table,
      Batch before,
      Batch after,
      Set<Integer> assigned,
      Consumer<Batch> admission) {
    if (table.partitioned()) {
      return new PartitionedWrites(changes, table).update(before, after, assigned, admission);
    }
    List<Batch> olds = portions(table, before);
    List<Batch> news = portions(table, after);
    List<Done> done = new ArrayList<>();
    for (int i = 0; i < olds.size(); i++) {
      Done wanted = before(table, Event.UPDATE, assigned, olds.get(i), news.get(i));
      Batch old = wanted.of(olds.get(i));
      Batch now = whole(table, wanted.rows());
      admission.accept(now);
      changes.update(table, old, now);
      after(table, Event.UPDATE, assigned, old, now);
      done.add(new Done(wanted.places(), now));
    }
    return joined(table, done);
  }

  /// Deletes rows.
  ///
  /// @param rows the rows with their stored values
  public Done delete(TableDescriptor table, Batch rows) {
    if (table.partitioned()) {
      return new PartitionedWrites(changes, table).delete(rows);
    }
    List<Done> done = new ArrayList<>();
    for (Batch portion : portions(table, rows)) {
      Done wanted =
          before(table, Event.DELETE, Set.of(), portion, TableWriter.narrowed(table, portion));
      Batch old = wanted.of(portion);
      changes.delete(table, old);
      after(table, Event.DELETE, Set.of(), old, null);
      done.add(new Done(wanted.places(), TableWriter.narrowed(table, old)));
    }
    return joined(table, done);
  }

  /// @param done the result of the only batch, or one result for each row
  private Done joined(TableDescriptor table, List<Done> done) {
    if (done.size() == 1) {
      return done.getFirst();
    }
    int[] places =
        IntStream.range(0, done.size()).filter(i -> done.get(i).rows().size() > 0).toArray();
    return new Done(places, together(table, Lists.map(done, Done::rows)));
  }

  private static Batch together(TableDescriptor table, List<Batch> parts) {
    return parts.size() == 1 ? parts.getFirst() : Batches.concat(parts, columns(table));
  }

  private Batch whole(TableDescriptor table, Batch rows) {
    return Generated.fill(changes.layout(table.id()), rows, changes.context());
  }

  private List<TriggerDescriptor> of(
      TableDescriptor table, Event event, Set<Integer> assigned, boolean eachRow) {
    if (table.triggers().isEmpty() || changes.asReplica()) {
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

  /// Fires the `BEFORE` row triggers, and returns the rows that they did not skip, with their
  /// modifications.
  ///
  /// @param rows the new rows, or the old rows for a delete
  Done before(
      TableDescriptor table, Event event, Set<Integer> assigned, @Nullable Batch old, Batch rows) {
    List<TriggerDescriptor> triggers =
        Lists.filter(
            of(table, event, assigned, true),
            each ->
                each.before()
                    && (event != Event.UPDATE
                        || !BuiltInTriggers.has(each.function())
                        || new TsVectorTrigger(table, each).readsAny(assigned)));
    if (triggers.isEmpty()) {
      return new Done(null, rows);
    }
    List<@Nullable Object[]> left = new ArrayList<>();
    IntStream.Builder places = IntStream.builder();
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] was = old == null ? null : old.row(row);
      @Nullable Object[] now = rows.row(row);
      for (int i = 0; now != null && i < triggers.size(); i++) {
        @Nullable Object[] returned =
            forRow(triggers.get(i), event, table, was, event == Event.DELETE ? null : now);
        now = returned == null || event != Event.DELETE ? returned : now;
      }
      if (now != null) {
        left.add(now);
        places.add(row);
      }
    }
    return new Done(places.build().toArray(), Batches.of(left, columns(table)));
  }

  /// Adds changed rows to the transition tables of a table's triggers.
  public void capture(
      TableDescriptor table, Event event, @Nullable Batch old, @Nullable Batch now) {
    if (Lists.any(
        table.triggers(), each -> each.readsTransitions() && each.events().contains(event))) {
      Firing.Transitions all =
          changes
              .now()
              .transitions
              .computeIfAbsent(
                  List.of(table.id(), event),
                  _ -> new Firing.Transitions(new ArrayList<>(), new ArrayList<>()));
      note(table, old, all.old());
      note(table, now, all.now());
    }
  }

  void after(
      TableDescriptor table,
      Event event,
      Set<Integer> assigned,
      @Nullable Batch old,
      @Nullable Batch now) {
    capture(table, event, old, now);
    List<TriggerDescriptor> triggers =
        Lists.filter(of(table, event, assigned, true), each -> !each.before());
    if (triggers.isEmpty()) {
      return;
    }
    // A `WHEN` condition is evaluated now, as the row changes. Only the call waits for the end of
    // the statement.
    int size = Objects.requireNonNull(old == null ? now : old).size();
    int count = triggers.size();
    BitSet due = new BitSet();
    for (int i = 0; i < size * count; i++) {
      TriggerDescriptor trigger = triggers.get(i % count);
      due.set(
          i,
          trigger.condition() == null
              || holds(trigger, table, row(old, i / count), row(now, i / count)));
    }
    if (due.isEmpty()) {
      return;
    }
    Supplier<Batch> keptOld = old == null ? null : changes.retain(table, old);
    Supplier<Batch> keptNew = now == null ? null : changes.retain(table, now);
    changes
        .now()
        .afterRows
        .add(() -> {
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
        });
  }

  private static @Nullable Object @Nullable [] row(@Nullable Batch rows, int index) {
    return rows == null ? null : rows.row(index);
  }

  private void note(TableDescriptor table, @Nullable Batch rows, List<Batch> all) {
    if (rows != null && rows.size() > 0) {
      all.add(
          new Batch(
              rows.size(), Arrays.stream(shown(table)).mapToObj(rows.columns()::get).toList()));
      changes.retained().inMemory(Footprint.of(all.getLast()));
    }
  }

  private void afterRow(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] now) {
    Firing firing = firing(trigger, event, table, old, now);
    if (changes.deferrals().deferred(trigger)) {
      long bytes = bytes(firing.old()) + bytes(firing.now());
      String writer = changes.context().session().user();
      changes
          .deferrals()
          .runOrKeep(new Deferrals.Due(trigger, table.id(), bytes, () -> callLate(firing, writer)));
    } else {
      var _ = call(firing);
    }
  }

  private static long bytes(@Nullable Object @Nullable [] row) {
    return row == null ? 0 : Footprint.of(row);
  }

  /// Fires a deferred trigger. Objects may have been renamed since, and the trigger may have been
  /// dropped.
  private void callLate(Firing was, String writer) {
    Acting acting = Acting.of(changes.context().session());
    if (acting.reason() == Acting.Reason.DEFINER && !acting.user().equals(writer)) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "cannot fire another role's deferred trigger within a security-definer function")
          .withHint("Run SET CONSTRAINTS ALL IMMEDIATE before the call.");
    }
    TableDescriptor table = changes.catalog().table(was.table().id());
    for (TriggerDescriptor trigger :
        Lists.filter(table.triggers(), each -> each.id() == was.trigger().id())) {
      var _ =
          call(
              new Firing(
                  trigger,
                  was.event(),
                  table,
                  named(table),
                  changes.schemaOf(table),
                  was.old(),
                  was.now(),
                  was.transitions(),
                  was.role()));
    }
  }

  /// Fires a trigger for a row if its condition holds. Returns the row to continue with, or null to
  /// skip the row.
  private @Nullable Object @Nullable [] forRow(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] now) {
    @Nullable Object[] given = Objects.requireNonNull(now == null ? old : now);
    if (!holds(trigger, table, old, now)) {
      return given;
    }
    if (BuiltInTriggers.has(trigger.function())) {
      return new TsVectorTrigger(table, trigger).apply(given);
    }
    if (!(call(firing(trigger, event, table, old, now)) instanceof Object[] returned)) {
      return null;
    }
    int[] shown = shown(table);
    @Nullable Object[] row = Arrays.copyOf(given, table.columns().size());
    for (int i = 0; i < shown.length; i++) {
      row[shown[i]] = returned[i];
    }
    return row;
  }

  private static int[] shown(TableDescriptor table) {
    return IntStream.range(0, table.columns().size())
        .filter(i -> !table.columns().get(i).hidden())
        .toArray();
  }

  private Firing firing(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] now) {
    int[] shown = shown(table);
    Firing.Transitions transitions =
        trigger.readsTransitions()
            ? changes
                .now()
                .transitions
                .getOrDefault(List.of(table.id(), event), Firing.Transitions.NONE)
            : Firing.Transitions.NONE;
    return new Firing(
        trigger,
        event,
        table,
        named(table),
        changes.schemaOf(table),
        pick(old, shown),
        pick(now, shown),
        transitions,
        changes.now().cascading
            ? changes.catalog().callerFor(table.id(), trigger.function()).name()
            : null);
  }

  private @Nullable Object call(Firing firing) {
    return changes
        .context()
        .session()
        .services()
        .call(firing.trigger().function(), List.of(), new @Nullable Object[0], firing);
  }

  private boolean holds(
      TriggerDescriptor trigger,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] now) {
    BoundExpression condition = changes.layout(table.id()).conditionOf(trigger);
    if (condition == null) {
      return true;
    }
    Batch both = Batches.beside(one(table, old), one(table, now));
    return CompiledExpression.of(condition, both.columns().size())
            .filter(both, changes.context())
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
        Objects.requireNonNull(changes.layout(table.id()).defaults().get(column)), sources);
    return Lists.any(sources, assigned::contains)
        || Lists.any(
            table.triggers(),
            each -> each.before() && each.eachRow() && each.events().contains(Event.UPDATE));
  }
}
