package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Evaluates and sorts a select list, and keeps the first row of each `DISTINCT ON` group.
///
/// As in PostgreSQL, if there is an `ORDER BY`, volatile or set-returning columns that `ORDER BY`
/// and `DISTINCT ON` do not mention are evaluated after both (its manual, `SELECT`, "SELECT List").
/// Set-returning functions are expanded together, so all are evaluated before the sort if any is a
/// sort key.
///
/// @param input the rows after grouping and windows
/// @param expressions the expressions of all columns, over `input`; the first `visible` are the
///   result
/// @param keys the sort keys, which are columns of the list, possibly in another collation
/// @param distinctOn column indexes; empty for none
record SortedSelect(
    BoundQuery input,
    List<OutputColumn> columns,
    List<BoundExpression> expressions,
    int visible,
    List<SortKey> keys,
    List<Integer> distinctOn) {
  /// Returns the rows, with all columns evaluated before the sort.
  BoundQuery early() {
    BoundQuery all = new SetCalls(input).project(columns, expressions);
    List<OutputColumn> shown = columns.subList(0, visible);
    if (distinctOn.isEmpty()) {
      return SortKeys.sort(all, keys, shown);
    }
    BoundQuery first = new BoundQuery.DistinctOn(SortKeys.sort(all, keys, columns), distinctOn);
    return new BoundQuery.Project(first, shown, references(first).subList(0, visible));
  }

  /// Returns the rows, with volatile and set-returning columns evaluated after the sort where
  /// required.
  BoundQuery rows() {
    BitSet sorted = new BitSet();
    keys.forEach(key -> sorted.set(column(key.expression()).index()));
    boolean setsFirst = sorted.stream().anyMatch(i -> SetCalls.occurIn(expressions.get(i)));
    BitSet late = new BitSet();
    boolean needed = false;
    for (int i = sorted.nextClearBit(0); i < visible; i = sorted.nextClearBit(i + 1)) {
      BoundExpression column = expressions.get(i);
      boolean set = SetCalls.occurIn(column);
      boolean due = set ? !setsFirst : !DeterminismAnalyzer.isDeterministic(column);
      // For a plain sort, the executor already postpones volatile columns.
      needed |= due && (set || !distinctOn.isEmpty());
      // A set operation looks for untyped literals in the topmost projection.
      late.set(i, due || column.type().equals(Types.UNKNOWN));
    }
    return needed ? postponing(late) : early();
  }

  /// Evaluates the `late` columns after the sort. The sorted row has the input columns that they
  /// need, at their original indexes, followed by the other output columns.
  private BoundQuery postponing(BitSet late) {
    int width = input.columns().size();
    BitSet carried = new BitSet();
    late.stream()
        .forEach(i -> carried.or(OuterReferences.columns(BoundTrees.raise(expressions.get(i), 1))));
    List<BoundExpression> before = new ArrayList<>(references(input));
    before.addAll(expressions);
    for (int i = 0; i < before.size(); i++) {
      if (i < width ? !carried.get(i) : late.get(i - width)) {
        before.set(i, new BoundExpression.Constant(before.get(i).at(), Types.BOOL, -1, null));
      }
    }
    List<OutputColumn> all =
        Lists.map(before, each -> new OutputColumn("", each.type(), each.modifier()));
    List<SortKey> order =
        Lists.map(
            keys,
            key ->
                new SortKey(
                    BoundTrees.shift(key.expression(), width), key.descending(), key.nullsFirst()));
    BoundQuery rows = SortKeys.sort(new SetCalls(input).project(all, before), order, all);
    if (!distinctOn.isEmpty()) {
      rows = new BoundQuery.DistinctOn(rows, Lists.map(distinctOn, i -> width + i));
    }
    List<BoundExpression> after = new ArrayList<>(references(rows).subList(width, width + visible));
    late.stream().forEach(i -> after.set(i, expressions.get(i)));
    return new SetCalls(rows).project(columns.subList(0, visible), after);
  }

  private static BoundExpression.Column column(BoundExpression key) {
    return key instanceof BoundExpression.Relabel relabel
        ? column(relabel.operand())
        : (BoundExpression.Column) key;
  }

  static List<BoundExpression> references(BoundQuery query) {
    List<BoundExpression> all = new ArrayList<>();
    for (OutputColumn column : query.columns()) {
      all.add(
          new BoundExpression.Column(
              new Position(0), column.type(), column.modifier(), 0, all.size(), "", column.name()));
    }
    return all;
  }
}
