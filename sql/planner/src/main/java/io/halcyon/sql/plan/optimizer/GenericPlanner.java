package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.plan.logical.Environment;
import io.halcyon.sql.plan.logical.ParameterEstimate;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Derives a generic plan from a custom one (docs/internals/optimizer.md#generic-plans). Single
/// use.
///
/// The generic plan is adopted only if it makes the same choices as the custom plan, so it costs
/// the same. It then serves the executions whose row estimates lie in a range in which those
/// choices stay the same. Planning with other assumed estimates finds that range.
///
/// @param contexts creates the context of a generic plan, given the assumed estimates
/// @param planning plans the query
record GenericPlanner(
    Function<Map<Object, Double>, PlanningContext> contexts,
    Function<PlanningContext, Optional<?>> planning) {
  /// Estimates that differ by this many rows and this factor count as equal.
  private static final double SLACK_ROWS = 100;

  private static final double SLACK_FACTOR = 2;
  private static final int BISECTIONS = 3;

  /// Ranges are searched only for plans that are quick to make.
  private static final int SEARCHED_ESTIMATES_MAX = 4;

  private static final int SEARCHED_NODES_MAX = 16;

  /// Returns null if a generic plan would differ from the custom plan, or could not be reused.
  @Nullable CachedPlan replacing(Optional<?> custom) {
    PlanningContext context = contexts.apply(Map.of());
    Optional<?> plan = planning.apply(context);
    PlanShape shape = PlanShape.of(custom);
    List<Predicate<Environment>> assumptions = context.assumptions();
    if (assumptions == null || !PlanShape.of(plan).equals(shape)) {
      return null;
    }
    List<Predicate<Environment>> all = new ArrayList<>(assumptions);
    List<ParameterEstimate> estimates = context.estimates();
    boolean searches =
        estimates.size() <= SEARCHED_ESTIMATES_MAX && shape.nodes().size() <= SEARCHED_NODES_MAX;
    for (ParameterEstimate estimate : estimates) {
      double least = (estimate.planned() - SLACK_ROWS) / SLACK_FACTOR;
      double most = estimate.planned() * SLACK_FACTOR + SLACK_ROWS;
      if (searches && estimate.tableRows() > 0) {
        least = least <= 0 ? 0 : furthest(estimate, least, 0, shape);
        most =
            most >= estimate.tableRows()
                ? most
                : furthest(estimate, most, estimate.tableRows(), shape);
      }
      boolean unbounded = least <= 0 && estimate.tableRows() > 0 && most >= estimate.tableRows();
      if (!unbounded) {
        all.add(within(estimate.rows(), least, most));
      }
    }
    return new CachedPlan(plan, CachedPlan.Kind.GENERIC, List.copyOf(all), context.statistics());
  }

  private static Predicate<Environment> within(
      ToDoubleFunction<Environment> rows, double least, double most) {
    return now -> {
      double estimate = Math.max(0, rows.applyAsDouble(now));
      return least <= estimate && estimate <= most;
    };
  }

  /// Returns the estimate between `accepted` and `extreme` that is nearest to the latter and found
  /// to give a plan of the same shape.
  private double furthest(
      ParameterEstimate estimate, double accepted, double extreme, PlanShape shape) {
    double same = accepted;
    double tried = extreme;
    double differs = extreme;
    for (int i = 0; i <= BISECTIONS && same != extreme; i++) {
      if (PlanShape.of(planning.apply(contexts.apply(Map.of(estimate.group(), tried))))
          .equals(shape)) {
        same = tried;
      } else {
        differs = tried;
      }
      tried = Math.sqrt(Math.max(1, same) * Math.max(1, differs));
    }
    return same;
  }
}
