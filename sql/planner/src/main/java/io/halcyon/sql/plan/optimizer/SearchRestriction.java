package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.Ancestry;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.physical.Alternatives;
import io.halcyon.sql.plan.physical.Band;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.plan.physical.Restriction;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans the runtime filter of a join without keys: the range or the values that its left rows
/// span.

record SearchRestriction(Planner planner) {
  /// Returns null if the right input cannot be restricted.
  @Nullable Restriction of(JoinSearch search, JoinInput left, JoinInput right) {
    List<Binding> bindings = new ArrayList<>();
    List<BoundExpression> predicates =
        switch (search) {
          case Band band -> range(band, bindings);
          case Alternatives alternatives ->
              values(alternatives, (int) left.plan().rows(), bindings);
        };
    return predicates.isEmpty()
        ? null
        : new Restriction(
            Restriction.Mode.RUNTIME_FILTER,
            List.copyOf(bindings),
            right.filtered(planner, predicates),
            Batch.ROWS);
  }

  private List<BoundExpression> range(Band band, List<Binding> bindings) {
    List<BoundExpression> predicates = new ArrayList<>();
    for (Band.Bound bound :
        Stream.of(band.lower(), band.upper()).filter(Objects::nonNull).toList()) {
      // The join's other predicates may guard it.
      if (Fallibility.dependsOnRow(bound.right())) {
        continue;
      }
      RuntimeValue outermost = planner.context().runtimeValue(bound.left().type(), 0);
      bindings.add(
          new Binding(
              outermost,
              bound.fromBelow() ? Binding.Summary.MIN : Binding.Summary.MAX,
              bound.left()));
      predicates.add(bound.of(outermost, bound.right()));
    }
    return predicates;
  }

  private List<BoundExpression> values(
      Alternatives alternatives, int leftRows, List<Binding> bindings) {
    List<BoundExpression> operands = new ArrayList<>();
    for (Alternatives.Match match : alternatives.matches()) {
      SqlType array = match.left().type().isArray() ? null : Types.arrayOf(match.left().type());
      BoundExpression path = Ancestry.pathOf(match.right().expression());
      BoundExpression subject = path == null ? match.right().expression() : path;
      Function function =
          path != null && match.right().elements() ? Ancestry.IS_DESCENDANT : match.function();
      BoundExpression source = match.left().expression();
      if (path != null && match.left().elements()) {
        // The filter needs whole paths. It is omitted if they cannot be computed.
        source = Ancestry.allAncestors(Objects.requireNonNull(Ancestry.pathOf(source)));
      }
      if (function == null || array == null || Fallibility.dependsOnRow(subject)) {
        return List.of();
      }
      RuntimeValue values = planner.context().runtimeValue(array, leftRows);
      bindings.add(
          new Binding(
              values,
              match.left().elements() ? Binding.Summary.ELEMENTS : Binding.Summary.VALUES,
              source));
      operands.add(new QuantifiedArray(values.at(), function, false, subject, values));
    }
    return operands.size() == 1
        ? operands
        : List.of(new BoundExpression.Or(operands.getFirst().at(), operands));
  }
}
