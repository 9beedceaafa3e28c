package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Nested inner joins as a set of inputs and the predicates between them. A set of inputs is a bit
/// mask, and predicates reference the columns of the whole join.
///
/// @param classes equivalence classes of columns; each member belongs to a different input
/// @param edges the other predicates, which may be checked as soon as their inputs are joined
/// @param residual predicates that must be checked after all joins

public record JoinGraph(
    List<Input> inputs,
    List<List<Member>> classes,
    List<Edge> edges,
    List<BoundExpression> residual) {
  /// Further joins are left nested, so that a set of inputs fits a `long`.
  private static final int INPUTS_MAX = 60;

  /// @param first the index of its first column in the whole join
  public record Input(BoundQuery query, int first) {
    public int end() {
      return first + query.columns().size();
    }
  }

  /// A column in an equivalence class.
  public record Member(int input, BoundExpression column) {
    public boolean isIn(long set) {
      return (set >> input & 1) != 0;
    }
  }

  /// A predicate and the set of at least two inputs that must be joined for it.
  public record Edge(BoundExpression predicate, long inputs) {
    public boolean isWithin(long set) {
      return (inputs & ~set) == 0;
    }

    boolean connects(long left, long right) {
      return isWithin(left | right) && !isWithin(left) && !isWithin(right);
    }
  }

  public static boolean isInnerJoin(BoundQuery query) {
    return query instanceof Join join && join.kind() == Kind.INNER && !join.lateral();
  }

  public static JoinGraph of(Join join) {
    List<Input> inputs = new ArrayList<>();
    List<BoundExpression> conjuncts = new ArrayList<>();
    flatten(join, 0, INPUTS_MAX, inputs, conjuncts);
    List<List<Member>> classes = new ArrayList<>();
    for (NavigableMap<Integer, BoundExpression> columns : EquivalenceClasses.of(conjuncts)) {
      List<Member> members =
          Lists.map(
              List.copyOf(columns.values()),
              each -> new Member(inputOf(inputs, Comparisons.columnIndex(each)), each));
      SqlType type = members.getFirst().column().type();
      if (members.size() > 1
          && members.stream().map(Member::input).distinct().count() == members.size()
          && Operators.exact("=", type, type) != null) {
        classes.add(members);
        conjuncts.removeIf(each ->
            Comparisons.columnEquality(each) != null
                && columns.containsKey(Conjuncts.columns(each).nextSetBit(0)));
      }
    }
    List<Edge> edges = new ArrayList<>();
    List<BoundExpression> residual = new ArrayList<>();
    for (BoundExpression conjunct : conjuncts) {
      long set =
          Conjuncts.columns(conjunct).stream()
              .mapToLong(column -> 1L << inputOf(inputs, column))
              .reduce(0, (a, b) -> a | b);
      if (Conjuncts.movable(conjunct) && Long.bitCount(set) > 1) {
        edges.add(new Edge(conjunct, set));
      } else {
        residual.add(conjunct);
      }
    }
    return new JoinGraph(
        List.copyOf(inputs), List.copyOf(classes), List.copyOf(edges), List.copyOf(residual));
  }

  private static void flatten(
      BoundQuery query,
      int first,
      int inputsMax,
      List<Input> inputs,
      List<BoundExpression> conjuncts) {
    if (query instanceof Join join && isInnerJoin(join) && inputs.size() + 2 <= inputsMax) {
      flatten(join.left(), first, inputsMax - 1, inputs, conjuncts);
      flatten(join.right(), first + join.left().columns().size(), inputsMax, inputs, conjuncts);
      Conjuncts.of(join.condition()).forEach(each -> conjuncts.add(BoundTrees.shift(each, first)));
    } else {
      inputs.add(new Input(query, first));
    }
  }

  /// Returns the index of the input that contains a column.
  public int inputOf(int column) {
    return inputOf(inputs, column);
  }

  private static int inputOf(List<Input> inputs, int column) {
    int input = 0;
    while (inputs.get(input).end() <= column) {
      input++;
    }
    return input;
  }

  /// Returns the set of all inputs.
  public long all() {
    return (1L << inputs.size()) - 1;
  }

  /// Returns whether the join of two disjoint sets has a condition.
  public boolean connects(long left, long right) {
    return Lists.any(
            classes, members -> member(members, left) != null && member(members, right) != null)
        || Lists.any(edges, edge -> edge.connects(left, right));
  }

  /// Returns the condition of the join of two disjoint sets. One equality for each class is enough,
  /// since the members within either set are equal already.
  public List<BoundExpression> between(long left, long right) {
    List<BoundExpression> on = new ArrayList<>();
    for (List<Member> members : classes) {
      Member one = member(members, left);
      Member other = member(members, right);
      if (one != null && other != null) {
        Operator equality =
            Objects.requireNonNull(
                Operators.exact("=", one.column().type(), other.column().type()));
        on.add(
            Comparisons.call(
                Objects.requireNonNull(Functions.find(equality.function())),
                one.column(),
                other.column()));
      }
    }
    for (Edge edge : edges) {
      if (edge.connects(left, right)) {
        on.add(edge.predicate());
      }
    }
    return on;
  }

  /// Returns the columns that predicates still need once a set of inputs has been joined.
  public BitSet neededAfter(long set) {
    BitSet needed = Conjuncts.columns(residual);
    for (List<Member> members : classes) {
      Member first = member(members, set);
      if (first != null && member(members, ~set) != null) {
        Conjuncts.columns(first.column(), needed);
      }
    }
    for (Edge edge : edges) {
      if (!edge.isWithin(set)) {
        Conjuncts.columns(edge.predicate(), needed);
      }
    }
    return needed;
  }

  /// Returns the first member of a class within a set; null if there is none.
  public static @Nullable Member member(List<Member> members, long set) {
    for (Member member : members) {
      if (member.isIn(set)) {
        return member;
      }
    }
    return null;
  }
}
