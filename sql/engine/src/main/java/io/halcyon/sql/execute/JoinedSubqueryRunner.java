package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Evaluates a correlated subquery by joining it with the distinct rows of each outer batch. Serves
/// one statement.

final class JoinedSubqueryRunner implements BatchedSubqueryRunner.Strategy {
  /// The number of outer values that are tracked to detect repetition between batches.
  private static final int SEEN_MAX = 4 * Batch.ROWS;

  private final Executor executor;
  private final BatchedSubquery.ByJoin plan;
  private final OperatorMemory memory;
  private final int[] columns;
  private final Set<Integer> seen = new HashSet<>();

  JoinedSubqueryRunner(Executor executor, BatchedSubquery.ByJoin plan, OperatorMemory memory) {
    this.executor = executor;
    this.plan = plan;
    this.memory = memory;
    this.columns = plan.outerColumns().stream().mapToInt(Integer::intValue).toArray();
  }

  /// Recurring values are left to row-by-row execution, which memoizes its results.
  @Override
  public boolean isSuitable(Batch outer) {
    if (seen.size() > SEEN_MAX) {
      seen.clear();
    }
    int fresh = 0;
    for (int row = 0; row < outer.size(); row++) {
      List<@Nullable Object> key = SubqueryMemoizer.key(outer.row(row), columns);
      fresh += key == null || seen.add(key.hashCode()) ? 1 : 0;
    }
    return fresh >= plan.outerRowsMin();
  }

  @Override
  public @Nullable IntFunction<List<@Nullable Object[]>> rows(
      Batch outer, EvaluationContext context) {
    Map<List<@Nullable Object>, Integer> firsts = new HashMap<>();
    int[] numbers = new int[outer.size()];
    for (int row = 0; row < numbers.length; row++) {
      List<@Nullable Object> key = SubqueryMemoizer.key(outer.row(row), columns);
      Integer first = key == null ? null : firsts.putIfAbsent(key, row);
      numbers[row] = first == null ? row : first;
    }
    List<Vector> values = new ArrayList<>(Lists.map(plan.outerColumns(), outer.columns()::get));
    values.add(new IntVector(numbers, numbers.length, null));
    int[] distinct = IntStream.of(numbers).distinct().toArray();
    Batch domain = new Batch(numbers.length, values).select(distinct, distinct.length);
    Map<Object, List<@Nullable Object[]>> results = new HashMap<>();
    memory.release();
    // The plan reads nothing of the nearest outer row, but may read those beyond it.
    boolean fits =
        executor
            .withQueries()
            .withDomain(
                plan.domain(),
                domain,
                () -> read(results, context.within(new @Nullable Object[0])));
    return fits ? row -> plan.bounds().skip(results.getOrDefault(numbers[row], List.of())) : null;
  }

  private boolean read(Map<Object, List<@Nullable Object[]>> results, EvaluationContext context) {
    int width = plan.plan().columns().size() - 1;
    try (BatchSource source = executor.open(plan.plan(), context)) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        for (int row = 0; row < batch.size(); row++) {
          List<@Nullable Object[]> rows =
              results.computeIfAbsent(
                  Objects.requireNonNull(batch.columns().get(width).get(row)),
                  _ -> new ArrayList<>());
          if (rows.size() < plan.bounds().end()) {
            rows.add(Arrays.copyOf(batch.row(row), width));
            if (!memory.offer(rows.getLast(), BatchedSubqueryRunner.ENTRY_BYTES)) {
              return false;
            }
          }
        }
      }
    }
    return true;
  }
}
