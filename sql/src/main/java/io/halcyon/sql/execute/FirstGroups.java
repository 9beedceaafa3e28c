package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.Join.Kind;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Joins.Side;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups of which only the first few in the order of a key are looked at, as for a page of a list
/// with counts. The first rows of the input say how far that key goes, and only rows up to there
/// are grouped: an index, and lookups of what is joined, do the rest. Serves one statement.
record FirstGroups(Executor executor, EvaluationContext context) {
  /// To group fewer rows costs no more than to look first.
  private static final double ROWS_MIN = 5_000;

  /// So often the input is asked for first rows; each time what is left of a group is skipped.
  private static final int LOOKS_MAX = 3;

  /// Returns conditions on an input, with one more that the rows of the first groups meet if that
  /// is soon found.
  ///
  /// @param ranking of groups none of which is left out otherwise; null if all are looked at
  /// @param keys over the input, of the first columns of the groups
  List<BoundExpression> narrowed(
      BoundQuery input,
      List<BoundExpression> conditions,
      @Nullable Ranking ranking,
      List<BoundExpression> keys) {
    if (ranking == null
        || ranking.count() == 0
        || !(ranking.expressions().getFirst() instanceof BoundExpression.Column first
            && first.levelsUp() == 0
            && first.index() < keys.size()
            && keys.get(first.index()) instanceof BoundExpression.Column key
            && key.levelsUp() == 0)) {
      return conditions;
    }
    SortKey given = ranking.keys().getFirst();
    SortKey order = new SortKey(key, given.descending(), given.nullsFirst());
    Object last =
        worthLooking(input, conditions, key, order)
            ? executor.aside(() -> last(input, conditions, order, ranking.count()))
            : null;
    return last == null
        ? conditions
        : with(conditions, order, order.descending() ? ">=" : "<=", last);
  }

  private boolean worthLooking(
      BoundQuery input,
      List<BoundExpression> conditions,
      BoundExpression.Column key,
      SortKey order) {
    Lookups.Source source = Lookups.source(input, key.index());
    if (source == null
        || Operators.exact("<", key.type(), key.type()) == null
        || Estimates.rows(input, conditions, executor.tables()) < ROWS_MIN
        || !Repeatable.byAnyPlan(input)) {
      return false;
    }
    BoundExpression column = Conjuncts.column(source.scan(), source.column());
    List<SortKey> ofTable = List.of(new SortKey(column, order.descending(), order.nullsFirst()));
    Request first = new Request(List.of(), Conjuncts.columns(column), ofTable, 1);
    return new TableScans(executor).delivers(source.scan(), first, context);
  }

  /// Returns the last of the first so many values of a key; null if there are fewer, or NULL is
  /// among them, or they are not soon found.
  private @Nullable Object last(
      BoundQuery input, List<BoundExpression> conditions, SortKey order, int count) {
    int column = ((BoundExpression.Column) order.expression()).index();
    Side side = withAllValues(input, conditions, column);
    long wanted = 2L * count;
    Comparator<Object> values = Order.of(order.expression().type());
    Object last = null;
    int found = 0;
    for (int look = 0; look < LOOKS_MAX; look++) {
      int rows = (int) Math.min(Batch.ROWS - 1, wanted);
      List<BoundExpression> behind =
          last == null
              ? side.conditions()
              : with(side.conditions(), order, order.descending() ? "<" : ">", last);
      int before = found;
      BatchSource first =
          new FirstJoined(executor, context)
              .of(new Side(side.query(), behind, new BitSet()), new Ranking(List.of(order), rows));
      BatchSource keys =
          Sources.mapped(first, all -> new Batch(all.size(), List.of(all.columns().get(column))));
      Vector seen =
          Sources.whole(keys, List.of(side.query().columns().get(column))).columns().getFirst();
      for (int row = 0; row < seen.size(); row++) {
        Object value = seen.get(row);
        if (value == null) {
          return null;
        }
        found += last == null || values.compare(last, value) != 0 ? 1 : 0;
        last = value;
        if (found == count) {
          return last;
        }
      }
      if (seen.size() < rows) {
        return null;
      }
      wanted = 2L * (count - found) * rows / (found - before);
    }
    return null;
  }

  /// Returns rows that have the same values in a column: what a left join adds does not matter.
  private static Side withAllValues(BoundQuery input, List<BoundExpression> more, int column) {
    Side side = Side.of(input, new BitSet());
    List<BoundExpression> conditions = new ArrayList<>(side.conditions());
    conditions.addAll(more);
    BitSet columns = new BitSet();
    columns.set(column);
    conditions.forEach(condition -> Conjuncts.columns(condition, columns));
    return side.query() instanceof BoundQuery.Join join
            && join.kind() == Kind.LEFT
            && columns.nextSetBit(join.left().columns().size()) < 0
        ? withAllValues(join.left(), conditions, column)
        : new Side(side.query(), conditions, side.needed());
  }

  private static List<BoundExpression> with(
      List<BoundExpression> conditions, SortKey order, String symbol, Object value) {
    BoundExpression key = order.expression();
    List<BoundExpression> all = new ArrayList<>(conditions);
    Implied.compare(
        key, symbol, new BoundExpression.Constant(key.at(), key.type(), -1, value), all);
    return all;
  }
}
