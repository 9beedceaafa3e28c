package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.CorrelationRewriter;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function.Volatility;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits the expressions of a grouped query into the outputs of the aggregation (keys and
/// aggregates) and the expressions computed from them (PostgreSQL's manual, 7.2.3).
final class Grouping {
  private static final String UNGROUPED =
      "column \"%s\" must appear in the GROUP BY clause or be used in an aggregate function";

  private final BoundQuery input;
  private final List<BoundExpression> keys;
  private final List<Integer> keyColumns;
  private final List<List<Integer>> sets;
  private final ReferenceListener references;
  private final List<BoundExpression.Aggregate> aggregates = new ArrayList<>();
  private final IdentityHashMap<BoundExpression.Aggregate, Integer> places = Maps.fewByIdentity();
  private final List<List<Integer>> groupings = new ArrayList<>();

  /// @param input the rows to group
  /// @param keyColumns for each key, its index in the select list, or -1
  /// @param sets the grouping sets, as lists of key indexes; a single set for a plain `GROUP BY`
  Grouping(
      BoundQuery input,
      List<BoundExpression> keys,
      List<Integer> keyColumns,
      List<List<Integer>> sets,
      ReferenceListener references) {
    this.references = references;
    this.keyColumns = keyColumns;
    this.input = input;
    this.keys = new ArrayList<>(keys);
    this.sets = sets;
  }

  /// Rewrites expressions to reference the aggregation's output columns.
  ///
  /// @param expressions the expressions, starting with the select list
  List<BoundExpression> rewrite(List<BoundExpression> expressions) {
    // Two passes are needed: column indexes depend on the final number of keys and aggregates.
    expressions.forEach(this::rewrite);
    List<BoundExpression> rewritten = new ArrayList<>();
    for (BoundExpression expression : expressions) {
      int key = keyColumns.indexOf(rewritten.size());
      rewritten.add(key < 0 ? rewrite(expression) : column(expression, key));
    }
    return List.copyOf(rewritten);
  }

  /// Returns the index of the grouping key that a subexpression matches, or -1. Among equal keys,
  /// the first in the select list wins. A constant stays a constant even where a grouping set omits
  /// an equal key.
  private int keyOf(BoundExpression expression) {
    int found = keys.indexOf(expression);
    if (found < 0 || sets.size() == 1) {
      return found;
    }
    for (int key = found + 1; key < keys.size(); key++) {
      if (keyColumns.get(key) < keyColumns.get(found) && keys.get(key).equals(expression)) {
        found = key;
      }
    }
    return isConstant(expression) ? -1 : found;
  }

  private static boolean isConstant(BoundExpression expression) {
    return expression instanceof BoundExpression.Constant
        || (!(expression instanceof BoundExpression.Leaf)
            && !(expression instanceof BoundExpression.Subquery)
            && !Lists.any(
                BoundTrees.functions(expression), each -> each.volatility() != Volatility.IMMUTABLE)
            && BoundTrees.allChildren(expression, Grouping::isConstant));
  }

  private BoundExpression rewrite(BoundExpression expression) {
    int key = keyOf(expression);
    if (key >= 0) {
      return column(expression, key);
    }
    if (expression instanceof BoundExpression.Aggregate aggregate) {
      aggregate.direct().forEach(this::requireGrouped);
      int index =
          DeterminismAnalyzer.isDeterministic(aggregate)
              ? aggregates.indexOf(aggregate)
              : places.getOrDefault(aggregate, -1);
      if (index < 0) {
        index = aggregates.size();
        aggregates.add(aggregate);
        places.put(aggregate, index);
      }
      return column(aggregate, keys.size() + index);
    }
    if (expression instanceof BoundExpression.GroupingCall call) {
      return grouping(call);
    }
    if (expression instanceof BoundExpression.Column column && column.levelsUp() == 0) {
      return dependent(column, UNGROUPED);
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      return CorrelationRewriter.rewrite(subquery, this::fromWithin);
    }
    return BoundTrees.replaceChildren(expression, this::rewrite);
  }

  /// Resolves a column that is not a grouping key but is functionally dependent on the keys.
  private BoundExpression dependent(BoundExpression.Column column, String otherwise) {
    RelationDescriptor table =
        sets.size() == 1 ? FunctionalDependence.groupedTable(input, keys, column.index()) : null;
    if (table != null) {
      references.groupedByPrimaryKey(table);
      // Adding the column as a key does not change the groups.
      keys.add(column);
      return column(column, keys.size() - 1);
    }
    throw ungrouped(column, otherwise);
  }

  /// Rewrites a subquery's outer reference from the input rows to the aggregation's output. Returns
  /// null if the expression is not such a reference.
  private @Nullable BoundExpression fromWithin(BoundExpression expression, int levels) {
    if (expression instanceof BoundExpression.OuterAggregate outer && outer.levelsUp() == levels) {
      return BoundTrees.raise(rewrite(outer.aggregate()), levels);
    }
    if (!(expression instanceof BoundExpression.Column column) || column.levelsUp() != levels) {
      return null;
    }
    BoundExpression.Column own = (BoundExpression.Column) BoundTrees.raise(column, -levels);
    int key = keyOf(own);
    BoundExpression seen =
        key >= 0
            ? column(own, key)
            : dependent(own, "subquery uses ungrouped column \"%s\" from outer query");
    return BoundTrees.raise(seen, levels);
  }

  private BoundExpression grouping(BoundExpression.GroupingCall call) {
    List<Integer> asked = new ArrayList<>();
    for (BoundExpression key : call.keys()) {
      if (!keys.contains(key)) {
        throw new SqlError(
            SqlState.GROUPING_ERROR,
            "arguments to GROUPING must be grouping expressions of the associated query level",
            BoundTrees.start(key));
      }
      asked.add(keys.indexOf(key));
    }
    if (sets.size() == 1) {
      return new BoundExpression.Constant(call.at(), Types.INT4, -1, 0);
    }
    if (!groupings.contains(asked)) {
      groupings.add(asked);
    }
    return column(call, keys.size() + aggregates.size() + groupings.indexOf(asked));
  }

  private static SqlError ungrouped(BoundExpression.Column column, String words) {
    String name = column.table().isEmpty() ? column.name() : column.table() + "." + column.name();
    return new SqlError(SqlState.GROUPING_ERROR, words.formatted(name), column.at());
  }

  /// The direct arguments of an ordered-set aggregate must be constant within a group.
  private void requireGrouped(BoundExpression direct) {
    BoundExpression overGroups;
    try {
      overGroups = rewrite(direct);
    } catch (SqlError ungrouped) {
      throw ungrouped.withDetail(
          "Direct arguments of an ordered-set aggregate must use only grouped columns.");
    }
    if (sets.size() > 1 && !OuterReferences.columns(BoundTrees.raise(overGroups, 1)).isEmpty()) {
      throw SqlError.unsupported("a key of grouping sets as direct argument", direct.at());
    }
  }

  private static BoundExpression column(BoundExpression of, int index) {
    return new BoundExpression.Column(of.at(), of.type(), of.modifier(), 0, index, "", "");
  }

  /// Returns the aggregation over `input`. Must be called after all expressions are rewritten.
  BoundQuery over() {
    List<OutputColumn> columns = new ArrayList<>();
    for (BoundExpression key : keys) {
      columns.add(new OutputColumn("", key.type(), key.modifier()));
    }
    for (BoundExpression.Aggregate aggregate : aggregates) {
      columns.add(new OutputColumn("", aggregate.type(), aggregate.modifier()));
    }
    if (sets.size() == 1) {
      return new BoundQuery.Group(
          input, List.copyOf(columns), List.copyOf(keys), List.copyOf(aggregates));
    }
    groupings.forEach(_ -> columns.add(new OutputColumn("", Types.INT4, -1)));
    return new BoundQuery.GroupingSets(
        input,
        List.copyOf(columns),
        List.copyOf(keys),
        sets,
        List.copyOf(aggregates),
        List.copyOf(groupings));
  }
}
