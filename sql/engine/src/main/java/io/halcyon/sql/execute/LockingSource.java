package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillFile;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.rule.SearchConditions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Locks the candidate rows of a {@link LockPlan}, and returns those that still satisfy its query.
/// It locks no more rows at a time than may still be consumed. Owned by one thread.
final class LockingSource implements BatchSource {
  private final Executor executor;
  private final LockPlan plan;
  private final @Nullable SkipLockedSearch search;
  private final List<@Nullable RowLocker> lockers = new ArrayList<>();
  private final List<OutputColumn> columns;
  private final BitSet needed;
  private final EvaluationContext context;
  private final LockDemand lockDemand;
  private BatchSource candidates;
  private @Nullable OperatorMemory detached;
  private long wanted;
  private long demand = Long.MAX_VALUE;
  private @Nullable Batch ahead;
  private int from;

  /// @param search null unless its conditions must be read again for each chosen row
  /// @param columns the columns of the plan's query
  /// @param needed the columns that are used
  /// @param wanted how many rows will be consumed, as far as is known
  LockingSource(
      Executor executor,
      LockPlan plan,
      @Nullable SkipLockedSearch search,
      BatchSource candidates,
      LockDemand lockDemand,
      List<OutputColumn> columns,
      BitSet needed,
      long wanted,
      EvaluationContext context) {
    this.executor = executor;
    this.plan = plan;
    this.search = search;
    this.candidates = candidates;
    this.lockDemand = lockDemand;
    this.columns = columns;
    this.needed = needed;
    this.wanted = wanted;
    this.context = context;
    for (LockPlan.Input input : plan.inputs()) {
      lockers.add(
          input.locked() == null ? null : executor.tables().locker(input.locked(), context));
    }
  }

  void demand(long rows) {
    demand = rows;
  }

  /// Reads all remaining candidates into memory or a temporary file.
  void detach() {
    if (detached != null) {
      return;
    }
    OperatorMemory memory = executor.budget().operator(_ -> {});
    detached = memory;
    List<SqlType> types = Lists.map(plan.candidates().columns(), OutputColumn::type);
    List<Batch> kept = new ArrayList<>();
    SpillFile file = null;
    try (BatchSource rest = candidates) {
      candidates = BatchSources.of(List.of());
      for (Batch batch = rest.next(); batch != null; batch = rest.next()) {
        if (file == null && memory.offer(batch, 0)) {
          kept.add(batch);
        } else if (memory.canSpill(types)) {
          file = Objects.requireNonNullElseGet(file, () -> memory.file(types));
          file.write(batch);
        } else {
          memory.keep(batch);
          kept.add(batch);
        }
      }
    }
    candidates =
        file == null
            ? BatchSources.of(kept)
            : BatchSources.chain(List.of(BatchSources.of(kept), file.read()));
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch rows = ahead;
      if (rows == null || from == rows.size()) {
        rows = lockDemand.next(candidates);
        ahead = rows;
        from = 0;
      }
      if (rows == null) {
        return null;
      }
      int count =
          Math.clamp(Math.min(demand, wanted > 0 ? wanted : Long.MAX_VALUE), 1, rows.size() - from);
      Batch taken = locked(rows.between(from, from + count));
      from += count;
      wanted -= taken.size();
      if (taken.size() > 0) {
        return taken;
      }
    }
  }

  private Batch locked(Batch candidates) {
    Batch rows = candidates;
    List<Batch> inputs = new ArrayList<>(Lists.map(plan.inputs(), input -> input.of(candidates)));
    BitSet changed = new BitSet();
    for (int i = 0; i < inputs.size() && rows.size() > 0; i++) {
      RowLocker locker = lockers.get(i);
      if (locker == null) {
        continue;
      }
      RowLocker.Locked locked = locker.lock(inputs.get(i));
      int[] places = locked.places();
      if (places.length < rows.size()) {
        rows = rows.select(places, places.length);
        inputs.replaceAll(input -> input.select(places, places.length));
        changed = selected(changed, places);
      }
      inputs.set(i, locked.rows());
      changed.or(locked.changed());
    }
    Batch own = new Batch(rows.size(), rows.columns().subList(0, columns.size()));
    boolean unvalidated = search != null && search.hasSnapshot();
    if (own.size() == 0 || (changed.isEmpty() && !unvalidated)) {
      return own;
    }
    List<Batch> parts = new ArrayList<>();
    for (int row = 0; row < own.size(); row++) {
      if (!unvalidated || satisfiesConditions(inputs, row)) {
        parts.add(changed.get(row) ? rechecked(inputs, row) : own.between(row, row + 1));
      }
    }
    return Batches.concat(parts, columns);
  }

  private static BitSet selected(BitSet marks, int[] places) {
    BitSet selected = new BitSet();
    for (int row = 0; row < places.length; row++) {
      selected.set(row, marks.get(places[row]));
    }
    return selected;
  }

  /// Reads the search's conditions for a chosen row in the transaction, whose commit validates
  /// them.
  private boolean satisfiesConditions(List<Batch> inputs, int row) {
    BoundQuery query =
        SearchConditions.of(plan, Lists.map(inputs, input -> input.between(row, row + 1)));
    EvaluationContext validated = SkipLockedSearch.leave(context);
    try (BatchSource rows =
        executor.open(executor.optimizer().once(query, new BitSet(), validated), validated)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        if (batch.size() > 0) {
          return true;
        }
      }
      return false;
    }
  }

  /// Re-evaluates the query on one row of each input. Returns one row or none.
  private Batch rechecked(List<Batch> inputs, int row) {
    BoundQuery query =
        plan.recheck()
            .apply(
                IntStream.range(0, inputs.size())
                    .mapToObj(
                        i -> plan.inputs().get(i).replacedBy(inputs.get(i).between(row, row + 1)))
                    .iterator());
    return BatchSources.readAsOneBatch(
        executor.open(executor.optimizer().once(query, needed, context), context), columns);
  }

  @Override
  public void close() {
    candidates.close();
  }
}
