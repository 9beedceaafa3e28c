package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.CommonTable.Definition;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The `WITH` queries of one statement. One that is read in several places is run once, and its
/// rows are kept; so is one that is read again and again and would not give the same each time.
/// Serves one statement, on its thread.
final class WithQueries {
  private final Executor executor;
  private final IdentityHashMap<Definition, Kept> kept = Maps.fewByIdentity();
  private final IdentityHashMap<BoundQuery.Working, Round> rounds = Maps.fewByIdentity();
  private final IdentityHashMap<BoundQuery.Working, Batch> domains = Maps.fewByIdentity();

  /// @param around the rows that they were made for; empty if they look at none
  private record Kept(SharedRows rows, List<@Nullable Object[]> around) {}

  /// A round of a recursion that is under way.
  ///
  /// @param last the rows of the one before
  /// @param made of these, and gone with them
  private record Round(Spool last, List<Definition> made) {}

  WithQueries(Executor executor) {
    this.executor = executor;
  }

  BatchSource open(
      PhysicalPlan plan, PhysicalOperator.CommonTableScan scan, EvaluationContext context) {
    if (scan.direct() != null && rounds.isEmpty() && !Subplans.isForEachRow(context)) {
      return executor.open(scan.direct(), context);
    }
    OperatorMemory memory = executor.memory(plan);
    List<@Nullable Object[]> around =
        OuterReferences.in(scan.table().query()) ? context.outerRows() : List.of();
    return Sources.lazily(() -> rows(scan.table(), around, memory, context).read());
  }

  private SharedRows rows(
      Definition definition,
      List<@Nullable Object[]> around,
      OperatorMemory memory,
      EvaluationContext context) {
    Kept known = kept.get(definition);
    if (known != null && known.around().equals(around)) {
      return known.rows();
    }
    forget(definition);
    BoundQuery query = definition.query();
    SharedRows rows =
        new SharedRows(
            executor.open(executor.optimizer().subquery(query, false, context), context),
            HashJoin.types(query.columns()),
            memory);
    // Others would leave their scans open. A recursion has none between its rounds, and may have no
    // end.
    if (!(query instanceof BoundQuery.Recursion)) {
      rows.drain();
    }
    kept.put(definition, new Kept(rows, around));
    rounds.forEach((working, round) -> {
      if (OuterReferences.toRecursion(query, working)) {
        round.made().add(definition);
      }
    });
    return rows;
  }

  private void forget(Definition definition) {
    Kept known = kept.remove(definition);
    if (known != null) {
      known.rows().close();
    }
  }

  BatchSource open(
      PhysicalPlan plan, PhysicalOperator.RecursiveUnion union, EvaluationContext context) {
    BoundQuery.Recursion recursion = union.recursion();
    return new RecursionSource(
        recursion,
        () -> executor.open(union.left(), context),
        (last, taker) -> {
          Round round = new Round(last, new ArrayList<>());
          rounds.put(recursion.working(), round);
          taker.accept(executor.open(union.right(), context));
          rounds.remove(recursion.working());
          round.made().forEach(this::forget);
        },
        executor.memory(plan));
  }

  /// Supplies the outer rows of a decorrelated subquery while it runs.
  <T> T withDomain(BoundQuery.Working domain, Batch rows, Supplier<T> work) {
    domains.put(domain, rows);
    try {
      return work.get();
    } finally {
      domains.remove(domain);
    }
  }

  BatchSource open(BoundQuery.Working working) {
    Round round = rounds.get(working);
    return round == null
        ? BatchSource.of(Objects.requireNonNull(domains.get(working)))
        : round.last().read();
  }

  /// Returns whether a query's rows change from round to round of a recursion that is under way.
  boolean changeByRound(BoundQuery query) {
    return rounds.keySet().stream().anyMatch(each -> OuterReferences.toRecursion(query, each));
  }
}
