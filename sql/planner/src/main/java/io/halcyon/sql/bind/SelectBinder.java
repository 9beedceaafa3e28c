package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.CorrelationRewriter;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binds one `SELECT`: its clauses become steps in the order in which SQL evaluates them.
final class SelectBinder {
  private final BindContext context;
  private final QueryBinder queries;
  private final Unknowns unknowns;
  private final Scope scope;
  private final WindowBinder windows;

  SelectBinder(BindContext context, QueryBinder queries, Scope scope, Query.Select select) {
    this(
        context,
        queries,
        scope,
        select,
        (_, unknown) -> context.coercion.implicit(unknown, Types.TEXT));
  }

  SelectBinder(
      BindContext context,
      QueryBinder queries,
      Scope scope,
      Query.Select select,
      Unknowns unknowns) {
    this.unknowns = unknowns;
    this.context = context;
    this.queries = queries;
    this.scope = scope;
    this.windows = new WindowBinder(context, scope, queries, select.windows());
  }

  /// Assigns types to the untyped literals and parameters of the select list.
  interface Unknowns {
    BoundExpression typed(int column, BoundExpression unknown);
  }

  BoundQuery bind(Query query, Query.Select select) {
    refuse(select);
    BoundQuery from = new FromBinder(context, queries, scope, query).bind(select.from());
    SelectList list = SelectList.of(select.items(), expressions(Clause.SELECT), scope);
    if (GroupingSetBinder.hasSets(select.groupBy())) {
      list.separateEqualColumns();
    }
    BoundQuery input = from;
    if (select.where() != null) {
      BoundExpression condition = expressions(Clause.WHERE).condition(select.where(), "WHERE");
      input = new BoundQuery.Filter(input, ConditionOrder.cheapFirst(condition));
    }
    @Nullable BoundExpression having =
        select.having() == null
            ? null
            : expressions(Clause.HAVING).condition(select.having(), "HAVING");
    List<Ordering> order = order(query.orderBy(), list);
    GroupingSetBinder.Bound groups =
        select.groupBy() == null
            ? null
            : new GroupingSetBinder(key -> groupKey(key, list)).bind(select.groupBy());
    windows.bindDefinitions();
    List<BoundExpression> on =
        Lists.map(select.distinct().on(), key -> comparableKey(key, Clause.DISTINCT_ON, list));
    list.resolveUnknowns(unknowns);
    boolean distinct = select.distinct().distinct() && on.isEmpty();
    if (distinct) {
      requireDistinctOrder(list, order);
    }
    int visible = list.size();
    Map<Integer, SortKey> keys = new LinkedHashMap<>();
    order.forEach(key -> place(key, list, keys));
    List<Integer> distinctOn = distinctOn(on, select.distinct().on(), list, keys);
    Limits.requireSelectList(list.size(), select.at());
    Limits.requireSelectList(groups == null ? 0 : groups.keys().size(), select.at());
    Step step = windowed(grouped(from, new Step(input, list.expressions()), groups, having));
    List<SortKey> sort = List.copyOf(keys.values());
    Query.Limit limit = query.limit();
    BoundQuery rows;
    if (distinct || sort.isEmpty()) {
      rows = new SetCalls(step.rows()).project(list.columns(), step.columns());
      rows = distinct ? new BoundQuery.Distinct(rows) : rows;
      rows = sort.isEmpty() ? rows : SortKeys.sort(rows, sort, list.columns());
    } else {
      SortedSelect sorted =
          new SortedSelect(step.rows(), list.columns(), step.columns(), visible, sort, distinctOn);
      boolean early = order.isEmpty() || (limit != null && limit.withTies());
      rows = early ? sorted.early() : sorted.rows();
    }
    return limit == null ? rows : queries.limit(rows, limit, scope);
  }

  /// Rows, and the select list as expressions over them.
  private record Step(BoundQuery rows, List<BoundExpression> columns) {}

  /// The expressions that a query evaluates for each input row.
  ///
  /// @param columns the select list, followed by the sort keys
  record Parts(List<BoundExpression> columns, @Nullable BoundExpression condition) {}

  /// Binds an ungrouped query against the existing scope, ignoring its `FROM` clause.
  Parts parts(Query query, Query.Select select) {
    SelectList list = SelectList.of(select.items(), expressions(Clause.SELECT), scope);
    order(query.orderBy(), list).forEach(item -> list.place(item.value()));
    list.resolveUnknowns(unknowns);
    Expression where = select.where();
    return new Parts(
        list.expressions(),
        where == null ? null : expressions(Clause.WHERE).condition(where, "WHERE"));
  }

  /// Adds a sort key to the select list, and to `keys` unless its column is already there.
  private static void place(Ordering item, SelectList list, Map<Integer, SortKey> keys) {
    BoundExpression value = item.value();
    SortKey key = item.key();
    int index = list.place(value);
    BoundExpression column =
        new BoundExpression.Column(
            value.at(),
            value.type(),
            value.modifier(),
            0,
            index,
            "",
            list.columns().get(index).name());
    BoundExpression sorted = BoundExpression.Relabel.collatingLike(key.expression().type(), column);
    keys.putIfAbsent(index, new SortKey(sorted, key.descending(), key.nullsFirst()));
  }

  /// Returns the columns of `DISTINCT ON` and adds them to the sort keys, because equal rows must
  /// be adjacent.
  private static List<Integer> distinctOn(
      List<BoundExpression> on,
      List<Expression> written,
      SelectList list,
      Map<Integer, SortKey> keys) {
    List<Integer> columns = Lists.map(on, list::place);
    List<Integer> leading = keys.keySet().stream().takeWhile(columns::contains).toList();
    boolean othersFollow = leading.size() < keys.size();
    for (int i = 0; i < on.size(); i++) {
      if (othersFollow && !leading.contains(columns.get(i))) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "SELECT DISTINCT ON expressions must match initial ORDER BY expressions",
            written.get(i).at());
      }
      place(new Ordering(on.get(i), new SortKey(on.get(i), false, false)), list, keys);
    }
    return columns.stream().distinct().toList();
  }

  private static void refuse(Query.Select select) {
    if (select.into() != null) {
      throw SqlError.unsupported("SELECT INTO within another query", select.into().at());
    }
    if (select.asOf() != null) {
      throw SqlError.unsupported("AS OF SYSTEM TIME", select.asOf().at());
    }
  }

  private ExpressionBinder expressions(Clause clause) {
    boolean allowed =
        clause == Clause.SELECT || clause == Clause.ORDER_BY || clause == Clause.DISTINCT_ON;
    return new ExpressionBinder(context, scope, clause, queries, allowed ? windows : null);
  }

  /// An item of `ORDER BY`.
  ///
  /// @param key sorts by `value`, in another collation if the item's operator requires it
  private record Ordering(BoundExpression value, SortKey key) {}

  private List<Ordering> order(List<SortItem> items, SelectList list) {
    List<Ordering> order = new ArrayList<>();
    for (SortItem item : items) {
      BoundExpression value = typed(key(item.expression(), Clause.ORDER_BY, list), list);
      order.add(new Ordering(value, SortKeys.of(item, value, context)));
    }
    return order;
  }

  /// Resolves a key of `ORDER BY`, `GROUP BY` or `DISTINCT ON`: an output column by name or number,
  /// or an expression. In `GROUP BY` an input column hides an output column of the same name.
  private BoundExpression key(Expression written, Clause clause, SelectList list) {
    context.references.resolvingColumns(written.at());
    BoundExpression input =
        clause == Clause.GROUP_BY
                && written instanceof Expression.ColumnRef(Position at, var parts, boolean star)
                && !star
            ? scope.find(parts, at)
            : null;
    boolean hides = input != null && (written.at().stored() || !OuterReferences.in(input));
    BoundExpression output = hides ? null : list.find(written, clause);
    ExplicitForms forms = context.explicitForms();
    if (forms != null && output != null && written instanceof Expression.ColumnRef) {
      forms.onOutputName(written, list.indexOf(output), list.written(list.indexOf(output)));
    }
    return output == null ? expressions(clause).bind(written) : output;
  }

  /// An untyped literal that is used as a key becomes text, in the select list too.
  private BoundExpression typed(BoundExpression key, SelectList list) {
    if (!key.type().equals(Types.UNKNOWN)) {
      return key;
    }
    BoundExpression text = context.coercion.implicit(key, Types.TEXT);
    list.retype(key, text);
    return text;
  }

  private BoundExpression comparableKey(Expression written, Clause clause, SelectList list) {
    BoundExpression key = typed(key(written, clause, list), list);
    SortKeys.requireEquality(key);
    return key;
  }

  private GroupingSetBinder.Key groupKey(Expression written, SelectList list) {
    BoundExpression key = comparableKey(written, Clause.GROUP_BY, list);
    if (BoundTrees.hasAggregates(key)) {
      throw new SqlError(
          SqlState.GROUPING_ERROR, "aggregate functions are not allowed in GROUP BY", written.at());
    }
    BoundExpression.WindowCall window = BoundTrees.windowCall(key);
    if (window != null) {
      throw new SqlError(
          SqlState.WINDOWING_ERROR, "window functions are not allowed in GROUP BY", window.at());
    }
    return new GroupingSetBinder.Key(key, list.indexOf(key));
  }

  private static void requireDistinctOrder(SelectList list, List<Ordering> order) {
    list.expressions().forEach(SortKeys::requireEquality);
    for (Ordering item : order) {
      if (list.indexOf(item.value()) < 0) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "for SELECT DISTINCT, ORDER BY expressions must appear in select list",
            BoundTrees.start(item.value()));
      }
    }
  }

  /// @param groups null without `GROUP BY`
  private Step grouped(
      BoundQuery from,
      Step input,
      GroupingSetBinder.@Nullable Bound groups,
      @Nullable BoundExpression having) {
    List<BoundExpression> all = new ArrayList<>(input.columns());
    if (having != null) {
      all.add(having);
    }
    if (groups == null && having == null && !Lists.any(all, BoundTrees::hasAggregates)) {
      return input;
    }
    if (readsRecursion(from)) {
      all.forEach(SelectBinder::refuseInRecursion);
    }
    // Set-returning functions are evaluated before rows are grouped by their results.
    SetCalls ofKeys = new SetCalls(input.rows());
    List<GroupingSetBinder.Key> keys = groups == null ? List.of() : groups.keys();
    List<BoundExpression> called = ofKeys.call(Lists.map(keys, GroupingSetBinder.Key::expression));
    Grouping grouping =
        new Grouping(
            ofKeys.rows(),
            called,
            Lists.map(keys, GroupingSetBinder.Key::column),
            groups == null ? List.of(List.of()) : groups.sets(),
            context.references);
    List<BoundExpression> rewritten = grouping.rewrite(ofKeys.over(all));
    BoundQuery group = grouping.over();
    if (having != null) {
      group = new BoundQuery.Filter(group, ConditionOrder.cheapFirst(rewritten.getLast()));
    }
    return new Step(group, rewritten.subList(0, input.columns().size()));
  }

  /// Returns whether one of the items of `FROM` is a recursive query's reference to itself.
  private static boolean readsRecursion(BoundQuery from) {
    return switch (from) {
      case BoundQuery.WorkTable _ -> true;
      case BoundQuery.Join join -> readsRecursion(join.right()) || readsRecursion(join.left());
      case BoundQuery.Filter filter -> readsRecursion(filter.input());
      default -> false;
    };
  }

  private static void refuseInRecursion(BoundExpression expression) {
    BoundExpression aggregate =
        switch (expression) {
          case BoundExpression.Aggregate own -> own;
          case BoundExpression.Subquery within ->
              CorrelationRewriter.aggregateOfOuter(within.query());
          default -> null;
        };
    BoundTrees.children(expression).forEach(SelectBinder::refuseInRecursion);
    if (aggregate != null && !aggregate.at().stored()) {
      throw new SqlError(
          SqlState.INVALID_RECURSION,
          "aggregate functions are not allowed in a recursive query's recursive term",
          aggregate.at());
    }
  }

  /// Computes the select list's window functions as columns appended to the input rows.
  private static Step windowed(Step grouped) {
    // Set-returning functions are evaluated before rows are partitioned or ordered by them.
    SetCalls ofKeys = new SetCalls(grouped.rows());
    List<BoundExpression> keys = new ArrayList<>();
    grouped.columns().forEach(column -> setsInWindows(column, keys));
    List<BoundExpression> called = ofKeys.call(keys);
    Step input =
        keys.isEmpty()
            ? grouped
            : new Step(
                ofKeys.rows(), Lists.map(grouped.columns(), each -> replaced(each, keys, called)));
    List<BoundExpression.WindowCall> calls = new ArrayList<>();
    int width = input.rows().columns().size();
    List<BoundExpression> rewritten =
        Lists.map(input.columns(), each -> withoutWindows(each, calls, width));
    if (calls.isEmpty()) {
      return input;
    }
    List<OutputColumn> columns = new ArrayList<>(input.rows().columns());
    calls.forEach(call -> columns.add(new OutputColumn("", call.type(), call.modifier())));
    return new Step(
        new BoundQuery.Windows(input.rows(), List.copyOf(columns), List.copyOf(calls)), rewritten);
  }

  private static BoundExpression replaced(
      BoundExpression expression, List<BoundExpression> parts, List<BoundExpression> by) {
    int index = parts.indexOf(expression);
    return index >= 0
        ? by.get(index)
        : BoundTrees.replaceChildren(expression, child -> replaced(child, parts, by));
  }

  private static void setsInWindows(BoundExpression expression, List<BoundExpression> found) {
    List<BoundExpression> parts = BoundTrees.children(expression);
    if (expression instanceof BoundExpression.WindowCall) {
      found.addAll(Lists.filter(parts, SetCalls::occurIn));
    } else {
      parts.forEach(part -> setsInWindows(part, found));
    }
  }

  private static BoundExpression withoutWindows(
      BoundExpression expression, List<BoundExpression.WindowCall> calls, int width) {
    if (expression instanceof BoundExpression.WindowCall call) {
      int index = DeterminismAnalyzer.isDeterministic(call) ? calls.indexOf(call) : -1;
      if (index < 0) {
        index = calls.size();
        calls.add(call);
      }
      return new BoundExpression.Column(
          call.at(), call.type(), call.modifier(), 0, width + index, "", "");
    }
    return BoundTrees.replaceChildren(expression, child -> withoutWindows(child, calls, width));
  }
}
