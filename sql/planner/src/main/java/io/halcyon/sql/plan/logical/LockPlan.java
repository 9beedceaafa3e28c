package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A locking query, rewritten so that it locks its rows last.
///
/// Its *inputs* are the locked tables and the largest subtrees that lock nothing. Each candidate
/// row carries the input rows that produced it. The table rows can therefore be locked after all
/// joins, filters and sorts. If a row has changed in the meantime, the query can be re-evaluated
/// over the new version and the same rows of the other inputs.
///
/// @param candidates the query's rows, unlocked, with extra columns appended
/// @param recheck builds the query over a replacement for each input, in input order
public record LockPlan(
    BoundQuery candidates, List<Input> inputs, Function<Iterator<BoundQuery>, BoundQuery> recheck) {
  /// @param places for each input column, its index in the candidate rows; -1 if it is not needed
  /// @param locked the table, its lock and the columns that are read; null if the input is not
  ///   locked
  public record Input(BoundQuery query, int[] places, @Nullable TableAccess locked) {
    /// Returns a query of given rows of this input.
    public BoundQuery replacedBy(Batch rows) {
      return new BoundQuery.TransitionTable("", query.columns(), List.of(rows));
    }

    public boolean skipsLockedRows() {
      return locked != null && skips(locked.lock());
    }

    /// Returns this input's rows that produced the candidates.
    public Batch of(Batch candidates) {
      List<Vector> own =
          new ArrayList<>(Batches.nulls(query.columns(), candidates.size()).columns());
      for (int i = 0; i < places.length; i++) {
        if (places[i] >= 0) {
          own.set(i, candidates.columns().get(places[i]));
        }
      }
      return new Batch(candidates.size(), own);
    }

    private Input moved(IntUnaryOperator to) {
      return new Input(
          query, IntStream.of(places).map(at -> at < 0 ? at : to.applyAsInt(at)).toArray(), locked);
    }
  }

  /// Returns whether each row of a query derives from one row of a table whose lock matches `kind`.
  /// Limits, aggregations and the nullable sides of outer joins lock their rows separately.
  public static boolean reaches(BoundQuery query, Predicate<RowLock> kind) {
    return switch (query) {
      case BoundQuery.Scan scan ->
          scan.lock() != null && !scan.relation().kind().computed() && kind.test(scan.lock());
      case BoundQuery.Filter filter -> reaches(filter.input(), kind);
      case BoundQuery.Barrier barrier -> reaches(barrier.input(), kind);
      case BoundQuery.Project project -> reaches(project.input(), kind);
      case BoundQuery.Sort sort -> reaches(sort.input(), kind);
      case Join join ->
          (reaches(join.left(), kind) && passesLeft(join))
              || (passesRight(join) && reaches(join.right(), kind));
      default -> false;
    };
  }

  /// Returns whether some of a query's columns derive only from rows that it locks. A transaction
  /// depends on any other value that it receives.
  public static boolean returnsOnlyLockedValues(BoundQuery query, BitSet columns) {
    if (columns.isEmpty()) {
      return true;
    }
    return switch (query) {
      case BoundQuery.Scan scan -> reaches(scan, lock -> lock.strength() != LockStrength.KEY_SHARE);
      case BoundQuery.Filter filter -> returnsOnlyLockedValues(filter.input(), columns);
      case BoundQuery.Barrier barrier -> returnsOnlyLockedValues(barrier.input(), columns);
      case BoundQuery.Sort sort -> returnsOnlyLockedValues(sort.input(), columns);
      case BoundQuery.Project project -> {
        List<BoundExpression> values =
            columns.stream().mapToObj(project.expressions()::get).toList();
        yield !Lists.any(values, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
            && returnsOnlyLockedValues(project.input(), Builder.with(new BitSet(), values));
      }
      case Join join -> {
        int leftWidth = join.left().columns().size();
        BitSet ofLeft = columns.get(0, leftWidth);
        BitSet ofRight = columns.get(leftWidth, join.columns().size());
        if (join.lateral() && !ofRight.isEmpty()) {
          ofLeft.or(OuterReferences.columns(join.right()));
        }
        yield returnsOnlyLockedValues(join.left(), ofLeft)
            && returnsOnlyLockedValues(join.right(), ofRight);
      }
      default -> false;
    };
  }

  /// Extra left columns shift the right columns, which would break the references of a correlated
  /// subquery.
  private static boolean passesLeft(Join join) {
    boolean kept = join.kind() == Join.Kind.INNER || join.kind() == Join.Kind.LEFT;
    return kept
        && (join.condition() == null
            || !hasCorrelatedSubquery(join.condition())
            || keepsColumns(join.left()));
  }

  private static boolean passesRight(Join join) {
    return join.kind() == Join.Kind.INNER || join.kind() == Join.Kind.RIGHT;
  }

  private static boolean hasCorrelatedSubquery(BoundExpression expression) {
    return expression instanceof BoundExpression.Subquery subquery
        ? OuterReferences.in(subquery.query())
        : BoundTrees.anyChild(expression, LockPlan::hasCorrelatedSubquery);
  }

  private static boolean keepsColumns(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Filter filter -> keepsColumns(filter.input());
      case BoundQuery.Barrier barrier -> keepsColumns(barrier.input());
      case Join join -> keepsColumns(join.left()) && keepsColumns(join.right());
      case BoundQuery.Project _, BoundQuery.Sort _ -> false;
      default -> true;
    };
  }

  /// Builds the lock plans of one statement.
  public record Builder(PlanningContext context) {
    /// Returns whether a query has locks that are yet to be deferred.
    public boolean applies(BoundQuery query) {
      return reaches(query, lock -> !lock.deferred() && context.takes(lock));
    }

    /// @param needed the query's columns that are read
    public LockPlan of(BoundQuery query, BitSet needed) {
      if (!applies(query)) {
        return input(query, needed, null);
      }
      return switch (query) {
        case BoundQuery.Scan scan -> scan(scan, needed);
        case BoundQuery.Filter(var input, var condition) ->
            of(input, with(needed, List.of(condition)))
                .under(rows -> new BoundQuery.Filter(rows, condition));
        case BoundQuery.Barrier(var input) -> of(input, needed).under(BoundQuery.Barrier::new);
        case BoundQuery.Project project -> project(project, needed);
        case BoundQuery.Sort sort -> sort(sort, needed);
        case Join join -> join(join, needed);
        default -> throw new IllegalArgumentException("locks do not pass " + query.getClass());
      };
    }

    private static BitSet with(BitSet needed, List<BoundExpression> expressions) {
      BitSet all = (BitSet) needed.clone();
      expressions.forEach(expression -> Conjuncts.columns(expression, all));
      return all;
    }

    private static LockPlan input(BoundQuery query, BitSet needed, @Nullable TableAccess locked) {
      List<OutputColumn> columns = query.columns();
      int[] places = IntStream.range(0, columns.size()).map(i -> needed.get(i) ? i : -1).toArray();
      return new LockPlan(query, List.of(new Input(query, places, locked)), Iterator::next);
    }

    private LockPlan scan(BoundQuery.Scan scan, BitSet needed) {
      RowLock lock = Objects.requireNonNull(scan.lock());
      List<Integer> columns = needed.stream().boxed().toList();
      TableAccess locked =
          new TableAccess(scan.relation(), columns, List.of(), Long.MAX_VALUE, lock);
      BitSet read = (BitSet) needed.clone();
      context.profile(scan.relation()).rowIdentity().forEach(read::set);
      return input(
          new BoundQuery.Scan(scan.relation(), scan.columns(), lock.defer()), read, locked);
    }

    private LockPlan project(BoundQuery.Project project, BitSet needed) {
      List<BoundExpression> own = new ArrayList<>(project.expressions());
      for (int i = needed.nextClearBit(0); i < own.size(); i = needed.nextClearBit(i + 1)) {
        BoundExpression unused = own.get(i);
        if (DeterminismAnalyzer.isDeterministic(unused)) {
          own.set(
              i, new BoundExpression.Constant(unused.at(), unused.type(), unused.modifier(), null));
        }
      }
      LockPlan below = of(project.input(), with(new BitSet(), own));
      List<OutputColumn> columns = new ArrayList<>(project.columns());
      List<BoundExpression> expressions = new ArrayList<>(own);
      int[] places = new int[below.candidates.columns().size()];
      for (int at : below.carried().stream().toArray()) {
        places[at] = columns.size();
        columns.add(below.candidates.columns().get(at));
        expressions.add(Conjuncts.column(below.candidates, at));
      }
      return new LockPlan(
          new BoundQuery.Project(below.candidates, columns, expressions),
          Lists.map(below.inputs, input -> input.moved(at -> places[at])),
          rows -> new BoundQuery.Project(below.recheck.apply(rows), project.columns(), own));
    }

    private LockPlan sort(BoundQuery.Sort sort, BitSet needed) {
      LockPlan below = of(sort.input(), with(needed, Lists.map(sort.keys(), SortKey::expression)));
      return new LockPlan(
          new BoundQuery.Sort(below.candidates, sort.keys(), below.candidates.columns()),
          below.inputs,
          rows ->
              LogicalPlans.select(
                  below.recheck.apply(rows), IntStream.range(0, sort.columns().size())));
    }

    private LockPlan join(Join join, BitSet needed) {
      int leftWidth = join.left().columns().size();
      int width = join.columns().size();
      BitSet all = with(needed, Conjuncts.of(join.condition()));
      BitSet ofLeft = all.get(0, leftWidth);
      if (join.lateral()) {
        ofLeft.or(OuterReferences.columns(join.right()));
      }
      BitSet ofRight = all.get(leftWidth, width);
      LockPlan left = passesLeft(join) ? of(join.left(), ofLeft) : input(join.left(), ofLeft, null);
      LockPlan right =
          passesRight(join) ? of(join.right(), ofRight) : input(join.right(), ofRight, null);
      int extra = left.candidates.columns().size() - leftWidth;
      List<OutputColumn> columns = new ArrayList<>(left.candidates.columns());
      columns.addAll(right.candidates.columns());
      BoundExpression condition = join.condition();
      if (condition != null && extra > 0) {
        condition = BoundTrees.remap(condition, at -> at < leftWidth ? at : at + extra);
      }
      BoundQuery joined =
          new Join(
              join.kind(), left.candidates, right.candidates, condition, join.lateral(), columns);
      // The extra columns of the left input move to the end.
      int end = columns.size() - extra;
      List<Input> inputs = new ArrayList<>();
      left.inputs.forEach(
          input -> inputs.add(input.moved(at -> at < leftWidth ? at : at - leftWidth + end)));
      right.inputs.forEach(input -> inputs.add(input.moved(at -> at + leftWidth)));
      IntStream order =
          IntStream.range(0, columns.size())
              .map(at -> at < leftWidth ? at : at < end ? at + extra : at - end + leftWidth);
      return new LockPlan(
          extra == 0 ? joined : LogicalPlans.select(joined, order),
          inputs,
          rows ->
              new Join(
                  join.kind(),
                  left.recheck.apply(rows),
                  right.recheck.apply(rows),
                  join.condition(),
                  join.lateral(),
                  join.columns()));
    }
  }

  /// Returns whether a lock has `SKIP LOCKED` and takes the place of a validated read of its row,
  /// which a key-share lock does not.
  public static boolean skips(@Nullable RowLock lock) {
    return lock != null
        && lock.policy() == LockWait.SKIP
        && lock.strength() != LockStrength.KEY_SHARE;
  }

  /// Returns the candidate columns that carry input rows.
  public BitSet carried() {
    BitSet carried = new BitSet();
    inputs.forEach(input -> IntStream.of(input.places).filter(at -> at >= 0).forEach(carried::set));
    return carried;
  }

  /// Returns the plan with an operator on top that does not change the columns.
  private LockPlan under(Function<BoundQuery, BoundQuery> step) {
    return new LockPlan(step.apply(candidates), inputs, recheck.andThen(step));
  }
}
