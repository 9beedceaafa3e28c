package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.execute.Joins.Equality;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Equalities of which the partners in a join meet one at least: `u.id = m.sender OR u.id =
/// m.receiver`, or `t.id = ANY (p.tags)`. There is a hash table for each.
record Alternatives(List<Match> matches) implements Partners {
  private static final int MATCHES_MAX = 8;

  /// Values of a row of one side: an expression's, or the elements of that.
  record Values(BoundExpression expression, boolean elements) {
    SqlType type() {
      return elements ? Types.elementOf(expression.type()) : expression.type();
    }

    /// Returns what gives those that are not NULL, by the number of a row.
    IntFunction<Stream<Object>> of(Batch rows, EvaluationContext context) {
      Vector all = Partners.values(expression, rows, context);
      return row ->
          elements && all.get(row) instanceof SqlArray array
              ? Arrays.stream(array.elements()).filter(Objects::nonNull)
              : Stream.ofNullable(all.get(row));
    }
  }

  /// One of a row's values equals one of the other's.
  ///
  /// @param function the operator's whose first operand is the right's; null if there is none
  record Match(Values left, Values right, @Nullable Function function) {
    GroupKey key(Object value) {
      return GroupKey.of(List.of(left.type()), new @Nullable Object[] {value});
    }
  }

  /// Returns null if none of the conditions of a join is such.
  static @Nullable Alternatives of(List<BoundExpression> on, int leftWidth) {
    for (BoundExpression condition : on) {
      List<Match> matches =
          Conjuncts.inEach(alternatives(condition).toList(), each -> match(each, leftWidth));
      if (matches != null && matches.size() <= MATCHES_MAX) {
        return new Alternatives(matches);
      }
    }
    return null;
  }

  private static Stream<BoundExpression> alternatives(BoundExpression condition) {
    return condition instanceof BoundExpression.Or(_, var operands)
        ? operands.stream().flatMap(Alternatives::alternatives)
        : Stream.of(condition);
  }

  private static @Nullable Match match(BoundExpression condition, int leftWidth) {
    Equality equality = Joins.equality(condition, leftWidth);
    if (equality != null) {
      return new Match(
          new Values(equality.left(), false),
          new Values(equality.right(), false),
          equality.function());
    }
    if (!(condition instanceof BoundExpression.QuantifiedArray in)
        || in.all()
        || !Operators.isEquality(in.function().id())
        || !Conjuncts.movable(in)
        || !Joins.comparable(in.left().type(), Types.elementOf(in.array().type()))) {
      return null;
    }
    if (Conjuncts.areApart(in.array(), in.left(), leftWidth)) {
      BoundExpression right = BoundTrees.shift(in.left(), -leftWidth);
      return new Match(new Values(in.array(), true), new Values(right, false), in.function());
    }
    if (Conjuncts.areApart(in.left(), in.array(), leftWidth)) {
      BoundExpression right = BoundTrees.shift(in.array(), -leftWidth);
      return new Match(new Values(in.left(), false), new Values(right, true), null);
    }
    return null;
  }

  @Override
  public String method() {
    return "Multi-Hash Join";
  }

  @Override
  public int entryBytes() {
    return 2 * HashJoin.ENTRY_BYTES * matches.size();
  }

  @Override
  public List<BoundExpression> around(Batch lefts, EvaluationContext context) {
    List<BoundExpression> alternatives = new ArrayList<>();
    for (Match match : matches) {
      Function function = match.function();
      SqlType type = match.left().type();
      if (function == null || type.isArray() || Types.arrayOf(type) == null) {
        return List.of();
      }
      IntFunction<Stream<Object>> values = match.left().of(lefts, context);
      Object[] all =
          IntStream.range(0, lefts.size()).boxed().flatMap(values::apply).distinct().toArray();
      alternatives.add(
          BoundExpression.QuantifiedArray.among(match.right().expression(), function, type, all));
    }
    return alternatives.size() == 1
        ? alternatives
        : List.of(new BoundExpression.Or(alternatives.getFirst().at(), alternatives));
  }

  @Override
  public Search among(Batch right, EvaluationContext context) {
    List<Map<GroupKey, List<Integer>>> tables =
        Lists.map(matches, match -> table(match, right, context));
    return left -> {
      List<IntFunction<Stream<Object>>> values =
          Lists.map(matches, match -> match.left().of(left, context));
      return row -> {
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < matches.size(); i++) {
          for (GroupKey key :
              values.get(i).apply(row).map(matches.get(i)::key).distinct().toList()) {
            found.addAll(tables.get(i).getOrDefault(key, List.of()));
          }
        }
        int[] rows = found.stream().mapToInt(Integer::intValue).sorted().distinct().toArray();
        return new Candidates(rows, 0, rows.length);
      };
    };
  }

  private static Map<GroupKey, List<Integer>> table(
      Match match, Batch right, EvaluationContext context) {
    Map<GroupKey, List<Integer>> table = new HashMap<>();
    IntFunction<Stream<Object>> values = match.right().of(right, context);
    for (int row = 0; row < right.size(); row++) {
      for (Object value : values.apply(row).toList()) {
        table.computeIfAbsent(match.key(value), _ -> new ArrayList<>(1)).add(row);
      }
    }
    return table;
  }
}
