package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.fragment.JoinCounts;
import io.halcyon.sql.fragment.JoinStep;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.explain.OperatorProfile;
import io.halcyon.sql.plan.physical.JoinCondition;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs a {@link PhysicalOperator.ShardFragment} that has joins, or else its fallback. It holds the
/// broadcast rows. Owned by one thread.
final class FragmentSource implements BatchSource {
  // The limit for all joins together. A shard holds the same amount while it evaluates a page.
  private static final int BROADCAST_ROWS_MAX = 128 * Batch.ROWS;
  private static final int BROADCAST_BYTES_MAX = 8 << 20;

  /// The position of a column that the joined row does not contain.
  private static final int ABSENT = -1;

  private final Executor executor;
  private final PhysicalPlan plan;
  private final @Nullable GroupStates groups;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private final List<JoinAccess.Join> joins = new ArrayList<>();
  private final List<PhysicalPlan> joinPlans = new ArrayList<>();
  private final IdentityHashMap<PhysicalPlan, List<Batch>> broadcasts = Maps.fewByIdentity();
  private final BatchSource rows;
  private int joinedWidth;
  private long broadcastRows;
  private long broadcastBytes;

  FragmentSource(
      Executor executor,
      PhysicalPlan plan,
      @Nullable GroupStates groups,
      EvaluationContext context) {
    this.executor = executor;
    this.plan = plan;
    this.groups = groups;
    this.context = context;
    this.memory = executor.memory(plan);
    this.rows = BatchSources.lazily(this::open);
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = rows.next();
    if (batch == null) {
      close();
    }
    return batch;
  }

  private BatchSource open() {
    var fragment = (PhysicalOperator.ShardFragment) plan.operator();
    List<Integer> places = place(fragment.input());
    SortedMap<Integer, Integer> columns = new TreeMap<>();
    IntStream.range(0, places.size())
        .filter(i -> places.get(i) != ABSENT)
        .forEach(i -> columns.put(i, places.get(i)));
    List<Integer> returned = List.copyOf(columns.keySet());
    PhysicalPlan table = leftmost(plan);
    Function<Batch, BatchSource> router =
        unjoined -> {
          executor.report(plan, profile -> profile.unjoined(unjoined.size()));
          return selected(joinAtRouter(fragment.input(), unjoined), returned);
        };
    BatchSource joined =
        executor
            .tables()
            .openJoined(
                new JoinAccess(
                    stored(table),
                    joins,
                    columns,
                    groups,
                    router,
                    counts -> report(counts, (profile, count) -> profile.gave(count, 0))),
                context);
    if (joined == null) {
      release();
      executor.report(plan, OperatorProfile::fellBack);
      return executor.open(Objects.requireNonNull(fragment.fallback()), context);
    }
    report(
        new JoinCounts(0, Lists.map(joins, _ -> new JoinCounts.OfJoin(0, 0))),
        (profile, _) -> profile.asked());
    return BatchSources.widened(joined, returned, plan.columns());
  }

  private static PhysicalPlan leftmost(PhysicalPlan node) {
    return node.operator() instanceof PhysicalOperator.Scan
        ? node
        : leftmost(node.operator().inputs().getFirst());
  }

  private JoinAccess.Stored stored(PhysicalPlan table) {
    var scan = (PhysicalOperator.Scan) table.operator();
    return new JoinAccess.Stored(
        new ScanOperators(executor, table, context).withValues(scan.access()), scan.path());
  }

  /// Collects the joins of a plan node, and returns the positions of its columns in the joined row.
  private List<Integer> place(PhysicalPlan node) {
    return switch (node.operator()) {
      case PhysicalOperator.Rearrange(var input, var order) -> Lists.map(order, place(input)::get);
      case PhysicalOperator.ShardJoin(var join, boolean colocated) ->
          addJoin(node, join, colocated);
      default -> {
        joinedWidth = node.columns().size();
        yield IntStream.range(0, joinedWidth).boxed().toList();
      }
    };
  }

  private List<Integer> addJoin(
      PhysicalPlan node, PhysicalOperator.HashJoin join, boolean colocated) {
    List<Integer> places = new ArrayList<>(place(join.left()));
    JoinAccess.Input right =
        colocated ? stored(join.right()) : new JoinAccess.Broadcast(() -> broadcast(node, join));
    List<Integer> kept =
        right instanceof JoinAccess.Stored table ? table.access().columns() : join.rightColumns();
    for (int i = 0; i < join.right().columns().size(); i++) {
      places.add(kept.contains(i) ? joinedWidth + kept.indexOf(i) : ABSENT);
    }
    JoinCondition on = join.condition();
    JoinStep step =
        new JoinStep(
            JoinStep.Kind.valueOf(join.kind().name()),
            Lists.map(kept, column -> join.right().columns().get(column).type()),
            Lists.map(
                on.keys(), key -> BoundTrees.remap(Folding.fold(key.left(), context), places::get)),
            Lists.map(
                on.keys(),
                key -> BoundTrees.remap(Folding.fold(key.right(), context), kept::indexOf)),
            Lists.map(
                on.residual(), each -> BoundTrees.remap(Folding.fold(each, context), places::get)));
    joins.add(new JoinAccess.Join(step, right));
    joinPlans.add(node);
    joinedWidth += join.kind().pairs() ? kept.size() : 0;
    return IntStream.range(0, node.columns().size())
        .mapToObj(i -> join.needed().get(i) ? places.get(i) : ABSENT)
        .toList();
  }

  private Optional<List<Batch>> broadcast(PhysicalPlan node, PhysicalOperator.HashJoin join) {
    List<Batch> all = new ArrayList<>();
    try (BatchSource right = selected(executor.open(join.right(), context), join.rightColumns())) {
      for (Batch batch = right.next(); batch != null; batch = right.next()) {
        long bytes = SizeEstimator.of(batch);
        broadcastRows += batch.size();
        broadcastBytes += bytes;
        // The rows are held in both decoded and encoded form.
        if (broadcastRows > BROADCAST_ROWS_MAX
            || broadcastBytes > BROADCAST_BYTES_MAX
            || !memory.offer(2 * bytes)) {
          return Optional.empty();
        }
        all.add(batch);
      }
    }
    broadcasts.put(node, all);
    return Optional.of(all);
  }

  private BatchSource joinAtRouter(PhysicalPlan node, Batch unjoined) {
    return switch (node.operator()) {
      case PhysicalOperator.Rearrange(var input, var order) ->
          selected(joinAtRouter(input, unjoined), order);
      case PhysicalOperator.ShardJoin(var join, boolean colocated) ->
          new JoinOperators(executor, node, context)
              .open(
                  join,
                  joinAtRouter(join.left(), unjoined),
                  () ->
                      colocated
                          ? executor.open(join.right(), context)
                          : BatchSources.widened(
                              BatchSources.of(Objects.requireNonNull(broadcasts.get(node))),
                              join.rightColumns(),
                              join.right().columns()));
      default -> BatchSource.of(unjoined);
    };
  }

  private static BatchSource selected(BatchSource source, List<Integer> columns) {
    return BatchSources.mapped(
        source, batch -> new Batch(batch.size(), Lists.map(columns, batch.columns()::get)));
  }

  /// Passes the profile of each plan node that runs on the shards to a consumer, with its row
  /// count.
  private void report(JoinCounts counts, BiConsumer<OperatorProfile, Long> taker) {
    executor.report(leftmost(plan), profile -> taker.accept(profile, counts.scanned()));
    for (int i = 0; i < joinPlans.size(); i++) {
      JoinCounts.OfJoin count = counts.joins().get(i);
      executor.report(joinPlans.get(i), profile -> taker.accept(profile, count.returned()));
      if (joinPlans.get(i).operator() instanceof PhysicalOperator.ShardJoin join
          && join.colocated()) {
        executor.report(join.right(), profile -> taker.accept(profile, count.read()));
      }
    }
  }

  private void release() {
    broadcasts.clear();
    memory.close();
  }

  @Override
  public void close() {
    rows.close();
    release();
  }
}
