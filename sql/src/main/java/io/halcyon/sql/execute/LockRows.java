package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.bind.UserCalls;
import io.halcyon.sql.evaluate.EvaluationContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Opens queries that lock rows, so that they lock only those which they return: after joins,
/// conditions and sorts, and below limits. Serves one statement.
public final class LockRows {
  private final Executor executor;
  // The step that is opened next on the way down from the statement's result, as long as nothing
  // above it reads tables.
  private @Nullable BoundQuery belowResult;
  private @Nullable LockingSource ofResult;

  LockRows(Executor executor) {
    this.executor = executor;
  }

  /// Says which query's rows the client gets; before that is opened.
  public void result(BoundQuery query) {
    belowResult = query;
  }

  /// The client wants so many rows of the result for now: a cursor locks no more.
  public void demand(long rows) {
    if (ofResult != null) {
      ofResult.demand(rows);
    }
  }

  /// Reads all that the result needs of tables, and leaves its rows to be locked when they are
  /// fetched.
  ///
  /// @return false if that cannot be done; nothing has happened then
  public boolean detach() {
    if (ofResult != null) {
      ofResult.detach();
    }
    return ofResult != null;
  }

  /// A query is opened as another one.
  @SuppressWarnings("ReferenceEquality") // queries may look alike
  void rewritten(BoundQuery query, BoundQuery to) {
    if (query == belowResult) {
      belowResult = to;
    }
  }

  /// Returns whether a query's rows are candidates, of which any number may turn out to be gone.
  static boolean areCandidates(BoundQuery query) {
    return LockPlan.reaches(query, TableAccess.RowLock::deferred);
  }

  /// Opens a query if this is the step above which its rows are locked; else returns null.
  @SuppressWarnings("ReferenceEquality") // queries may look alike
  @Nullable Opened open(BoundQuery query, Request request, EvaluationContext context) {
    boolean result = query == belowResult;
    if (query instanceof BoundQuery.Limit limit) {
      rewritten(query, limit.input());
      return null;
    }
    if (query instanceof BoundQuery.Project project && request.conditions().isEmpty()) {
      // A select list is computed only for rows that are returned.
      if (result && !readsTables(project.expressions())) {
        belowResult = project.input();
      }
      return null;
    }
    LockPlan.Planner planner = new LockPlan.Planner(executor.tables(), context);
    if (!planner.applies(query)
        || locksOnRead(query, request.conditions(), request.rowsMax(), context)) {
      return null;
    }
    BoundQuery filtered =
        request.conditions().isEmpty()
            ? query
            : new BoundQuery.Filter(query, Conjuncts.all(request.conditions()));
    BitSet needed = (BitSet) request.needed().clone();
    request.order().forEach(key -> Conjuncts.columns(key.expression(), needed));
    LockPlan plan = planner.of(filtered, needed);
    BitSet read = plan.carried();
    read.or(needed);
    Opened candidates =
        executor.open(
            plan.candidates(),
            new Request(List.of(), read, request.order(), request.rowsMax()),
            context);
    long wanted =
        candidates.sorted() || request.order().isEmpty() ? request.rowsMax() : Long.MAX_VALUE;
    LockingSource rows =
        new LockingSource(
            executor, plan, candidates.rows(), query.columns(), needed, wanted, context);
    ofResult = result ? rows : ofResult;
    return new Opened(rows, candidates.sorted());
  }

  private static boolean readsTables(List<BoundExpression> expressions) {
    return Lists.any(expressions, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
        || !UserCalls.in(expressions).isEmpty();
  }

  /// Returns whether a query is of one table that will be given all conditions, and locks its rows
  /// itself.
  private boolean locksOnRead(
      BoundQuery query, List<BoundExpression> conditions, long rowsMax, EvaluationContext context) {
    return switch (query) {
      case BoundQuery.Scan scan ->
          executor
              .tables()
              .locksOnRead(
                  new TableAccess(scan.relation(), List.of(), conditions, rowsMax, scan.lock()));
      case BoundQuery.Filter(var input, var condition) -> {
        List<BoundExpression> all = new ArrayList<>(Conjuncts.of(condition));
        boolean stay =
            Lists.any(
                all,
                each ->
                    !Conjuncts.movable(each)
                        || executor.subplans().join(each, input.columns().size()) != null);
        all.addAll(conditions);
        yield !stay && locksOnRead(input, all, rowsMax, context);
      }
      case BoundQuery.Project(var input, _, var expressions) ->
          conditions.stream().allMatch(each -> passes(each, expressions))
              && locksOnRead(
                  input,
                  Lists.map(conditions, each -> Conjuncts.substitute(each, expressions::get)),
                  rowsMax,
                  context);
      case BoundQuery.Barrier barrier -> {
        List<BoundExpression> safe =
            conditions.stream()
                .map(each -> Leakproof.in(context).within(barrier, each))
                .filter(Objects::nonNull)
                .toList();
        yield safe.size() == conditions.size()
            && locksOnRead(barrier.input(), safe, rowsMax, context);
      }
      case BoundQuery.Sort sort -> locksOnRead(sort.input(), conditions, rowsMax, context);
      default -> false;
    };
  }

  /// Returns whether a condition can be checked below a select list.
  private static boolean passes(BoundExpression condition, List<BoundExpression> list) {
    return Conjuncts.columns(condition).stream().allMatch(at -> Conjuncts.movable(list.get(at)))
        && Conjuncts.substitutable(condition, list);
  }
}
