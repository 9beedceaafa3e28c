package io.halcyon.sql.bound;

import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An indexable predicate: an expression over the row, compared with a value that is constant
/// during the scan.
///
/// @param subject a column or expression of the row
/// @param value the comparand; the array for `IN`; null for `IS_NULL` and `NOT_NULL`
/// @param valueType the type of one value
public record Comparison(
    BoundExpression subject, Kind kind, @Nullable BoundExpression value, SqlType valueType) {
  /// The comparison operator.
  public enum Kind {
    EQUAL,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL,
    IN,
    IS_NULL,
    NOT_NULL,
    /// An `ltree` is a descendant of the value, or of any of its elements.
    DESCENDANT;

    /// Returns whether the comparison is a lower bound.
    public boolean fromBelow() {
      return this == GREATER || this == GREATER_OR_EQUAL;
    }

    Kind swapped() {
      return switch (this) {
        case LESS -> GREATER;
        case LESS_OR_EQUAL -> GREATER_OR_EQUAL;
        case GREATER -> LESS;
        case GREATER_OR_EQUAL -> LESS_OR_EQUAL;
        case EQUAL, IN, IS_NULL, NOT_NULL, DESCENDANT -> this;
      };
    }
  }

  private static final Map<Integer, Kind> BY_FUNCTION = new HashMap<>();

  /// The operators of the general functions on arrays and of those of `intarray`.
  private static final Map<String, String> ARRAY_TESTS =
      Map.of(
          "arrayoverlap", "&&",
          "_int_overlap", "&&",
          "arraycontains", "@>",
          "_int_contains", "@>",
          "arraycontained", "<@",
          "_int_contained", "<@");

  static {
    note("=", Kind.EQUAL);
    note("<", Kind.LESS);
    note("<=", Kind.LESS_OR_EQUAL);
    note(">", Kind.GREATER);
    note(">=", Kind.GREATER_OR_EQUAL);
  }

  private static void note(String symbol, Kind kind) {
    for (Operator operator : Operators.named(symbol, false)) {
      BY_FUNCTION.put(operator.function(), kind);
    }
  }

  /// Returns the comparisons among some predicates. The others are omitted, since they are checked
  /// on each row anyway.
  public static List<Comparison> among(List<BoundExpression> conditions) {
    List<Comparison> found = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      Comparison comparison = of(condition);
      if (comparison != null) {
        found.add(comparison);
      }
    }
    return found;
  }

  /// Returns a predicate as a comparison; null if it is not one.
  public static @Nullable Comparison of(BoundExpression condition) {
    return switch (condition) {
      case BoundExpression.Call(_, Function function, _, _, var arguments, _)
          when arguments.size() == 2 && BY_FUNCTION.containsKey(function.id()) ->
          compared(function, arguments.getFirst(), arguments.getLast());
      case BoundExpression.QuantifiedArray(_, Function function, boolean all, var left, var array)
          when !all && BY_FUNCTION.get(function.id()) == Kind.EQUAL && isFixed(array) ->
          new Comparison(subject(left), Kind.IN, array, Types.elementOf(array.type()));
      case BoundExpression.Call _, BoundExpression.QuantifiedArray _ -> {
        Ancestry test = Ancestry.of(condition);
        yield test != null && isFixed(test.ancestor()) && !isFixed(test.descendant())
            ? new Comparison(
                subject(test.descendant()), Kind.DESCENDANT, test.ancestor(), Types.LTREE)
            : null;
      }
      // On a row, it tests the fields.
      case BoundExpression.IsNull(_, var operand, boolean negated) when !operand.type().isRow() ->
          new Comparison(
              subject(operand), negated ? Kind.NOT_NULL : Kind.IS_NULL, null, operand.type());
      case BoundExpression.Column column when column.type().equals(Types.BOOL) ->
          new Comparison(
              subject(column),
              Kind.EQUAL,
              new BoundExpression.Constant(column.at(), Types.BOOL, -1, true),
              Types.BOOL);
      case BoundExpression.Not(_, BoundExpression.Column column) ->
          new Comparison(
              subject(column),
              Kind.EQUAL,
              new BoundExpression.Constant(column.at(), Types.BOOL, -1, false),
              Types.BOOL);
      default -> null;
    };
  }

  /// Returns an operator call as a comparison; null if it is not one.
  public static @Nullable Comparison compared(
      Function function, BoundExpression left, BoundExpression right) {
    Kind kind = BY_FUNCTION.get(function.id());
    if (kind == null) {
      return null;
    }
    if (isFixed(right) && !isFixed(left)) {
      return new Comparison(subject(left), kind, right, right.type());
    }
    if (isFixed(left) && !isFixed(right)) {
      return new Comparison(subject(right), kind.swapped(), left, left.type());
    }
    return null;
  }

  /// Returns whether an expression has the same value for all rows of the table, however often it
  /// is evaluated.
  public static boolean isFixed(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Column column -> column.levelsUp() > 0;
      case BoundExpression.Placeholder _ -> false;
      case BoundExpression.Subquery subquery -> !OuterReferences.in(subquery.query());
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          false;
      case BoundExpression _ when UserCalls.hasVolatileOperator(expression) -> false;
      default -> BoundTrees.allChildren(expression, Comparison::isFixed);
    };
  }

  /// Normalizes an expression for matching with indexes, by removing names and no-op casts.
  public static BoundExpression subject(BoundExpression expression) {
    return expression instanceof BoundExpression.Relabel relabel
            && relabel.type().physicalType() == relabel.operand().type().physicalType()
        ? subject(relabel.operand())
        : normalized(expression);
  }

  /// Returns whether keys of a type use this comparison's collation: for ordering, or for equality
  /// if it is an equality test.
  public boolean agreesWith(SqlType key) {
    return switch (kind) {
      case IS_NULL, NOT_NULL, DESCENDANT -> true;
      case EQUAL, IN -> !key.hasOutdatedKeys() && key.equatesLike(valueType);
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          !key.hasOutdatedKeys() && key.collatesLike(valueType);
    };
  }

  /// A nested change of collation is preserved, since it may change the value.
  private static BoundExpression normalized(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Relabel(_, _, _, var operand)
          when operand.type().physicalType() == expression.type().physicalType()
              && operand.type().collatesLike(expression.type()) ->
          normalized(operand);
      case BoundExpression.Column column ->
          new BoundExpression.Column(
              column.at(),
              column.type(),
              column.modifier(),
              column.levelsUp(),
              column.index(),
              "",
              "");
      default -> BoundTrees.replaceChildren(expression, Comparison::normalized);
    };
  }

  /// Returns a key that is equal for equivalent predicates. In a comparison, 1.0 and 1.00 are
  /// equivalent. So are an operator of `intarray` and the general one, wherever both have a result.
  public static Object meaning(BoundExpression condition) {
    BoundExpression plain = subject(condition);
    if (plain instanceof BoundExpression.Call test
        && ARRAY_TESTS.containsKey(test.function().implementation())) {
      return List.of(ARRAY_TESTS.get(test.function().implementation()), test.arguments());
    }
    return plain instanceof BoundExpression.Call call
            && BY_FUNCTION.containsKey(call.function().id())
            && call.arguments().getLast() instanceof BoundExpression.Constant constant
            && constant.value() != null
        ? List.of(call.function().id(), call.arguments().getFirst(), constant.value())
        : plain;
  }
}
