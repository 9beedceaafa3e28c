package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Removes a left join that has at most one match for each row, if nothing reads that match.
///
/// ```
/// Project[a.x](LeftJoin[a.b_id = b.id](a, b))  =>  Project[a.x](a)
/// ```
public record EliminateOuterJoin(PlanningContext context) {
  /// Returns a plan with the same values in the needed columns; null if the rule does not match.
  public @Nullable BoundQuery apply(BoundQuery node, BitSet needed) {
    return switch (node) {
      case Join join when isRedundant(join, needed) -> {
        BoundQuery left = apply(join.left(), needed);
        yield LogicalPlans.withNulls(left == null ? join.left() : left, join.columns());
      }
      case Project project -> {
        List<BoundExpression> read = LogicalPlans.pruned(project.expressions(), needed);
        BoundQuery input = apply(project.input(), Conjuncts.columns(read));
        yield input == null ? null : new Project(input, project.columns(), read);
      }
      default -> null;
    };
  }

  private boolean isRedundant(Join join, BitSet needed) {
    int leftWidth = join.left().columns().size();
    if (join.kind() != Join.Kind.LEFT
        || join.lateral()
        || needed.length() > leftWidth
        || !context.isEnabled(RuleName.ELIMINATE_OUTER_JOIN)) {
      return false;
    }
    List<BoundExpression> on = Conjuncts.of(join.condition());
    Set<Integer> equated = new HashSet<>();
    JoinKey.among(on, leftWidth).forEach(key -> addColumn(key.right(), equated));
    return isUnique(join.right(), equated)
        && !DeterminismAnalyzer.hasEffects(join.right())
        && on.stream().allMatch(DeterminismAnalyzer::isDeterministic);
  }

  /// Notes the column of which an expression has the value, with the same equality.
  private static void addColumn(BoundExpression value, Set<Integer> columns) {
    int index = Comparisons.columnIndex(value);
    if (index >= 0 && Comparisons.keepsEquality(value) && !value.type().isNondeterministic()) {
      columns.add(index);
    }
  }

  /// Returns whether no two rows are equal in some columns.
  private boolean isUnique(BoundQuery rows, Set<Integer> columns) {
    return switch (rows) {
      case BoundQuery.Scan scan ->
          !scan.relation().kind().computed()
              && context.profile(scan.relation()).isAlwaysUnique(columns);
      case Filter filter -> isUnique(filter.input(), columns);
      case BoundQuery.Barrier barrier -> isUnique(barrier.input(), columns);
      case Project project when project.expressions().stream().allMatch(Conjuncts::movable) -> {
        Set<Integer> below = new HashSet<>();
        columns.forEach(at -> addColumn(project.expressions().get(at), below));
        yield isUnique(project.input(), below);
      }
      case Group group -> IntStream.range(0, group.keys().size()).allMatch(columns::contains);
      case BoundQuery.DistinctOn distinct -> columns.containsAll(distinct.keys());
      default -> false;
    };
  }
}
