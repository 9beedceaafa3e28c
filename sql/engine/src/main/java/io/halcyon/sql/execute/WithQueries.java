package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.CommonTable.Definition;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.join.KeptJoinTable;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.RecursionSource;
import io.halcyon.sql.execute.operator.SharedSpool;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the `WITH` queries (CTEs) of one statement. A CTE with several readers runs once, only as
/// far as they read, and its rows are spooled. The same applies to a CTE that is read repeatedly
/// and is not deterministic. Serves one statement, on its thread.
final class WithQueries {
  private final Executor executor;
  private final IdentityHashMap<Definition, SpooledCte> spooled = Maps.fewByIdentity();
  // The recursion rounds that are currently computing rows, the innermost first.
  private final Deque<Round> rounds = new ArrayDeque<>(1);
  private boolean closesWithStatement;
  private final IdentityHashMap<BoundQuery.WorkTable, Batch> domains = Maps.fewByIdentity();

  /// @param outerRows the outer rows for which the CTE was run; empty if it is uncorrelated
  private record SpooledCte(SharedSpool rows, List<@Nullable Object[]> outerRows) {}

  /// A round of a recursion. Several rounds of one recursion may be open, for different readers.
  private final class Round implements BatchSource {
    private final BoundQuery.WorkTable working;
    private final Spool last;
    private final BatchSource rows;
    // The hash tables that all rounds of this execution of the recursion share.
    private final IdentityHashMap<PhysicalPlan, KeptJoinTable> tables;
    // The spooled CTEs that read `last`.
    private final IdentityHashMap<Definition, SpooledCte> spooledInRound = Maps.fewByIdentity();

    /// @param last the rows of the previous round
    Round(
        BoundQuery.WorkTable working,
        Spool last,
        IdentityHashMap<PhysicalPlan, KeptJoinTable> tables,
        Supplier<BatchSource> step) {
      this.tables = tables;
      this.working = working;
      this.last = last;
      this.rows = BatchSources.lazily(step);
    }

    @Override
    public @Nullable Batch next() {
      rounds.push(this);
      try {
        return rows.next();
      } finally {
        rounds.pop();
      }
    }

    @Override
    public void close() {
      rows.close();
      closeAll(spooledInRound);
    }
  }

  WithQueries(Executor executor) {
    this.executor = executor;
  }

  BatchSource open(
      PhysicalPlan plan, PhysicalOperator.CommonTableScan scan, EvaluationContext context) {
    if (scan.direct() != null && rounds.isEmpty() && !Subplans.isForEachRow(context)) {
      return executor.open(scan.direct(), context);
    }
    OperatorMemory memory = executor.memory(plan);
    List<@Nullable Object[]> outerRows =
        OuterReferences.in(scan.table().query()) ? context.outerRows() : List.of();
    // Another reader, or the recheck of a search, needs the rows to be validated.
    EvaluationContext own = SkipLockedSearch.leave(context);
    return BatchSources.lazily(() -> rows(scan.table(), outerRows, memory, own).read());
  }

  private SharedSpool rows(
      Definition definition,
      List<@Nullable Object[]> outerRows,
      OperatorMemory memory,
      EvaluationContext context) {
    BoundQuery query = definition.query();
    Round round = roundReadBy(query);
    Map<Definition, SpooledCte> owner = round == null ? spooled : round.spooledInRound;
    SpooledCte known = owner.get(definition);
    if (known != null && known.outerRows().equals(outerRows)) {
      return known.rows();
    }
    if (known != null) {
      known.rows().close();
    }
    if (!closesWithStatement) {
      closesWithStatement = true;
      executor.budget().onClose(() -> closeAll(spooled));
    }
    SharedSpool rows =
        new SharedSpool(
            executor.open(executor.optimizer().subquery(query, false, context), context),
            BatchSources.types(query.columns()),
            memory);
    owner.put(definition, new SpooledCte(rows, outerRows));
    return rows;
  }

  /// Closes the scans of the CTEs that were not read to their end.
  private static void closeAll(Map<Definition, SpooledCte> queries) {
    queries.values().forEach(each -> each.rows().close());
    queries.clear();
  }

  /// Returns the innermost round whose work table a query reads; null if there is none.
  private @Nullable Round roundReadBy(BoundQuery query) {
    for (Round round : rounds) {
      if (OuterReferences.toRecursion(query, round.working)) {
        return round;
      }
    }
    return null;
  }

  BatchSource open(
      PhysicalPlan plan, PhysicalOperator.RecursiveUnion union, EvaluationContext context) {
    BoundQuery.Recursion recursion = union.recursion();
    IdentityHashMap<PhysicalPlan, KeptJoinTable> tables = Maps.fewByIdentity();
    return new RecursionSource(
        recursion,
        () -> executor.open(union.left(), context),
        last ->
            new Round(
                recursion.working(), last, tables, () -> executor.open(union.right(), context)),
        () -> tables.values().forEach(KeptJoinTable::close),
        executor.memory(plan));
  }

  /// Returns where a join keeps its hash table between the rounds of a recursion; null if it does
  /// not.
  @Nullable KeptJoinTable keptTable(PhysicalPlan plan, PhysicalOperator.HashJoin join) {
    Round round = join.keptFor() == null ? null : roundReadBy(join.keptFor());
    return round == null
        ? null
        : round.tables.computeIfAbsent(plan, _ -> new KeptJoinTable(executor.memory(plan)));
  }

  /// Supplies the outer rows of a decorrelated subquery while it runs.
  <T> T withDomain(BoundQuery.WorkTable domain, Batch rows, Supplier<T> work) {
    domains.put(domain, rows);
    try {
      return work.get();
    } finally {
      domains.remove(domain);
    }
  }

  BatchSource open(BoundQuery.WorkTable working) {
    Round round = roundReadBy(working);
    return round == null
        ? BatchSource.of(Objects.requireNonNull(domains.get(working)))
        : round.last.read();
  }

  /// Returns whether a query's rows change between the rounds of a running recursion.
  boolean changesByRound(BoundQuery query) {
    return roundReadBy(query) != null;
  }
}
