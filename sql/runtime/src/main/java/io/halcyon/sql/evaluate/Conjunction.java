package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/// A conjunction of predicates. Each is evaluated only for the rows that the earlier ones accepted.
/// Predicates that call user-defined functions run after the plain ones.
///
/// The planner orders predicates by cost, as PostgreSQL does, but views, joins and indexes can
/// still put a guard after the predicate that it protects. A predicate that raises a data error is
/// therefore retried after the others. Its error is raised only if it still fails for a remaining
/// row. Immutable.
public final class Conjunction {
  public static final Conjunction TRUE = new Conjunction(List.of());

  private final List<Conjunct> conjuncts;

  private record Conjunct(BoundExpression predicate, CompiledExpression compiled) {}

  /// Evaluates one predicate, and returns the rows that meet it.
  public interface Step {
    Batch apply(Batch rows, BoundExpression predicate, CompiledExpression compiled);
  }

  private Conjunction(List<Conjunct> conjuncts) {
    this.conjuncts = conjuncts;
  }

  /// Compiles predicates for batches of a width.
  public static Conjunction of(List<BoundExpression> predicates, int width) {
    List<Conjunct> conjuncts = new ArrayList<>(predicates.size());

    for (BoundExpression predicate : predicates) {
      if (predicate instanceof BoundExpression.And and) {
        conjuncts.addAll(of(and.operands(), width).conjuncts);
      } else {
        conjuncts.add(new Conjunct(predicate, CompiledExpression.of(predicate, width)));
      }
    }
    return ordered(conjuncts);
  }

  private static Conjunction ordered(List<Conjunct> conjuncts) {
    if (conjuncts.size() > 1 && Lists.any(conjuncts, each -> callsUserFunction(each.predicate))) {
      conjuncts.sort(
          Comparator.comparing(each ->
              callsUserFunction(each.predicate)
                  || BoundTrees.has(each.predicate, BoundExpression.Subquery.class)));
    }
    return new Conjunction(conjuncts);
  }

  /// Compiles predicates after folding their constants, up to the first that no row can meet. Uses
  /// those that the statement keeps compiled.
  public static Conjunction folded(
      List<BoundExpression> predicates, int width, EvaluationContext context) {
    List<Conjunct> conjuncts = new ArrayList<>(predicates.size());
    for (BoundExpression predicate : predicates) {
      CompiledExpression kept =
          predicate instanceof BoundExpression.And
              ? null
              : ExpressionTemplate.instantiate(predicate, width, context);
      if (kept == null) {
        conjuncts.addAll(of(List.of(Folding.fold(predicate, context)), width).conjuncts);
      } else {
        conjuncts.add(new Conjunct(predicate, kept));
      }
      if (conjuncts.getLast().compiled.isNeverTrue()) {
        return new Conjunction(List.of(conjuncts.getLast()));
      }
    }
    return ordered(conjuncts);
  }

  private static boolean callsUserFunction(BoundExpression expression) {
    return (expression instanceof BoundExpression.Call call && call.function().isOfUsers())
        || UserCalls.ofOperator(expression) != null
        || BoundTrees.anyChild(expression, Conjunction::callsUserFunction);
  }

  public boolean isEmpty() {
    return conjuncts.isEmpty();
  }

  /// Returns the rows that meet all predicates.
  public Batch filter(Batch batch, EvaluationContext context) {
    return filter(batch, (rows, _, compiled) -> compiled.filter(rows, context));
  }

  /// Returns the rows that meet all predicates, each of which the caller evaluates.
  public Batch filter(Batch batch, Step step) {
    Batch rows = batch;
    for (int i = 0; i < conjuncts.size() && rows.size() > 0; i++) {
      Conjunct conjunct = conjuncts.get(i);
      try {
        rows = step.apply(rows, conjunct.predicate, conjunct.compiled);
      } catch (SqlError e) {
        return reordered(rows, conjuncts.subList(i, conjuncts.size()), e, step);
      }
    }
    return rows;
  }

  /// Returns for each row whether it meets all predicates.
  public boolean[] test(Batch batch, EvaluationContext context) {
    int[] numbers = new int[batch.size()];
    Arrays.setAll(numbers, row -> row);
    int[] chosen = new int[batch.size()];
    Batch met =
        filter(
            batch,
            (rows, _, compiled) -> {
              int count =
                  CompiledExpression.select(
                      (BooleanVector) compiled.evaluate(rows, context), chosen);
              for (int i = 0; i < count; i++) {
                numbers[i] = numbers[chosen[i]];
              }
              return count == rows.size() ? rows : rows.select(chosen, count);
            });
    boolean[] passes = new boolean[batch.size()];
    for (int i = 0; i < met.size(); i++) {
      passes[numbers[i]] = true;
    }
    return passes;
  }

  /// Evaluates the pending predicates round-robin for as long as that removes rows.
  ///
  /// @param open the pending predicates, starting with the one that failed for `batch`
  private static Batch reordered(Batch batch, List<Conjunct> open, SqlError first, Step step) {
    Deque<Attempt> queue = new ArrayDeque<>();
    open.subList(1, open.size()).forEach(each -> queue.add(new Attempt(each, 0, first)));
    queue.add(Attempt.failed(open.getFirst(), batch, first));
    Batch rows = batch;
    while (!queue.isEmpty() && rows.size() > 0) {
      int size = rows.size();
      if (queue.stream().allMatch(each -> each.failedRows == size)) {
        throw queue.element().error;
      }
      Attempt next = queue.remove();
      if (next.failedRows == size) {
        queue.add(next);
        continue;
      }
      try {
        rows = step.apply(rows, next.conjunct.predicate, next.conjunct.compiled);
      } catch (SqlError e) {
        queue.add(Attempt.failed(next.conjunct, rows, e));
      }
    }
    return rows;
  }

  /// A pending predicate.
  ///
  /// @param failedRows the batch size at which it last raised `error`; 0 if it has not been tried
  private record Attempt(Conjunct conjunct, int failedRows, SqlError error) {
    /// @throws SqlError the error, if the predicate cannot be evaluated again
    static Attempt failed(Conjunct conjunct, Batch rows, SqlError error) {
      if (!RowByRowRetry.isPossible(error, List.of(conjunct.predicate))) {
        throw error;
      }
      return new Attempt(conjunct, rows.size(), error);
    }
  }
}
