package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BooleanQuery;
import io.halcyon.sql.value.BooleanQuery.Connective;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.LabelPattern;
import io.halcyon.sql.value.ParsedQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/// Parses `lquery`, `ltxtquery` and `query_int`. The last two use Dijkstra's shunting yard
/// algorithm, which needs no recursion. Stateless.
public final class QueryText {
  private static final Character OPENING = '(';

  private QueryText() {}

  /// @throws SqlError 42601 if the text is malformed
  public static ParsedQuery read(SqlType type, String text) {
    if (type.equals(Types.LQUERY)) {
      return LabelPathText.readPattern(text);
    }
    LabelScanner in = new LabelScanner(text, type.name());
    return read(in, type.equals(Types.LTXTQUERY) ? QueryText::word : QueryText::integer);
  }

  private static BooleanQuery read(LabelScanner in, Function<LabelScanner, Object> operand) {
    List<Object> postfix = new ArrayList<>();
    // The connectives and opening parentheses whose operands are incomplete.
    Deque<Object> pending = new ArrayDeque<>();
    while (true) {
      ValueLimit.requireParts((long) postfix.size() + pending.size());
      if (accept(in, '!')) {
        pending.push(Connective.NOT);
      } else if (accept(in, '(')) {
        pending.push(OPENING);
      } else {
        postfix.add(operand.apply(in));
        while (accept(in, ')')) {
          complete(Connective.OR, pending, postfix);
          if (pending.poll() == null) {
            throw syntaxError("");
          }
        }
        Connective next = accept(in, '&') ? Connective.AND : accept(in, '|') ? Connective.OR : null;
        if (next == null) {
          break;
        }
        complete(next, pending, postfix);
        pending.push(next);
      }
    }
    complete(Connective.OR, pending, postfix);
    if (!in.atEnd() || !pending.isEmpty()) {
      throw syntaxError("");
    }
    return new BooleanQuery(postfix);
  }

  /// Outputs the pending connectives that bind at least as tightly as `weakest`.
  private static void complete(Connective weakest, Deque<Object> pending, List<Object> postfix) {
    while (pending.peek() instanceof Connective top && top.compareTo(weakest) >= 0) {
      postfix.add(pending.pop());
    }
  }

  private static boolean accept(LabelScanner in, char wanted) {
    var _ = in.run(next -> next == ' ');
    return in.accept(wanted);
  }

  private static Object word(LabelScanner in) {
    String word = in.run(LabelPath::isLabelCharacter);
    if (word.isEmpty()) {
      throw syntaxError("operand ");
    }
    if (word.codePointCount(0, word.length()) > LabelPath.LABEL_LENGTH_MAX) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "operand is too long");
    }
    String modifiers = LabelPathText.modifiers(in);
    if (in.sees(LabelPath::isLabelCharacter)) {
      throw syntaxError("modifiers ");
    }
    return LabelPattern.of(word, modifiers);
  }

  /// As in PostgreSQL, a number with a leading zero is octal.
  private static Object integer(LabelScanner in) {
    String sign = in.accept('-') ? "-" : "";
    String digits = in.run(next -> next >= '0' && next <= '9');
    try {
      return Integer.parseInt(sign + digits, digits.startsWith("0") ? 8 : 10);
    } catch (NumberFormatException _) {
      throw syntaxError("");
    }
  }

  private static SqlError syntaxError(String part) {
    return new SqlError(SqlState.SYNTAX_ERROR, part + "syntax error");
  }
}
