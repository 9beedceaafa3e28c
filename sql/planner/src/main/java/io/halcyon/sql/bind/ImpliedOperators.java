package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes out the operators that a keyword implies, so that they can have a schema. The result may
/// have an operand several times.
///
/// @param operators returns the name of the operator with a symbol
public record ImpliedOperators(Function<String, OperatorName> operators) {
  private static final Position AT = ExplicitForms.GENERATED;

  /// Returns the operands that {@link #of} may evaluate more often than PostgreSQL would.
  public static List<Expression> repeatedIn(Expression expression) {
    return switch (expression) {
      case Expression.InList in -> List.of(in.operand());
      case Expression.Between test ->
          test.symmetric() ? List.of(test.operand(), test.low(), test.high()) : List.of();
      case Expression.DistinctFrom test -> List.of(test.left(), test.right());
      case Expression.Case branches -> Stream.ofNullable(branches.operand()).toList();
      case Expression.SpecialCall call -> call.arguments().subList(0, 1);
      default -> List.of();
    };
  }

  /// Returns null if the expression implies no operator.
  public @Nullable Expression of(Expression expression) {
    return switch (expression) {
      case Expression.InQuery(_, var operand, var query, boolean negated) -> {
        var any = new Expression.QuantifiedQuery(AT, operand, operators.apply("="), false, query);
        yield negated ? new Expression.Not(AT, any) : any;
      }
      case Expression.InList in -> among(in);
      case Expression.Like like -> like(like);
      case Expression.Between between -> between(between);
      case Expression.DistinctFrom distinct -> distinct(distinct);
      case Expression.Case(_, Expression operand, var whens, var otherwise) when operand != null ->
          new Expression.Case(
              AT,
              null,
              Lists.map(
                  whens, each -> when(compared(operand, "=", each.condition()), each.result())),
              otherwise);
      case Expression.SpecialCall(_, SpecialForm form, var both) when form == SpecialForm.NULLIF ->
          new Expression.Case(
              AT,
              null,
              List.of(
                  when(compared(both.getFirst(), "=", both.getLast()), new Expression.Null(AT))),
              both.getFirst());
      default -> null;
    };
  }

  private Expression.When when(Expression condition, Expression result) {
    return new Expression.When(AT, condition, result);
  }

  private Expression compared(Expression left, String symbol, Expression right) {
    return new Expression.Binary(AT, operators.apply(symbol), left, right);
  }

  private Expression joined(boolean all, List<Expression> tests) {
    return tests.size() == 1
        ? tests.getFirst()
        : all ? new Expression.And(AT, tests) : new Expression.Or(AT, tests);
  }

  private Expression among(Expression.InList in) {
    return joined(
        in.negated(),
        Lists.map(in.items(), item -> compared(in.operand(), in.negated() ? "<>" : "=", item)));
  }

  private Expression like(Expression.Like like) {
    List<Expression> arguments =
        Stream.concat(Stream.of(like.pattern()), Stream.ofNullable(like.escape())).toList();
    String symbol =
        switch (like.kind()) {
          case LIKE -> "~~";
          case ILIKE -> "~~*";
          case SIMILAR -> "~";
        };
    Expression pattern =
        like.kind() == Expression.PatternKind.SIMILAR
            ? builtIn("similar_to_escape", arguments)
            : like.escape() == null ? like.pattern() : builtIn("like_escape", arguments);
    return compared(like.operand(), (like.negated() ? "!" : "") + symbol, pattern);
  }

  private Expression between(Expression.Between between) {
    Expression forwards = range(between, between.low(), between.high());
    return between.symmetric()
        ? joined(
            between.negated(), List.of(forwards, range(between, between.high(), between.low())))
        : forwards;
  }

  private Expression range(Expression.Between between, Expression low, Expression high) {
    boolean outside = between.negated();
    return joined(
        !outside,
        List.of(
            compared(between.operand(), outside ? "<" : ">=", low),
            compared(between.operand(), outside ? ">" : "<=", high)));
  }

  private Expression distinct(Expression.DistinctFrom test) {
    if (test.left() instanceof Expression.Row left
        && test.right() instanceof Expression.Row right) {
      List<Expression> fields = new ArrayList<>();
      for (Expression field : left.fields()) {
        Expression other = right.fields().get(fields.size());
        fields.add(distinct(new Expression.DistinctFrom(AT, field, other, test.negated())));
      }
      return joined(test.negated(), fields);
    }
    Expression equal = compared(test.left(), "=", test.right());
    return new Expression.Case(
        AT,
        builtIn("num_nulls", List.of(test.left(), test.right())),
        List.of(
            when(
                new Expression.IntegerLiteral(AT, 0),
                test.negated() ? equal : new Expression.Not(AT, equal)),
            when(
                new Expression.IntegerLiteral(AT, 1),
                new Expression.BooleanLiteral(AT, !test.negated()))),
        new Expression.BooleanLiteral(AT, test.negated()));
  }

  /// Returns a call of a built-in function.
  public static Expression builtIn(String function, List<Expression> arguments) {

    return new Expression.Call(
        AT,
        new QualifiedName(AT, List.of("pg_catalog", function)),
        new Expression.Arguments(
            Expression.CallQuantifier.NONE, arguments, false, List.of(), false),
        null,
        null);
  }
}
