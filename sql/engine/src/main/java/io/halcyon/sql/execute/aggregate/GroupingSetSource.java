package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates `GROUPING SETS` by aggregating the same spooled rows once for each set. The keys are
/// computed first, so the spool has them instead of the values that they come from. Stateless.
public final class GroupingSetSource {
  private GroupingSetSource() {}

  public static BatchSource of(
      BoundQuery.GroupingSets group,
      BatchSource input,
      EvaluationContext context,
      OperatorMemory memory) {
    List<OutputColumn> given = group.input().columns();
    AddedColumns keyed = new AddedColumns(input, given, given.size(), context);
    List<BoundExpression> keys = Lists.map(keyed.grouping(group.keys()), SortKey::expression);
    BitSet needed = Conjuncts.columns(keys);
    needed.or(Conjuncts.columns(group.aggregates()));
    List<Integer> kept = needed.stream().boxed().toList();
    BatchSource narrow =
        BatchSources.mapped(
            keyed.rows(), batch -> new Batch(batch.size(), Lists.map(kept, batch.columns()::get)));
    return ofKeys(
        new BoundQuery.GroupingSets(
            new BoundQuery.Rows(keyed.columns(), List.of()),
            group.columns(),
            keys,
            group.sets(),
            group.aggregates(),
            group.groupings()),
        narrow,
        kept,
        context,
        memory);
  }

  /// @param kept the positions of the input's columns among those of the group's input
  private static BatchSource ofKeys(
      BoundQuery.GroupingSets group,
      BatchSource input,
      List<Integer> kept,
      EvaluationContext context,
      OperatorMemory memory) {
    List<OutputColumn> columns = group.input().columns();
    Spool rows = new Spool(Lists.map(kept, column -> columns.get(column).type()), memory.another());
    BatchSource groups =
        BatchSources.chain(
            Lists.map(
                group.sets(),
                set ->
                    BatchSources.lazily(() ->
                        grouped(
                            group,
                            set,
                            BatchSources.widened(rows.read(), kept, columns),
                            context,
                            memory))));
    return new BatchSource() {
      private boolean begun;

      @Override
      public @Nullable Batch next() {
        if (!begun) {
          begun = true;
          var _ = rows.fill(input);
        }
        Batch found = groups.next();
        if (found == null) {
          rows.close();
        }
        return found;
      }

      @Override
      public void close() {
        begun = true;
        input.close();
        groups.close();
        rows.close();
      }
    };
  }

  private static BatchSource grouped(
      BoundQuery.GroupingSets all,
      List<Integer> set,
      BatchSource rows,
      EvaluationContext context,
      OperatorMemory memory) {
    List<BoundExpression> keys = set.stream().map(all.keys()::get).toList();
    List<OutputColumn> columns = new ArrayList<>();
    set.forEach(key -> columns.add(all.columns().get(key)));
    int first = all.keys().size();
    columns.addAll(all.columns().subList(first, first + all.aggregates().size()));
    BoundQuery.Group group = new BoundQuery.Group(all.input(), columns, keys, all.aggregates());
    return BatchSources.mapped(
        GroupSource.of(group, rows, context, memory), found -> widened(all, set, found));
  }

  /// Widens the groups of one set to the key columns of all sets.
  private static Batch widened(BoundQuery.GroupingSets all, List<Integer> set, Batch found) {
    int first = all.keys().size();
    List<Vector> wide = new ArrayList<>();
    for (int key = 0; key < first; key++) {
      int at = set.indexOf(key);
      wide.add(
          at >= 0
              ? found.columns().get(at)
              : Vector.repeat(all.keys().get(key).type().physicalType(), null, found.size()));
    }
    wide.addAll(found.columns().subList(set.size(), found.columns().size()));
    for (List<Integer> asked : all.groupings()) {
      int bits = 0;
      for (int key : asked) {
        bits = bits << 1 | (set.contains(key) ? 0 : 1);
      }
      wide.add(Vector.repeat(PhysicalType.INT, bits, found.size()));
    }
    return new Batch(found.size(), wide);
  }
}
