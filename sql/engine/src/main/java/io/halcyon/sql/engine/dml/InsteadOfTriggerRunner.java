package io.halcyon.sql.engine.dml;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fires a view's `INSTEAD OF` triggers for the rows that a DML operation affects
/// (docs/internals/catalog-and-ddl.md#views). Owned by the session's thread.
final class InsteadOfTriggerRunner {
  private final BoundDml dml;
  private final EvaluationContext context;
  private final ViewDescriptor view;
  private final String schema;
  private final List<OutputColumn> columns;
  private final Event event;
  private final List<TriggerDescriptor> triggers;

  InsteadOfTriggerRunner(BoundDml dml, EngineTransaction transaction, EvaluationContext context) {
    RelationDescriptor relation = dml.target().relation();
    this.dml = dml;
    this.context = context;
    this.view =
        (ViewDescriptor) Objects.requireNonNull(transaction.snapshot().find((int) relation.id()));
    this.schema = relation.schema();
    this.columns = relation.outputs();
    this.event =
        switch (dml) {
          case BoundDml.Insert _ -> Event.INSERT;
          case BoundDml.Update _ -> Event.UPDATE;
          case BoundDml.Delete _ -> Event.DELETE;
          case BoundDml.Merge _ -> throw new IllegalArgumentException("no MERGE goes into a view");
        };
    this.triggers = transaction.tableModifier().isReplicaRole() ? List.of() : view.insteadOf(event);
  }

  /// Fires the triggers for a batch of source rows.
  ///
  /// @return the input of `RETURNING`: the rows that the triggers returned, followed by the
  ///   source's other columns
  Batch run(Batch source) {
    List<@Nullable Vector> values = values(source);
    List<@Nullable Object[]> done = new ArrayList<>();
    int[] kept = new int[source.size()];
    for (int row = 0; row < source.size(); row++) {
      @Nullable Object[] old = event == Event.INSERT ? null : row(source.columns(), row);
      @Nullable Object[] result = fire(old, event == Event.DELETE ? null : row(values, row));
      if (result != null) {
        kept[done.size()] = row;
        done.add(result);
      }
    }
    Batch rows = Batches.of(done, columns);
    if (event == Event.INSERT) {
      return rows;
    }
    Batch otherColumns =
        new Batch(source.size(), source.columns().subList(columns.size(), source.columns().size()));
    return Batches.beside(rows, otherColumns.select(kept, done.size()));
  }

  /// Returns the new values of each column; a null entry stands for all NULLs.
  private List<@Nullable Vector> values(Batch source) {
    List<@Nullable Vector> values = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      BoundExpression value =
          switch (dml) {
            case BoundDml.Insert insert -> insert.values().get(i);
            case BoundDml.Update update -> update.assignments().get(i);
            default -> null;
          };
      values.add(
          value != null
              ? CompiledExpression.folded(value, source.columns().size(), context)
                  .evaluate(source, context)
              : event == Event.UPDATE ? source.columns().get(i) : null);
    }
    return values;
  }

  private @Nullable Object[] row(List<? extends @Nullable Vector> vectors, int row) {
    @Nullable Object[] values = new @Nullable Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      Vector vector = vectors.get(i);
      values[i] = vector == null ? null : vector.get(row);
    }
    return values;
  }

  /// Passes each trigger's result to the next as the new row. Returns null if a trigger skips the
  /// row.
  private @Nullable Object @Nullable [] fire(
      @Nullable Object @Nullable [] old, @Nullable Object @Nullable [] first) {
    @Nullable Object[] newRow = first;
    for (TriggerDescriptor trigger : triggers) {
      var triggerContext =
          new TriggerContext(
              trigger,
              event,
              view,
              columns,
              schema,
              old,
              null,
              newRow,
              TriggerContext.Transitions.NONE,
              null);
      Object given =
          context
              .session()
              .services()
              .functions()
              .call(trigger.function(), List.of(), new @Nullable Object[0], triggerContext);
      if (given == null) {
        return null;
      }
      newRow = event == Event.DELETE ? null : (Object[]) given;
    }
    return event == Event.DELETE ? old : newRow;
  }
}
