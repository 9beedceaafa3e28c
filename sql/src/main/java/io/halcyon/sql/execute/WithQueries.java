package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.CommonTable.Definition;
import io.halcyon.sql.bind.OuterReferences;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `WITH` queries of one statement. One that is read in several places is run once, and its
/// rows are kept; so is one that is read again and again and would not give the same each time.
/// Serves one statement, on its thread.
final class WithQueries {
  private final Executor executor;
  private final IdentityHashMap<Definition, Kept> kept = Maps.fewByIdentity();
  private final IdentityHashMap<BoundQuery.Working, Round> rounds = Maps.fewByIdentity();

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

  Opened open(BoundQuery.CommonTable table, Request request, EvaluationContext context) {
    Definition definition = table.definition();
    BoundQuery query = definition.query();
    if (query instanceof BoundQuery.Changed) {
      return executor.open(query, request, context);
    }
    if (!isKept(definition, context)) {
      if (definition.fenced() && request.conditions().isEmpty() && request.order().isEmpty()) {
        // Nothing from outside reaches it but how many rows are taken.
        Request first = Request.all(query.columns().size()).withRowsMax(request.rowsMax());
        return Opened.unsorted(executor.open(query, first, context).rows());
      }
      // A condition from outside would keep effects from some rows.
      return definition.fenced()
              || (!request.conditions().isEmpty() && Repeatable.hasEffects(query))
          ? Executor.filtered(executor.open(query, context), table, request, context)
          : executor.open(query, request, context);
    }
    if (executor.recorder() != null && !kept.containsKey(definition)) {
      // Known before it runs.
      executor.open(query, context).close();
    }
    OperatorMemory memory = executor.memory();
    List<@Nullable Object[]> around = OuterReferences.in(query) ? context.outerRows() : List.of();
    BatchSource rows = Sources.lazily(() -> rows(definition, around, memory, context).read());
    return Executor.filtered(rows, table, request, context);
  }

  private boolean isKept(Definition definition, EvaluationContext context) {
    BoundQuery query = definition.query();
    if (definition.references() > 1) {
      return (!definition.inlined() && !OuterReferences.in(query)) || Repeatable.hasEffects(query);
    }
    boolean again = !rounds.isEmpty() || Subplans.isForEachRow(context);
    return again && Repeatable.hasEffects(query) && !OuterReferences.in(query);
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
        new SharedRows(executor.open(query, context), HashJoin.types(query.columns()), memory);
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

  BatchSource open(BoundQuery.Recursion recursion, EvaluationContext context) {
    if (executor.recorder() != null) {
      executor.open(recursion.start(), context).close();
      executor.open(recursion.step(), context).close();
    }
    return new RecursionSource(
        recursion,
        () -> executor.open(recursion.start(), context),
        (last, taker) -> {
          Round round = new Round(last, new ArrayList<>());
          rounds.put(recursion.working(), round);
          taker.accept(executor.open(recursion.step(), context));
          rounds.remove(recursion.working());
          round.made().forEach(this::forget);
        },
        executor.memory());
  }

  /// Returns the rows of a recursion's last round; none while it is only planned.
  BatchSource open(BoundQuery.Working working) {
    Round round = rounds.get(working);
    return round == null ? Sources.of(List.of()) : round.last().read();
  }

  /// Returns whether a query's rows change from round to round of a recursion that is under way.
  boolean changeByRound(BoundQuery query) {
    return rounds.keySet().stream().anyMatch(each -> OuterReferences.toRecursion(query, each));
  }
}
