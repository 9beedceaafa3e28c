package io.halcyon.sql.plan.explain;

import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.IdentityHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The runtime statistics of one statement's operators. Owned by the statement's thread.

public final class ExecutionProfile {
  private final LongSupplier nanoTime;
  private final IdentityHashMap<PhysicalPlan, OperatorProfile> operators = new IdentityHashMap<>();

  public ExecutionProfile(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public OperatorProfile of(PhysicalPlan plan) {
    return operators.computeIfAbsent(plan, _ -> new OperatorProfile());
  }

  boolean hasRun(PhysicalPlan plan) {
    return of(plan).loops() > 0;
  }

  /// Wraps an operator's output to count and time its rows.
  public BatchSource measure(PhysicalPlan plan, BatchSource rows) {
    return counted(of(plan), rows);
  }

  private BatchSource counted(OperatorProfile node, BatchSource rows) {
    return new BatchSource() {
      private boolean asked;

      @Override
      public @Nullable Batch next() {
        if (!asked) {
          asked = true;
          node.asked();
        }
        long before = nanoTime.getAsLong();
        Batch batch = rows.next();
        node.gave(batch == null ? 0 : batch.size(), nanoTime.getAsLong() - before);
        return batch;
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }
}
