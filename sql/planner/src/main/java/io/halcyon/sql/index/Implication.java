package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.statistics.ConstantValues;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Proves that a predicate is true for every row for which another is. It knows `AND`, `OR`, `NOT`,
/// lists of constants, the order of constants, and that a strict operator is not true for NULL. The
/// proof is sound but incomplete. One instance per proof.
public final class Implication {
  /// Alternating `AND` and `OR` can take exponential time.
  private static final int STEPS_MAX = 100_000;

  private static final int LIST_ELEMENTS_MAX = 100;

  private static final int LESS = 1;
  private static final int EQUAL = 2;
  private static final int GREATER = 4;
  private static final int ANY_ORDER = LESS | EQUAL | GREATER;
  private static final Map<String, Integer> ORDERS =
      Map.of(
          "<",
          LESS,
          "<=",
          LESS | EQUAL,
          "=",
          EQUAL,
          "<>",
          LESS | GREATER,
          ">=",
          GREATER | EQUAL,
          ">",
          GREATER);

  private int steps;

  private Implication() {}

  /// A predicate in negation normal form. NULL counts as false.
  private sealed interface Formula {}

  private record All(List<Formula> parts) implements Formula {}

  private record Any(List<Formula> parts) implements Formula {}

  /// @param orders the ways in which `left` may compare with `right`
  private record Ordered(BoundExpression left, int orders, BoundExpression right)
      implements Formula {}

  private record NotNull(BoundExpression operand) implements Formula {}

  /// Any other predicate, or its negation.
  ///
  /// @param meaning equal for equivalent predicates
  private record Opaque(Object meaning, boolean negated, BoundExpression predicate)
      implements Formula {}

  /// Both predicates must be over the same row, with their constants folded.
  public static boolean holds(BoundExpression given, BoundExpression wanted) {
    Formula known = formula(given, false);
    // As in PostgreSQL, nothing follows from a predicate such as `a = NULL`, which no row
    // satisfies.
    return !(known instanceof Any(var parts) && parts.isEmpty())
        && new Implication().implies(known, formula(wanted, false));
  }

  /// Returns whether a predicate of a scan implies one of an index. Their constants need not be
  /// folded. The proof uses the value of no parameter, so it holds for every execution.
  public static boolean follows(BoundExpression wanted, BoundExpression given) {
    Set<Integer> ofWanted = new HashSet<>();
    Set<Integer> ofGiven = new HashSet<>();
    BoundTrees.addColumns(wanted, ofWanted);
    BoundTrees.addColumns(given, ofGiven);
    return !Collections.disjoint(ofWanted, ofGiven)
        && (Comparison.meaning(given).equals(Comparison.meaning(wanted))
            || holds(ConstantValues.folded(given), ConstantValues.folded(wanted)));
  }

  private static Formula formula(BoundExpression predicate, boolean negated) {
    return switch (Comparison.subject(predicate)) {
      case Constant constant ->
          joined(List.of(), Boolean.valueOf(!negated).equals(constant.value()));
      case BoundExpression.Not(_, var operand) -> formula(operand, !negated);
      case BoundExpression.And(_, var operands) ->
          joined(Lists.map(operands, each -> formula(each, negated)), !negated);
      case BoundExpression.Or(_, var operands) ->
          joined(Lists.map(operands, each -> formula(each, negated)), negated);
      // On a row, the two tests are not each other's negations.
      case BoundExpression.IsNull(var at, var operand, boolean not) when !operand.type().isRow() ->
          not == negated
              ? opaque(new BoundExpression.IsNull(at, Comparison.subject(operand), false), false)
              : new NotNull(Comparison.subject(operand));
      case BoundExpression.IsTruth(var at, var operand, var expected, boolean not) ->
          opaque(new BoundExpression.IsTruth(at, operand, expected, not != negated), false);
      case BoundExpression.QuantifiedArray list -> ofList(list, negated);
      case Call call when call.arguments().size() == 2 -> ofCall(call, negated);
      case BoundExpression other -> opaque(other, negated);
    };
  }

  private static Formula joined(List<Formula> parts, boolean all) {
    return all ? new All(parts) : new Any(parts);
  }

  private static Formula opaque(BoundExpression predicate, boolean negated) {
    return new Opaque(Comparison.meaning(predicate), negated, predicate);
  }

  private static Formula ofList(BoundExpression.QuantifiedArray list, boolean negated) {
    if (!(list.array() instanceof Constant(var at, SqlType type, _, SqlArray array))
        || array.elements().length > LIST_ELEMENTS_MAX) {
      return opaque(list, negated);
    }
    List<Formula> parts = new ArrayList<>();
    for (@Nullable Object element : array.elements()) {
      var arguments = List.of(list.left(), new Constant(at, Types.elementOf(type), -1, element));
      parts.add(ofCall(new Call(at, list.function(), Types.BOOL, -1, arguments, false), negated));
    }
    return joined(parts, list.all() != negated);
  }

  private static Formula ofCall(Call call, boolean negated) {
    Operator operator = Operators.ofFunction(call.function().id());
    if (operator == null) {
      return opaque(call, negated);
    }
    BoundExpression left = call.arguments().getFirst();
    BoundExpression right = call.arguments().getLast();
    Integer orders = ORDERS.get(operator.symbol());
    if (orders != null && Operators.compares(call.function()) && Order.exists(right.type())) {
      int allowed = negated ? ANY_ORDER - orders : orders;
      return left instanceof Constant
          ? ordered(right, swapped(allowed), left)
          : ordered(left, allowed, right);
    }
    if (operator.negator() == 0) {
      return opaque(call, negated);
    }
    int first = Math.min(operator.id(), operator.negator());
    return new Opaque(
        List.of(first, call.function().asciiOnly(), call.arguments()),
        negated != (operator.id() != first),
        call);
  }

  private static Formula ordered(BoundExpression left, int orders, BoundExpression right) {
    if (right instanceof Constant constant && constant.value() == null) {
      return new Any(List.of());
    }
    if (right instanceof Constant(_, _, _, Boolean truth)
        && (orders == EQUAL || orders == (LESS | GREATER))) {
      return formula(left, truth != (orders == EQUAL));
    }
    return new Ordered(left, orders, right);
  }

  private static int swapped(int orders) {
    return (orders & EQUAL)
        | ((orders & LESS) == 0 ? 0 : GREATER)
        | ((orders & GREATER) == 0 ? 0 : LESS);
  }

  private boolean implies(Formula given, Formula wanted) {
    if (++steps > STEPS_MAX) {
      return false;
    }
    if (wanted instanceof All(var parts)) {
      return parts.stream().allMatch(each -> implies(given, each));
    }
    if (given instanceof Any(var parts)) {
      return parts.stream().allMatch(each -> implies(each, wanted));
    }
    if (wanted instanceof Any(var parts) && Lists.any(parts, each -> implies(given, each))) {
      return true;
    }
    return switch (given) {
      case All(var parts) -> Lists.any(parts, each -> implies(each, wanted));
      case Ordered(var left, _, var right) when wanted instanceof NotNull(var operand) ->
          isNullWith(left, operand) || isNullWith(right, operand);
      case Opaque(_, boolean negated, var predicate) when wanted instanceof NotNull(var operand) ->
          isNullWith(predicate, operand)
              // Only an empty array decides without a comparison.
              || (predicate instanceof BoundExpression.QuantifiedArray list
                  && list.all() == negated
                  && list.function().strict()
                  && isNullWith(list.left(), operand));
      case NotNull(var known) when wanted instanceof NotNull(var operand) ->
          isNullWith(known, operand);
      case Ordered one when wanted instanceof Ordered other ->
          implies(one, other)
              || implies(
                  new Ordered(
                      /* left= */ one.right(), swapped(one.orders()), /* right= */ one.left()),
                  other);
      case Opaque one when wanted instanceof Opaque other ->
          one.negated() == other.negated() && one.meaning().equals(other.meaning());
      case Any _, Ordered _, NotNull _, Opaque _ -> false;
    };
  }

  /// Returns whether an expression is NULL whenever an operand is.
  private static boolean isNullWith(BoundExpression expression, BoundExpression operand) {
    BoundExpression plain = Comparison.subject(expression);
    return plain.equals(operand)
        || (plain instanceof Call call
            && call.function().strict()
            && !call.variadicArray()
            && Lists.any(call.arguments(), each -> isNullWith(each, operand)));
  }

  private static boolean implies(Ordered given, Ordered wanted) {
    SqlType type = given.right().type();
    SqlType other = wanted.right().type();
    boolean integers = type.isInteger() && other.isInteger();
    if (!Comparison.subject(given.left()).equals(Comparison.subject(wanted.left()))
        || !(integers || (type.equals(other) && type.collatesLike(other)))) {
      return false;
    }
    int order;
    if (given.right() instanceof Constant(_, _, _, Object one)
        && wanted.right() instanceof Constant(_, _, _, Object two)
        && one != null
        && two != null) {
      order =
          integers
              ? Long.compare(((Number) one).longValue(), ((Number) two).longValue())
              : Order.of(type).compare(one, two);
    } else if (given.right().equals(wanted.right())) {
      order = 0;
    } else {
      return false;
    }
    // How the left side can compare with the wanted constant, given where the known one lies.
    int side = order < 0 ? LESS : GREATER;
    int possible =
        order == 0 ? given.orders() : (given.orders() & swapped(side)) == 0 ? side : ANY_ORDER;
    return (possible & ~wanted.orders()) == 0;
  }
}
