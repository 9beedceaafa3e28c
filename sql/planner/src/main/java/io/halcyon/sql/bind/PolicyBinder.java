package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml.Merge;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.Policies.Rule;
import io.halcyon.sql.bound.Policies.Written;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.bound.RowChecks.Check;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Binds the filters and checks that a table's row-level security policies add to a statement
/// (PostgreSQL's manual, `CREATE POLICY`, "Policies Applied by Command Type"); see
/// docs/internals/catalog-and-ddl.md#row-level-security. Not thread-safe.
final class PolicyBinder {
  private static final Position NOWHERE = new Position(0);

  private final BindContext context;
  private final RelationDescriptor table;
  private final @Nullable Policies policies;

  /// A predicate that a row must satisfy.
  ///
  /// @param policy the name of a restrictive policy; null for the disjunction of all permissive
  ///   policies
  private record Demand(BoundExpression condition, @Nullable String policy) {}

  /// @param view the view whose query names the table; 0 if the statement names it directly
  PolicyBinder(BindContext context, RelationDescriptor table, long view) {
    this.context = context;
    this.policies = context.catalog.policies(table, view);
    this.table = policies == null ? table : policies.table();
  }

  /// Returns the rows that a query sees.
  BoundQuery read(BoundQuery.Scan scan) {
    return scan.lock() == null
        ? rows(scan, Command.SELECT, false)
        : rows(scan, Command.UPDATE, true);
  }

  /// Returns the rows that are visible to a command.
  ///
  /// @param reads whether the statement reads the table's columns
  BoundQuery rows(BoundQuery.Scan scan, Command command, boolean reads) {
    if (policies == null) {
      return scan;
    }
    List<BoundExpression> all = Lists.map(demands(command, Rule::using, reads), Demand::condition);
    BoundExpression condition =
        all.size() == 1 ? all.getFirst() : new BoundExpression.And(NOWHERE, all);
    return new BoundQuery.Barrier(
        new BoundQuery.Filter(scan, ConditionOrder.cheapFirst(condition)));
  }

  /// Adds the policy checks of an `UPDATE` to the target.
  Target updating(Target target, boolean reads) {
    return policies == null
        ? target
        : target.checking(
            new RowChecks(List.of(), ofNew(Command.UPDATE, reads), List.of(), List.of()));
  }

  /// Adds the policy checks of an `INSERT` to the target.
  ///
  /// @param updates whether the statement has `ON CONFLICT DO UPDATE`
  Target inserting(Target target, boolean updates, boolean reads) {
    return policies == null
        ? target
        : target.checking(
            new RowChecks(
                ofNew(Command.INSERT, reads),
                updates ? ofNew(Command.UPDATE, reads) : List.of(),
                updates ? ofStored(Command.UPDATE, reads, "new") : List.of(),
                List.of()));
  }

  /// Adds the policy checks of a `MERGE` to the target. Its scan is filtered only by the `SELECT`
  /// policies.
  Target merging(Target target, List<Merge.When> whens) {
    if (policies == null) {
      return target;
    }
    boolean inserts = Lists.any(whens, when -> when.action() instanceof Merge.Add);
    boolean updates = Lists.any(whens, when -> when.action() instanceof Merge.Replace);
    boolean deletes = Lists.any(whens, when -> when.action() instanceof Merge.Remove);
    return target.checking(
        new RowChecks(
            inserts ? ofNew(Command.INSERT, false) : List.of(),
            updates ? ofNew(Command.UPDATE, true) : List.of(),
            updates ? ofStored(Command.UPDATE, false, "target") : List.of(),
            deletes ? ofStored(Command.DELETE, false, "target") : List.of()));
  }

  private List<Check> ofNew(Command command, boolean reads) {
    return checks(demands(command, Rule::check, reads), "new", "");
  }

  private List<Check> ofStored(Command command, boolean reads, String row) {
    return checks(demands(command, Rule::using, reads), row, " (USING expression)");
  }

  private List<Check> checks(List<Demand> demands, String row, String part) {
    return Lists.map(
        demands,
        demand ->
            new Check(
                demand.condition(),
                SqlState.INSUFFICIENT_PRIVILEGE,
                "%s row violates row-level security policy%s%s for table \"%s\""
                    .formatted(
                        row,
                        demand.policy() == null ? "" : " \"" + demand.policy() + "\"",
                        part,
                        table.name())));
  }

  private List<Demand> demands(
      Command command, Function<Rule, @Nullable Written> part, boolean reads) {
    List<BoundExpression> permitting = new ArrayList<>();
    List<Demand> demands = new ArrayList<>();
    for (Rule rule : Objects.requireNonNull(policies).rules()) {
      Written written = part.apply(rule);
      if (written == null || (rule.command() != command && rule.command() != Command.ALL)) {
        continue;
      }
      if (rule.permissive()) {
        permitting.add(bind(written));
      } else {
        demands.add(new Demand(bind(written), rule.name()));
      }
    }
    BoundExpression any =
        switch (permitting.size()) {
          case 0 -> new BoundExpression.Constant(NOWHERE, Types.BOOL, -1, false);
          case 1 -> permitting.getFirst();
          default -> new BoundExpression.Or(NOWHERE, permitting);
        };
    demands.addFirst(new Demand(any, null));
    if (reads) {
      for (Demand more : demands(Command.SELECT, Rule::using, false)) {
        if (!demands.contains(more)) {
          demands.add(more);
        }
      }
    }
    return demands;
  }

  private BoundExpression bind(Written written) {
    if (written.reads() && context.policyTables.contains(table.id())) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "infinite recursion detected in policy for relation \"%s\"".formatted(table.name()));
    }
    try {
      return RowExpressions.ofPolicy(context.ofPolicy(written.names(), table.id()), table)
          .condition(written.condition(), "POLICY");
    } catch (SqlError e) {
      // The error's position does not refer to the statement's text.
      throw e.withoutPosition();
    }
  }

  /// Returns whether the expressions reference any of the first `width` columns of their row.
  static boolean lookAt(Collection<BoundExpression> expressions, int width) {
    return Lists.any(
        expressions,
        each ->
            switch (each) {
              case BoundExpression.Column column ->
                  column.levelsUp() == 0 && column.index() < width;
              case BoundExpression.Subquery inner ->
                  !OuterReferences.columns(inner.query()).get(0, width).isEmpty();
              default -> lookAt(BoundTrees.children(each), width);
            });
  }
}
