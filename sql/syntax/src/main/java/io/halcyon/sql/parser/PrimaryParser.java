package io.halcyon.sql.parser;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Expression.ColumnRef;
import io.halcyon.sql.ast.Expression.Row;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.TokenKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses primary expressions (`c_expr`): constants, columns, calls and parenthesized expressions.
final class PrimaryParser {
  /// The number of chain links that each of several consecutive opening parentheses counts as.
  private static final int PARENTHESIS_LINKS = 8;

  private final Grammar grammar;
  private final Cursor cursor;
  private final Names names;

  PrimaryParser(Grammar grammar) {
    this.grammar = grammar;
    this.cursor = grammar.cursor;
    this.names = grammar.names;
  }

  /// The contents of parentheses where both queries and expressions are allowed.
  sealed interface Parenthesized {
    /// A query.
    record OfQuery(Query query) implements Parenthesized {}

    /// One or more expressions.
    record OfExpressions(List<Expression> expressions) implements Parenthesized {}
  }

  /// @param restricted whether to leave `OVERLAPS`, an operator between rows, unconsumed
  Expression primary(boolean restricted) {
    Position at = cursor.position();
    return switch (cursor.kind()) {
      case INTEGER -> new Expression.IntegerLiteral(at, Integer.parseInt(cursor.take()));
      case NUMERIC -> new Expression.NumericLiteral(at, cursor.take());
      case STRING -> new Expression.StringLiteral(at, cursor.take());
      case BITS -> new Expression.BitLiteral(at, cursor.take(), false);
      case HEX -> new Expression.BitLiteral(at, cursor.take(), true);
      case PARAMETER -> accessors(at, parameter(at));
      case IDENTIFIER -> named(at);
      case KEYWORD -> keyword(at, restricted);
      case SYMBOL -> {
        if (!cursor.at("(")) {
          throw cursor.unexpected();
        }
        yield fromParentheses(at, parenthesized(), restricted);
      }
      case OPERATOR, ERROR, END -> throw cursor.unexpected();
    };
  }

  private Expression parameter(Position at) {
    try {
      int number = Integer.parseInt(cursor.text());
      cursor.advance();
      return new Expression.Parameter(at, number);
    } catch (NumberFormatException tooLarge) {
      throw cursor.error(
          SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + cursor.text(), at);
    }
  }

  private Expression keyword(Position at, boolean restricted) {
    if (cursor.at("row", "(")) {
      cursor.advance();
      cursor.advance();
      List<Expression> fields = cursor.at(")") ? List.of() : names.list(grammar.expressions::parse);
      cursor.expect(")");
      return overlaps(new Row(at, fields, true), restricted);
    }
    if (grammar.types.atConstantType()) {
      return grammar.types.constant();
    }
    Expression special = grammar.calls.special(at);
    if (special != null) {
      return special;
    }
    return switch (cursor.text()) {
      case "null" -> {
        cursor.advance();
        yield new Expression.Null(at);
      }
      case "true", "false" -> new Expression.BooleanLiteral(at, cursor.take().equals("true"));
      case "case" -> caseExpression(at);
      case "array" -> array(at);
      case "exists" -> cursor.ahead(1, "(") ? exists(at) : named(at);
      case "unique" -> {
        if (cursor.ahead(1, "(")) {
          throw cursor.error(
              SqlState.FEATURE_NOT_SUPPORTED, "UNIQUE predicate is not yet implemented", at);
        }
        throw cursor.unexpected();
      }
      default -> named(at);
    };
  }

  private Expression exists(Position at) {
    cursor.advance();
    return new Expression.Exists(at, grammar.queries.parenthesized());
  }

  private Expression array(Position at) {
    cursor.advance();
    if (cursor.at("(")) {
      return new Expression.ArrayQuery(at, grammar.queries.parenthesized());
    }
    return arrayElements(at);
  }

  private Expression arrayElements(Position at) {
    cursor.expect("[");
    cursor.enter();
    List<Expression> elements = List.of();
    if (cursor.at("[")) {
      elements = names.list(() -> arrayElements(cursor.position()));
    } else if (!cursor.at("]")) {
      elements = names.list(grammar.expressions::parse);
    }
    cursor.leave();
    cursor.expect("]");
    return new Expression.ArrayConstructor(at, elements);
  }

  private Expression caseExpression(Position at) {
    cursor.advance();
    @Nullable Expression operand = cursor.at("when") ? null : grammar.expressions.parse();
    List<Expression.When> whens = new ArrayList<>();
    do {
      Position whenAt = cursor.position();
      cursor.expect("when");
      Expression condition = grammar.expressions.parse();
      cursor.expect("then");
      whens.add(new Expression.When(whenAt, condition, grammar.expressions.parse()));
    } while (cursor.at("when"));
    @Nullable Expression otherwise = cursor.accept("else") ? grammar.expressions.parse() : null;
    cursor.expect("end");
    return new Expression.Case(at, operand, List.copyOf(whens), otherwise);
  }

  /// Reads an expression that starts with a name: a column, a call, or a literal of a named type.
  private Expression named(Position at) {
    boolean column = names.atColumnId();
    boolean function = names.atTypeFunctionName();
    if (!column && !function) {
      throw cursor.unexpected();
    }
    String first = cursor.take();
    if (!column || !cursor.at(".")) {
      if (function && cursor.at("(")) {
        return grammar.calls.call(new QualifiedName(at, List.of(first)));
      }
      if (function && cursor.kind() == TokenKind.STRING) {
        return grammar.calls.typedLiteral(new QualifiedName(at, List.of(first)), List.of());
      }
      if (!column) {
        throw cursor.unexpected();
      }
      return accessors(at, new ColumnRef(at, List.of(first), false));
    }
    return path(at, first);
  }

  private Expression path(Position at, String first) {
    List<String> parts = new ArrayList<>(3);
    parts.add(first);
    while (cursor.accept(".")) {
      if (cursor.accept("*")) {
        requireLast();
        return new ColumnRef(at, List.copyOf(parts), true);
      }
      parts.add(names.columnLabel());
    }
    QualifiedName name = new QualifiedName(at, List.copyOf(parts));
    if (cursor.at("(")) {
      return grammar.calls.call(name);
    }
    if (cursor.kind() == TokenKind.STRING) {
      return grammar.calls.typedLiteral(name, List.of());
    }
    return accessors(at, new ColumnRef(at, name.parts(), false));
  }

  private void requireLast() {
    if (cursor.atAny(".", "[")) {
      throw cursor.failure("improper use of \"*\"");
    }
  }

  private Expression accessors(Position at, Expression base) {
    if (!cursor.atAny(".", "[")) {
      return base;
    }
    return new Expression.Indirection(at, base, path());
  }

  /// Reads `.name`, `.*`, `[index]` and `[lower:upper]`, as many as there are.
  List<Accessor> path() {
    List<Accessor> path = new ArrayList<>(2);
    while (cursor.atAny(".", "[")) {
      if (cursor.accept("[")) {
        path.add(subscript());
      } else {
        cursor.advance();
        if (cursor.accept("*")) {
          requireLast();
          path.add(new Accessor.AllFields());
        } else {
          path.add(new Accessor.Field(names.columnLabel()));
        }
      }
    }
    return List.copyOf(path);
  }

  private Accessor subscript() {
    cursor.enter();
    @Nullable Expression lower = cursor.at(":") ? null : grammar.expressions.parse();
    Accessor accessor;
    if (lower != null && !cursor.at(":")) {
      accessor = new Accessor.Element(lower);
    } else {
      cursor.expect(":");
      accessor = new Accessor.Slice(lower, cursor.at("]") ? null : grammar.expressions.parse());
    }
    cursor.expect("]");
    cursor.leave();
    return accessor;
  }

  private Expression fromParentheses(Position at, Parenthesized inner, boolean restricted) {
    return switch (inner) {
      case Parenthesized.OfQuery(Query query) ->
          accessors(at, new Expression.ScalarQuery(at, query));
      case Parenthesized.OfExpressions(List<Expression> list) ->
          list.size() == 1
              ? accessors(at, list.getFirst())
              : overlaps(new Row(at, list, false), restricted);
    };
  }

  private Expression overlaps(Row left, boolean restricted) {
    Position at = cursor.position();
    if (restricted || !cursor.accept("overlaps")) {
      return left;
    }
    requirePair(left);
    if (!(primary(true) instanceof Row right)) {
      throw cursor.unexpected();
    }
    requirePair(right);
    return new Expression.Overlaps(at, left, right);
  }

  private void requirePair(Row row) {
    if (row.fields().size() != 2) {
      throw cursor.invalid("wrong number of parameters on side of OVERLAPS expression", row.at());
    }
  }

  /// Reads `(…)`, which may contain a query or expressions, without backtracking. A query in inner
  /// parentheses may turn out to be an operand of a set operation or of an expression, and parsing
  /// then continues from it.
  Parenthesized parenthesized() {
    cursor.expect("(");
    cursor.enter();
    // Query builders write lists as (((a OR b) OR c) OR d): those are read in a loop.
    Deque<Position> opened = new ArrayDeque<>();
    int levels = 0;
    while (cursor.at("(")) {
      levels += cursor.flatLink(opened.size() * PARENTHESIS_LINKS);
      opened.push(cursor.position());
      cursor.advance();
    }
    Parenthesized result =
        grammar.queries.atQuery()
            ? new Parenthesized.OfQuery(grammar.queries.query())
            : new Parenthesized.OfExpressions(names.list(grammar.expressions::parse));
    while (!opened.isEmpty()) {
      cursor.expect(")");
      Parenthesized inner = result;
      result = continued(opened.pop(), inner);
      if (!isFlat(inner, result)) {
        cursor.link();
        levels++;
      }
    }
    cursor.unlink(levels);
    cursor.leave();
    cursor.expect(")");
    return result;
  }

  /// Returns whether the text after a parenthesized part only extends its operator chain, adding no
  /// depth.
  private static boolean isFlat(Parenthesized inner, Parenthesized whole) {
    return inner instanceof Parenthesized.OfExpressions(var before)
        && whole instanceof Parenthesized.OfExpressions(var after)
        && before.size() == 1
        && after.size() == 1
        && switch (after.getFirst()) {
          case Expression.And _ -> before.getFirst() instanceof Expression.And;
          case Expression.Or _ -> before.getFirst() instanceof Expression.Or;
          case Expression.Binary link -> link.left() instanceof Expression.Binary;
          default -> false;
        };
  }

  /// Reads the rest of a parenthesized construct whose first element was itself parenthesized.
  private Parenthesized continued(Position at, Parenthesized inner) {

    if (inner instanceof Parenthesized.OfQuery(Query query)) {
      if (cursor.at(")")) {
        return inner;
      }
      if (grammar.queries.atContinuation()) {
        return new Parenthesized.OfQuery(grammar.queries.continueFrom(query));
      }
    }
    Expression first = grammar.expressions.continueFrom(fromParentheses(at, inner, false));
    if (!cursor.at(",")) {
      return new Parenthesized.OfExpressions(List.of(first));
    }
    List<Expression> items = new ArrayList<>();
    items.add(first);
    while (cursor.accept(",")) {
      items.add(grammar.expressions.parse());
    }
    return new Parenthesized.OfExpressions(List.copyOf(items));
  }
}
