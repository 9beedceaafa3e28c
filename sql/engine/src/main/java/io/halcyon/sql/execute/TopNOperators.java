package io.halcyon.sql.execute;

import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.FirstPeerGroups;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Order;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Opens the operators that let a top-N skip most rows of a join or an aggregation.

record TopNOperators(Executor executor, EvaluationContext context) {
  private static final class JoinedRows {
    long count;
  }

  BatchSource open(PhysicalOperator.TopNJoin join) {
    JoinedRows joined = new JoinedRows();
    return BatchSources.mapped(
        executor.open(join.input(), context.with(join.slot(), joined)),
        rows -> {
          joined.count += rows.size();
          return rows;
        });
  }

  BatchSource open(PhysicalOperator.TopNDriver driver) {
    JoinedRows joined =
        (JoinedRows) Objects.requireNonNull(context.runtimeValues().get(driver.slot()));
    BatchSource rows = executor.open(driver.input(), context);
    if (!driver.presorted().isEmpty()) {
      return new FirstPeerGroups(
          rows,
          driver.presorted(),
          driver.input().columns().size(),
          _ -> joined.count >= driver.count(),
          context);
    }
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        return joined.count >= driver.count() ? null : rows.next();
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  BatchSource open(PhysicalOperator.TopNGroups groups) {
    return BatchSources.lazily(() -> {
      Object bound = lastKey(groups);
      return executor.open(
          bound == null ? groups.fallback() : groups.input(),
          context.with(groups.bound().slot(), bound));
    });
  }

  /// Returns the key of the last group that the top-N needs; null if the probes find too few
  /// groups, or a NULL key.
  private @Nullable Object lastKey(PhysicalOperator.TopNGroups groups) {
    Comparator<Object> order = Order.of(groups.bound().type());
    Object last = null;
    int found = 0;
    for (PhysicalPlan probe : groups.probes()) {
      int before = found;
      try (BatchSource rows = executor.open(probe, context.with(groups.bound().slot(), last))) {
        for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
          for (int row = 0; row < batch.size(); row++) {
            Object key = batch.columns().get(groups.column()).get(row);
            if (key == null
                || ((last == null || order.compare(last, key) != 0) && ++found == groups.count())) {
              return key;
            }
            last = key;
          }
        }
      }
      if (found == before) {
        break;
      }
    }
    return null;
  }
}
