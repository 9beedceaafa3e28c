package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowAuthor;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.dml.Triggers;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Runs one `MERGE`, for the rows of the join of its source and target.
final class MergeRunner {
  private final EngineTransaction transaction;
  private final EvaluationContext context;
  private final BoundDml.Merge merge;
  private final TableLayout layout;
  private final int width;
  private final List<When> whens = new ArrayList<>();
  private final SpillingMap seen;
  private long count;

  /// A compiled `WHEN` clause.
  private record When(
      boolean matched,
      @Nullable CompiledExpression condition,
      BoundDml.Merge.Action action,
      List<@Nullable CompiledExpression> values) {}

  MergeRunner(EngineTransaction transaction, EvaluationContext context, BoundDml.Merge merge) {
    this.transaction = transaction;
    this.seen = transaction.tableModifier().newKeySet();
    this.context = context;
    this.merge = merge;
    this.layout = transaction.layout(merge.target().relation().id());
    this.width = merge.source().columns().size();
    for (BoundDml.Merge.When when : merge.whens()) {
      BoundExpression condition = when.condition();
      whens.add(
          new When(
              when.matched(),
              condition == null ? null : compiled(condition),
              when.action(),
              values(when.action())));
    }
  }

  private CompiledExpression compiled(BoundExpression expression) {
    return CompiledExpression.folded(expression, width, context);
  }

  /// Returns the new value of each column; null if the column is unchanged or system-generated.
  private List<@Nullable CompiledExpression> values(BoundDml.Merge.Action action) {
    int columns = table().columns().size();
    List<@Nullable CompiledExpression> values = new ArrayList<>();
    switch (action) {
      case BoundDml.Merge.Add(var given) ->
          given.forEach(value -> values.add(value == null ? null : compiled(value)));
      case BoundDml.Merge.Replace(SortedMap<Integer, BoundExpression> assignments) -> {
        for (int i = 0; i < columns; i++) {
          BoundExpression value = assignments.get(i);
          values.add(value == null ? null : compiled(value));
        }
      }
      case BoundDml.Merge.Remove _, BoundDml.Merge.Nothing _ -> {
        // No values.
      }
    }
    return values;
  }

  private TableDescriptor table() {
    return layout.table();
  }

  private Triggers triggers() {
    return transaction.tableModifier().triggers();
  }

  private RowWriter writer() {
    return transaction.tableModifier().rows();
  }

  /// Fires the statement-level triggers, in PostgreSQL's order.
  void begin() {
    if (whens.stream().anyMatch(when -> when.action() instanceof BoundDml.Merge.Add)) {
      triggers().fireBeforeStatement(table(), Event.INSERT, Set.of());
    }
    Set<Integer> assigned = new HashSet<>();
    for (When when : whens) {
      if (when.action() instanceof BoundDml.Merge.Replace(var set)) {
        assigned.addAll(set.keySet());
      }
    }
    if (!assigned.isEmpty()) {
      triggers().fireBeforeStatement(table(), Event.UPDATE, assigned);
    }
    if (whens.stream().anyMatch(when -> when.action() instanceof BoundDml.Merge.Remove)) {
      triggers().fireBeforeStatement(table(), Event.DELETE, Set.of());
    }
  }

  /// Returns how many rows were changed.
  long merge(Batch rows) {
    count = 0;
    // The last column is the target row's stored value, which is NULL if no row matched.
    Vector stored = rows.columns().get(width - 1);
    boolean[] left = new boolean[rows.size()];
    Arrays.fill(left, true);
    for (When when : whens) {
      int[] chosen = new int[rows.size()];
      int size = 0;
      for (int row = 0; row < rows.size(); row++) {
        if (left[row] && stored.isNull(row) != when.matched()) {
          chosen[size++] = row;
        }
      }
      if (size == 0) {
        continue;
      }
      int[] met = matchingRows(when, rows, Arrays.copyOf(chosen, size));
      for (int row : met) {
        left[row] = false;
      }
      if (met.length > 0) {
        act(when, rows.select(met, met.length));
      }
    }
    return count;
  }

  /// Returns those of the chosen rows that satisfy a clause's condition.
  private int[] matchingRows(When when, Batch rows, int[] chosen) {
    CompiledExpression condition = when.condition();
    if (condition == null) {
      return chosen;
    }
    BooleanVector truth = condition.test(rows.select(chosen, chosen.length), context);
    int[] met = new int[chosen.length];
    int size = 0;
    for (int i = 0; i < chosen.length; i++) {
      if (!truth.isNull(i) && truth.values()[i]) {
        met[size++] = chosen[i];
      }
    }
    return Arrays.copyOf(met, size);
  }

  private void act(When when, Batch rows) {
    RowChecks checks = merge.target().checks();
    switch (when.action()) {
      case BoundDml.Merge.Nothing _ -> {}
      case BoundDml.Merge.Add _ -> {
        List<Vector> columns = new ArrayList<>();
        for (int i = 0; i < when.values().size(); i++) {
          CompiledExpression value = when.values().get(i);
          columns.add(
              value == null
                  ? Vector.repeat(
                      table().columns().get(i).sqlType().physicalType(), null, rows.size())
                  : value.evaluate(rows, context));
        }
        PolicyChecks admission = new PolicyChecks(checks.inserted(), context);
        count += writer().insert(table(), new Batch(rows.size(), columns), admission).size();
      }
      case BoundDml.Merge.Remove _ -> {
        new PolicyChecks(checks.deleting(), context).accept(targetColumns(rows));
        count += writer().delete(table(), requireFirst(targetColumns(rows))).rows().size();
      }
      case BoundDml.Merge.Replace(var set) -> {
        Batch before = requireFirst(targetColumns(rows));
        new PolicyChecks(checks.updating(), context).accept(before);
        List<Vector> columns =
            new ArrayList<>(before.columns().subList(0, table().columns().size()));
        for (int i = 0; i < columns.size(); i++) {
          CompiledExpression value = when.values().get(i);
          if (value != null) {
            columns.set(i, value.evaluate(rows, context));
          }
        }
        count +=
            writer()
                .update(
                    table(),
                    before,
                    new Batch(rows.size(), columns),
                    set.keySet(),
                    new PolicyChecks(checks.updated(), context))
                .rows()
                .size();
      }
    }
  }

  /// Returns the target table's columns of joined rows, including the stored values.
  private Batch targetColumns(Batch rows) {
    return new Batch(rows.size(), rows.columns().subList(merge.sourceWidth(), width));
  }

  private Batch requireFirst(Batch own) {
    TableModifier tableModifier = transaction.tableModifier();
    List<byte[]> keys = tableModifier.primaryKeys(table(), own);
    List<RowAuthor> authors = tableModifier.authors(table(), keys);
    for (int row = 0; row < keys.size(); row++) {
      if (authors.get(row) == RowAuthor.STATEMENT || !seen.add(keys.get(row))) {
        throw new SqlError(
                SqlState.CARDINALITY_VIOLATION, "MERGE command cannot affect row a second time")
            .withHint("Ensure that not more than one source row matches any one target row.");
      }
    }
    return own;
  }
}
