package io.halcyon.sql.execute;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Joins.Equality;
import io.halcyon.sql.execute.Joins.Side;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Looks up the rows of the right of a join that those of the left need, rather than read all.
/// Serves one statement.
record Lookups(Executor executor, EvaluationContext context) {
  /// Up to this share of a table's rows it is cheaper to look up than to read all.
  static final double SHARE = 0.2;

  /// What a request costs, in rows read in sequence: 0.4 ms in a cluster of one machine.
  private static final double REQUEST_ROWS = 200;

  /// How much more it costs to read the rows of one of many values than is estimated for a long
  /// range. In a cluster of one machine, where a row that is read in sequence takes 1 µs, it is 20
  /// µs for 6 entries of an index, and 10 µs more for each row behind them.
  private static final double LOOKUP_COST = 2;

  /// For so many rows the others are asked for those that they need even if these must be searched
  /// for: fewer come, and as a rule it is done once.
  static final int FEW = 100;

  /// How much is looked up.
  ///
  /// @param rowsEach most rows of each value
  record Amount(double values, double rowsEach) {}

  /// Returns how the rows are looked up that a batch needs; null if reading all is better.
  HashJoin.@Nullable Lookup of(
      JoinKind kind, Side right, List<Equality> equalities, double leftRows) {
    if (kind == JoinKind.RIGHT || kind == JoinKind.FULL) {
      return null;
    }
    Equality indexed = byIndex(right, equalities, leftRows);
    if (indexed != null) {
      return new HashJoin.Lookup(rows -> lookedUp(right, indexed, rows), true);
    }
    for (Equality equality :
        right.query() instanceof BoundQuery.Scan ? List.<Equality>of() : equalities) {
      if (restricts(equality)
          && byIndex(
              right.query(),
              ((BoundExpression.Column) equality.right()).index(),
              equality,
              new Amount(leftRows, Double.MAX_VALUE))
          && Repeatable.is(right.query())) {
        // What else it reads would be read again for each batch.
        return new HashJoin.Lookup(
            rows -> lookedUp(right, equality, rows), isOfOneTable(right.query()));
      }
    }
    if (!kind.pairs() && leftRows <= FEW) {
      for (Equality equality : equalities) {
        if (restricts(equality)) {
          return new HashJoin.Lookup(rows -> lookedUp(right, equality, rows), false);
        }
      }
    }
    return null;
  }

  private static boolean isOfOneTable(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Scan _ -> true;
      case BoundQuery.Filter step ->
          Conjuncts.movable(step.condition()) && isOfOneTable(step.input());
      case BoundQuery.Project step -> isOfOneTable(step.input());
      case BoundQuery.Barrier step -> isOfOneTable(step.input());
      case BoundQuery.Group step -> isOfOneTable(step.input());
      case BoundQuery.Sort step -> isOfOneTable(step.input());
      case BoundQuery.DistinctOn step -> isOfOneTable(step.input());
      case BoundQuery.Windows step -> isOfOneTable(step.input());
      default -> false;
    };
  }

  /// Returns whether the right can be told which values the left has.
  static boolean restricts(Equality equality) {
    return equality.function() != null
        && Types.arrayOf(equality.left().type()) != null
        && equality.right() instanceof BoundExpression.Column;
  }

  /// Returns the equality by which rows of the right are better looked up by an index than all
  /// read; null if there is none.
  @Nullable Equality byIndex(Side right, List<Equality> equalities, double leftRows) {
    Amount amount = new Amount(leftRows, Double.MAX_VALUE);
    if (right.query() instanceof BoundQuery.Scan scan) {
      for (Equality each : equalities) {
        if (restricts(each)
            && byIndex(scan, path(scan, right.conditions(), right.needed(), each), amount)) {
          return each;
        }
      }
    }
    return null;
  }

  private boolean byIndex(BoundQuery.Scan scan, AccessPath path, Amount amount) {
    double all = Estimates.rows(scan, List.of(), executor.tables());
    double share = Math.min(1, amount.rowsEach() / path.rows());
    double each = path.points() ? path.rows() : LOOKUP_COST * path.cost() * share;
    return amount.values() <= all * SHARE && each * amount.values() < all && isIndex(path);
  }

  private static boolean isIndex(AccessPath path) {
    return !path.name().equals("Seq Scan");
  }

  /// Returns the best way to the rows for one value.
  private AccessPath path(
      BoundQuery.Scan scan, List<BoundExpression> others, BitSet needed, Equality equality) {
    List<BoundExpression> conditions = new ArrayList<>(others);
    conditions.add(any(equality, new @Nullable Object[1]));
    List<Integer> columns = needed.stream().boxed().toList();
    TableAccess access =
        new TableAccess(scan.relation(), columns, conditions, Long.MAX_VALUE, scan.lock());
    return executor.tables().paths(access).getFirst();
  }

  /// A column of a table.
  record Source(BoundQuery.Scan scan, int column) {}

  /// Returns which column of a table a query's is; null if it is none.
  static @Nullable Source source(BoundQuery query, int column) {
    return switch (query) {
      case BoundQuery.Scan scan -> new Source(scan, column);
      case BoundQuery.Filter step -> source(step.input(), column);
      case BoundQuery.Sort step -> source(step.input(), column);
      case BoundQuery.Distinct step -> source(step.input(), column);
      case BoundQuery.Barrier step -> source(step.input(), column);
      case BoundQuery.Project step -> source(step.input(), step.expressions().get(column));
      case BoundQuery.Group step when column < step.keys().size() ->
          source(step.input(), step.keys().get(column));
      case BoundQuery.DistinctOn step when step.keys().contains(column) ->
          source(step.input(), column);
      case BoundQuery.Windows step
          when WindowSource.keepsPartitions(step, Conjuncts.column(step, column)) ->
          source(step.input(), column);
      case BoundQuery.CommonTable table when table.definition().inlined() ->
          source(table.definition().query(), column);
      // The other side may have no index; such a query is not looked up for long.
      case BoundQuery.SetOperation set -> source(set.left(), column);
      // An outer join keeps no rows whose NULL is among no values.
      case BoundQuery.Join join when !join.lateral() -> {
        int leftWidth = join.left().columns().size();
        yield column < leftWidth
            ? source(join.left(), column)
            : source(join.right(), column - leftWidth);
      }
      default -> null;
    };
  }

  private static @Nullable Source source(BoundQuery input, BoundExpression made) {
    return made instanceof BoundExpression.Column column && column.levelsUp() == 0
        ? source(input, column.index())
        : null;
  }

  private AccessPath path(Source source, Equality equality) {
    Equality ofTable =
        new Equality(
            equality.left(),
            Conjuncts.column(source.scan(), source.column()),
            equality.type(),
            equality.function());
    return path(source.scan(), List.of(), new BitSet(), ofTable);
  }

  /// Returns whether a column of a query is one of a table, and so many of its values are better
  /// looked up by an index there than all rows read.
  ///
  /// @param equality with the column
  boolean byIndex(BoundQuery query, int column, Equality equality, Amount amount) {
    Source source = source(query, column);
    return source != null && byIndex(source.scan(), path(source, equality), amount);
  }

  /// Returns whether a column of a query is one of a table, and an index there has so many rows for
  /// each value that a request for a few of them costs less than reading them all.
  boolean manyOfEach(BoundQuery query, int column, Equality equality) {
    Source source = source(query, column);
    if (source == null) {
      return false;
    }
    AccessPath path = path(source, equality);
    return isIndex(path) && path.rows() > REQUEST_ROWS;
  }

  /// Returns whether an index has the first rows for each of several values, so that the others are
  /// not read.
  ///
  /// @param conditions that name the values
  /// @param order that says which the first are
  boolean firstOfEach(BoundQuery query, List<BoundExpression> conditions, List<SortKey> order) {
    return switch (query) {
      case BoundQuery.Project step -> {
        if (!conditions.stream()
            .allMatch(each -> Conjuncts.substitutable(each, step.expressions()))) {
          yield false;
        }
        List<SortKey> below = Paths.below(order, step.expressions());
        List<BoundExpression> moved =
            conditions.stream()
                .map(condition -> Conjuncts.substitute(condition, step.expressions()::get))
                .toList();
        yield below.size() == order.size() && firstOfEach(step.input(), moved, below);
      }
      case BoundQuery.Sort step -> firstOfEach(step.input(), conditions, step.keys());
      case BoundQuery.Scan scan -> {
        TableAccess access = TableAccess.whole(scan.relation(), conditions, Long.MAX_VALUE);
        Request request = new Request(conditions, new BitSet(), order, Long.MAX_VALUE, 1);
        yield executor.tables().paths(access).stream()
            .filter(path -> Paths.deliversEach(path, request))
            .anyMatch(path -> executor.tables().bounding(access, path).size() == conditions.size());
      }
      default -> false;
    };
  }

  /// Returns the condition that the right's side of an equality is among some values.
  static BoundExpression any(Equality equality, @Nullable Object[] values) {
    return BoundExpression.QuantifiedArray.among(
        equality.right(),
        Objects.requireNonNull(equality.function()),
        equality.left().type(),
        values);
  }

  private BatchSource lookedUp(Side side, Equality equality, Batch rows) {
    Vector keys =
        CompiledExpression.folded(equality.left(), rows.columns().size(), context)
            .evaluate(rows, context);
    Set<Object> values = new LinkedHashSet<>();
    for (int row = 0; row < rows.size(); row++) {
      Object value = keys.get(row);
      if (value != null) {
        values.add(value);
      }
    }
    List<BoundExpression> conditions = new ArrayList<>(side.conditions());
    conditions.add(any(equality, values.toArray()));
    return new Side(side.query(), conditions, side.needed()).open(executor, context);
  }
}
