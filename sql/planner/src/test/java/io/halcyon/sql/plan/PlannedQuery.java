package io.halcyon.sql.plan;

import static org.assertj.core.api.Assertions.fail;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionlessServices;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.plan.explain.PlanDescriber;
import io.halcyon.sql.plan.explain.PlanNode;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.optimizer.Optimizer;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A query that is bound and planned against a {@link CatalogFixture}, and never executed.
///
/// @param root the nodes that `EXPLAIN` would print
public record PlannedQuery(PhysicalPlan plan, PlanNode root) {
  private static final long MEMORY_BYTES = 256L << 20;

  public static PlannedQuery of(CatalogFixture catalog, String sql, RuleName... disabled) {
    String setting = String.join(",", Lists.map(List.of(disabled), RuleName::name));
    SessionContext session =
        SessionContext.FOR_TEXTS.with(
            new SessionlessServices(
                FixedIdentity.UNAUTHENTICATED, new OneSetting(RuleName.SETTING, setting)));
    EvaluationContext context =
        new EvaluationContext(
            session,
            List.of(),
            (_, _, _) -> fail("planning ran a subquery"),
            List.of(),
            ExpressionMemory.UNLIMITED);
    BoundQuery query =
        QueryBinder.bind((Query) Parser.parse(sql).getFirst(), catalog.view(), session);
    Optimizer optimizer = new Optimizer(catalog, MEMORY_BYTES, new PlanCache(null));
    PhysicalPlan plan = optimizer.statement(query, context);
    return new PlannedQuery(
        plan, new PlanDescriber(optimizer, new ExecutionProfile(() -> 0), context).describe(plan));
  }

  /// Returns the plan as `EXPLAIN (COSTS OFF)` prints it, without the lines about shards.
  public String text() {
    return lines(root, "", "  ").collect(Collectors.joining("\n"));
  }

  private static Stream<String> lines(PlanNode node, String lead, String indent) {
    return Stream.of(
            Stream.of(lead + node.name()),
            node.details().entrySet().stream()
                .filter(detail -> !detail.getKey().matches("Shards|Placement"))
                .map(detail ->
                    indent + detail.getKey() + ": " + String.join(", ", detail.getValue())),
            node.inputs().stream()
                .flatMap(input ->
                    lines(
                        input,
                        indent + (input.plan() == null ? "" : "->  "),
                        indent + " ".repeat(6))))
        .flatMap(part -> part);
  }
}
