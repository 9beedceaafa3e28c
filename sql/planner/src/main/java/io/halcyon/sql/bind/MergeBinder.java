package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.DmlBinder.ResolvedTarget;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Merge;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds `MERGE`: the join of the source with the target table, and the actions for each joined
/// row.
final class MergeBinder {
  private final BindContext context;
  private final DmlBinder dmlBinder;
  private final QueryBinder queries;

  MergeBinder(BindContext context, DmlBinder dmlBinder, QueryBinder queries) {
    this.context = context;
    this.dmlBinder = dmlBinder;
    this.queries = queries;
  }

  /// @throws SqlError if there is `WITH RECURSIVE`
  static void requireNoRecursion(Query.@Nullable With with) {
    if (with != null && with.recursive()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "WITH RECURSIVE is not supported for MERGE statement");
    }
  }

  BoundDml bind(DataStatement.Merge merge) {
    requireReachable(merge);
    ResolvedTarget resolvedTarget = dmlBinder.resolveTarget(merge.table().name(), null);
    Target target = resolvedTarget.target();
    // `WHEN NOT MATCHED` clauses see only the source, whose columns come first in the join.
    Scope sourceScope = new Scope(null);
    BoundQuery source =
        new FromBinder(context, queries, sourceScope, null).bind(List.of(merge.source()));
    String name =
        merge.table().alias() == null || merge.table().alias().name() == null
            ? target.relation().name()
            : merge.table().alias().name();
    if (sourceScope.hasSource(name)) {
      throw new SqlError(
              SqlState.DUPLICATE_ALIAS,
              "name \"%s\" specified more than once".formatted(name),
              merge.table().at())
          .withDetail("The name is used both as MERGE target table and data source.");
    }
    Scope both = new Scope(null);
    both.addAll(sourceScope);
    List<OutputColumn> columns = target.stored().outputs();
    dmlBinder.addTarget(
        both, resolvedTarget, merge.table().name(), FromBinder.aliasName(merge.table().alias()));
    sourceScope.hide(name);
    BoundExpression on =
        new ExpressionBinder(context, both, Clause.ON, queries).condition(merge.on(), "JOIN/ON");
    boolean inserts =
        merge.whens().stream().anyMatch(when -> when.action() instanceof DataStatement.MergeInsert);
    boolean changesMatched =
        merge.whens().stream()
            .anyMatch(
                when -> when.matched() && !(when.action() instanceof DataStatement.MergeNothing));
    PolicyBinder policies = dmlBinder.policies(resolvedTarget);
    BoundQuery joined =
        BoundQuery.Join.of(
            inserts ? BoundQuery.Join.Kind.LEFT : BoundQuery.Join.Kind.INNER,
            source,
            FromBinder.only(
                merge.table(),
                target.relation(),
                policies.rows(
                    new BoundQuery.Scan(
                        target.stored(), columns, changesMatched ? RowLock.CHANGE : null),
                    Policies.Command.SELECT,
                    false)),
            on,
            false);
    List<Merge.When> whens = new ArrayList<>();
    for (DataStatement.MergeWhen when : merge.whens()) {
      whens.add(when(when, resolvedTarget, when.matched() ? both : sourceScope));
    }
    return new Merge(
        policies.merging(target, whens), joined, source.columns().size(), List.copyOf(whens));
  }

  private static void requireReachable(DataStatement.Merge merge) {
    Set<Boolean> unconditional = new HashSet<>();
    for (DataStatement.MergeWhen when : merge.whens()) {
      if (unconditional.contains(when.matched())) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "unreachable WHEN clause specified after unconditional WHEN clause");
      }
      if (when.condition() == null) {
        unconditional.add(when.matched());
      }
    }
  }

  private Merge.When when(
      DataStatement.MergeWhen when, ResolvedTarget resolvedTarget, Scope scope) {
    Expression condition = when.condition();
    BoundExpression bound =
        condition == null
            ? null
            : new ExpressionBinder(context, scope, Clause.MERGE_WHEN, queries)
                .condition(condition, "WHEN");
    Merge.Action action =
        switch (when.action()) {
          case DataStatement.MergeNothing _ -> new Merge.Nothing();
          case DataStatement.MergeDelete _ -> new Merge.Remove();
          case DataStatement.MergeUpdate(var assignments) ->
              new Merge.Replace(
                  dmlBinder.assignments(
                      assignments,
                      resolvedTarget,
                      scope,
                      scope.width() - resolvedTarget.target().stored().columns().size()));
          case DataStatement.MergeInsert insert ->
              new Merge.Add(
                  new InsertBinder(dmlBinder, queries).values(insert, resolvedTarget, scope));
        };
    return new Merge.When(when.matched(), bound, action);
  }
}
