package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.DmlBinder.ResolvedTarget;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Binds one `SET` of an `UPDATE`, an upsert or a `MERGE`. Not thread-safe.
final class SetClause {
  private final DmlBinder dmlBinder;

  private final ResolvedTarget resolvedTarget;
  private final Target target;
  private final Scope scope;
  private final int first;
  private final SortedMap<Integer, BoundExpression> bound = new TreeMap<>();

  /// @param first where the target's columns begin in the scope
  SetClause(DmlBinder dmlBinder, ResolvedTarget resolvedTarget, Scope scope, int first) {
    this.dmlBinder = dmlBinder;

    this.resolvedTarget = resolvedTarget;
    this.target = resolvedTarget.target();
    this.scope = scope;
    this.first = first;
  }

  /// Returns the new values of the assigned columns, by ordinal.
  SortedMap<Integer, BoundExpression> bind(List<DataStatement.Assignment> assignments) {
    for (DataStatement.Assignment assignment : assignments) {
      List<DataStatement.Target> columns = assignment.targets();
      if (!assignment.row()) {
        assign(columns.getFirst(), assignment.value());
      } else if (assignment.value() instanceof Expression.Row row
          && Lists.any(row.fields(), field -> RowFields.starred(field) != null)) {
        assignAll(assignment, dmlBinder.expressions(scope, Clause.UPDATE).bindFields(row.fields()));
      } else if (assignment.value() instanceof Expression.Row row) {
        requireWidth(assignment, row.fields().size());
        for (int i = 0; i < columns.size(); i++) {
          assign(columns.get(i), row.fields().get(i));
        }
      } else if (assignment.value() instanceof Expression.ScalarQuery(Position at, var query)) {
        assignAll(
            assignment,
            RowFields.ofOnlyRow(dmlBinder.expressions(scope, Clause.UPDATE).rows(query), at));
      } else {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression",
            assignment.value().at());
      }
    }
    requireOnce(assignments);
    resolvedTarget
        .named()
        .reportWrites(
            Command.UPDATE,
            assignments.stream()
                .flatMap(each -> each.targets().stream())
                .map(resolvedTarget.named()::position)
                .toList());
    return bound;
  }

  private static void requireWidth(DataStatement.Assignment assignment, int values) {
    if (values != assignment.targets().size()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "number of columns does not match number of values",
          assignment.value().at());
    }
  }

  private int ordinal(DataStatement.Target column) {
    return resolvedTarget.named().ordinal(resolvedTarget.named().position(column), "update");
  }

  private void assignAll(DataStatement.Assignment assignment, List<BoundExpression> values) {
    requireWidth(assignment, values.size());
    for (int i = 0; i < values.size(); i++) {
      DataStatement.Target column = assignment.targets().get(i);
      requirePlain(ordinal(column));
      assign(column, values.get(i));
    }
  }

  private void assign(DataStatement.Target column, Expression value) {
    int ordinal = ordinal(column);
    if (column.path().isEmpty() && value instanceof Expression.Default) {
      // The writer computes a generated column because it is assigned.
      boolean generated = target.kinds().get(ordinal) == Target.Kind.GENERATED;
      bound.put(
          ordinal,
          generated
              ? stored(ordinal, column.at())
              : DmlBinder.orNull(target.defaults().get(ordinal), target, ordinal, column.at()));
      return;
    }
    requirePlain(ordinal);
    assign(column, parts().value(stored(ordinal, column.at()).type(), column, value));
  }

  private void assign(DataStatement.Target column, BoundExpression value) {
    int ordinal = ordinal(column);
    // Several parts of one column may be assigned to, one after the other.
    BoundExpression whole =
        column.path().isEmpty()
            ? value
            : parts()
                .bind(bound.getOrDefault(ordinal, stored(ordinal, column.at())), column, value);
    bound.put(ordinal, dmlBinder.assigned(whole, resolvedTarget, ordinal));
  }

  private PartAssignment parts() {
    return dmlBinder.parts(scope, Clause.UPDATE);
  }

  /// Only parts of a column may be assigned to more than once.
  private void requireOnce(List<DataStatement.Assignment> assignments) {
    Map<Integer, DataStatement.Target> named = new HashMap<>();
    for (DataStatement.Assignment assignment : assignments) {
      for (DataStatement.Target column : assignment.targets()) {
        DataStatement.Target before = named.put(ordinal(column), column);
        if (before != null && (before.path().isEmpty() || column.path().isEmpty())) {
          throw resolvedTarget.named().assignedTwice(ordinal(column));
        }
      }
    }
  }

  private BoundExpression stored(int ordinal, Position at) {
    RelationDescriptor relation = target.relation();
    RelationDescriptor.Column column = relation.columns().get(ordinal);
    return new BoundExpression.Column(
        at, column.type(), column.modifier(), 0, first + ordinal, relation.name(), column.name());
  }

  private void requirePlain(int ordinal) {
    Target.Kind kind = target.kinds().get(ordinal);
    if (kind.takesValues()) {
      return;
    }
    String name = target.relation().columns().get(ordinal).name();
    throw new SqlError(
            SqlState.GENERATED_ALWAYS,
            "column \"%s\" can only be updated to DEFAULT".formatted(name))
        .withDetail(kind.detail(name));
  }
}
