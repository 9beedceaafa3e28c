package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.execute.Joins.Equality;
import io.halcyon.sql.execute.LimitSource.Bounds;
import io.halcyon.sql.execute.Lookups.Amount;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The rows of a subquery for all rows around it, by what it asks for: read for a batch of these at
/// a time, or all at once if that is better. Serves one statement, on its thread.
final class KeyedAnswers {
  /// What an answer takes besides its values.
  private static final int ENTRY_BYTES = 96;

  private final Executor executor;
  private final KeyedQuery query;
  private final List<SqlType> types;
  private final OperatorMemory memory;
  private final Map<GroupKey, List<@Nullable Object[]>> answers = new HashMap<>();
  private @Nullable List<@Nullable Object[]> none;
  private @Nullable Bounds bounds;
  // For how many keys so far.
  private double asked;
  // Whether those not among the answers have none.
  private boolean whole;
  private boolean tooLarge;
  private boolean rowByRow;

  KeyedAnswers(Executor executor, KeyedQuery query) {
    this.executor = executor;
    this.query = query;
    this.types = query.equalities().stream().map(Equality::type).toList();
    this.memory = executor.memory();
  }

  /// Returns the query that is run.
  KeyedQuery query() {
    return query;
  }

  /// Opens the query as for some rows, if it is to be asked for these by an index, else for all.
  BatchSource plan(EvaluationContext context) {
    return open(byIndex(1, context) ? restrictions() : List.of(), context);
  }

  /// @param conditions as of {@link #restrictions}; none for all rows
  private BatchSource open(List<BoundExpression> conditions, EvaluationContext context) {
    Request request = Request.all(query.rows().columns().size()).withConditions(conditions);
    if (conditions.size() == types.size()) {
      request = request.withRowsEach(bounds(context).end());
    }
    return executor.open(query.rows(), request, context).rows();
  }

  /// Returns which of the rows for a key are wanted.
  private Bounds bounds(EvaluationContext context) {
    Bounds known = bounds;
    if (known == null) {
      known = query.limit() == null ? Bounds.ALL : Executor.bounds(query.limit(), context);
      bounds = known;
    }
    return known;
  }

  /// Returns what gives the rows for a row of a batch; null if the subquery is to be run for each
  /// row: because it fails for one that perhaps nobody asks for, a batch has no room in memory, or
  /// there are many rows for each, of which an index has the first ones.
  @Nullable IntFunction<List<@Nullable Object[]>> rows(Batch around, EvaluationContext context) {
    if (rowByRow) {
      return null;
    }
    try {
      boolean together = asked > 0 || !firstAlone(context);
      IntFunction<List<@Nullable Object[]>> rows = together ? found(around, context) : null;
      if (rows != null) {
        return rows;
      }
    } catch (SqlError e) {
      if (!e.isOfValue()) {
        throw e;
      }
    }
    rowByRow = true;
    forget();
    return null;
  }

  private @Nullable IntFunction<List<@Nullable Object[]>> found(
      Batch around, EvaluationContext context) {
    List<Vector> values = new ArrayList<>();
    for (Equality equality : query.equalities()) {
      values.add(
          CompiledExpression.folded(equality.left(), around.columns().size(), context)
              .evaluate(around, context));
    }
    @Nullable GroupKey[] keys = new @Nullable GroupKey[around.size()];
    Map<GroupKey, Integer> wanted = new HashMap<>();
    for (int row = 0; row < keys.length; row++) {
      GroupKey key = JoinSpec.key(types, values, row);
      keys[row] = key;
      if (key != null) {
        wanted.putIfAbsent(key, row);
      }
    }
    if (!whole && !read(wanted, values, context)) {
      return null;
    }
    // Taken now: another reader of the same query may have the answers forgotten meanwhile.
    List<List<@Nullable Object[]>> taken = new ArrayList<>(keys.length);
    for (GroupKey key : keys) {
      taken.add(key == null ? List.of() : answers.getOrDefault(key, List.of()));
    }
    return row -> {
      List<@Nullable Object[]> rows = taken.get(row);
      return rows.isEmpty()
          ? none(context)
          : rows.subList((int) Math.min(bounds(context).offset(), rows.size()), rows.size());
    };
  }

  /// Returns whether the first rows for a key are better looked up for each alone: there are many,
  /// and all would be read if it were done for several keys at once.
  private boolean firstAlone(EvaluationContext context) {
    if (bounds(context).end() == Long.MAX_VALUE || rowsEach(context) < Double.MAX_VALUE) {
      return false;
    }
    Lookups lookups = new Lookups(executor, context);
    for (int i = 0; i < types.size(); i++) {
      if (Lookups.restricts(query.equality(i))
          && lookups.manyOfEach(query.rows(), query.width() + i, query.equality(i))) {
        return true;
      }
    }
    return false;
  }

  /// Returns how many rows an index reads at most for each of several keys.
  private double rowsEach(EvaluationContext context) {
    long end = bounds(context).end();
    boolean first =
        end < Long.MAX_VALUE
            && new Lookups(executor, context).firstOfEach(query.rows(), restrictions(), List.of());
    return first ? end : Double.MAX_VALUE;
  }

  /// Returns the rows for a row around that equals nothing.
  private List<@Nullable Object[]> none(EvaluationContext context) {
    List<@Nullable Object[]> rows = none;
    if (rows == null) {
      rows = new ArrayList<>();
      if (query.none() != null) {
        Batch only = Sources.whole(executor.open(query.none(), context), query.none().columns());
        for (int row = 0; row < only.size(); row++) {
          rows.add(only.row(row));
        }
      }
      none = rows;
    }
    return rows;
  }

  /// Sees to it that the answers for some keys are there.
  ///
  /// @param wanted for each key a row of `values` that has it
  /// @return whether they have room
  private boolean read(
      Map<GroupKey, Integer> wanted, List<Vector> values, EvaluationContext context) {
    Map<GroupKey, Integer> missing = new HashMap<>(wanted);
    missing.keySet().removeAll(answers.keySet());
    if (missing.isEmpty()) {
      return true;
    }
    boolean first = asked == 0;
    asked += missing.size();
    boolean few = first && missing.size() <= Lookups.FEW;
    if (!tooLarge && !few && !byIndex(asked, context)) {
      forget();
      whole = take(List.of(), null, context);
      if (whole) {
        return true;
      }
      tooLarge = true;
    }
    if (tooLarge) {
      forget();
      missing = wanted;
    }
    boolean room = take(restrictions(missing.values(), values), missing.keySet(), context);
    missing.keySet().forEach(key -> answers.putIfAbsent(key, List.of()));
    return room;
  }

  /// Returns whether the rows for so many keys are better looked up by an index.
  private boolean byIndex(double count, EvaluationContext context) {
    Lookups lookups = new Lookups(executor, context);
    Amount amount = new Amount(count, rowsEach(context));
    for (int i = 0; i < types.size(); i++) {
      Equality equality = query.equality(i);
      if (Lookups.restricts(equality)
          && lookups.byIndex(query.rows(), query.width() + i, equality, amount)) {
        return true;
      }
    }
    return false;
  }

  /// Returns conditions as for some keys, of which nothing is known.
  private List<BoundExpression> restrictions() {
    return restrictions(List.of(), List.of());
  }

  /// Returns conditions that all rows with some keys meet.
  ///
  /// @param rows of `values` with the keys
  private List<BoundExpression> restrictions(Iterable<Integer> rows, List<Vector> values) {
    List<BoundExpression> conditions = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      Equality equality = query.equality(i);
      if (Lookups.restricts(equality)) {
        Set<@Nullable Object> among = new LinkedHashSet<>();
        for (int row : rows) {
          among.add(values.get(i).get(row));
        }
        conditions.add(Lookups.any(equality, among.toArray()));
      }
    }
    return conditions;
  }

  /// Reads rows and keeps them.
  ///
  /// @param only those with these keys; null for all
  /// @return whether they have room
  private boolean take(
      List<BoundExpression> conditions, @Nullable Set<GroupKey> only, EvaluationContext context) {
    int width = query.width();
    try (BatchSource source = open(conditions, context)) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        List<Vector> keys = batch.columns().subList(width, batch.columns().size());
        for (int row = 0; row < batch.size(); row++) {
          GroupKey key = JoinSpec.key(types, keys, row);
          if (key == null || (only != null && !only.contains(key))) {
            continue;
          }
          List<@Nullable Object[]> rows = answers.computeIfAbsent(key, _ -> new ArrayList<>());
          if (rows.size() >= bounds(context).end()) {
            continue;
          }
          @Nullable Object[] values = Arrays.copyOf(batch.row(row), width);
          if (!memory.offer(values, ENTRY_BYTES)) {
            return false;
          }
          rows.add(values);
        }
      }
    }
    return true;
  }

  private void forget() {
    answers.clear();
    memory.release();
  }
}
