package io.halcyon.sql.text;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Text of `regoper` and `regoperator`. Stateless.
final class OperatorNames {
  private static final Pattern SIGNATURE = Pattern.compile("([^(]*+)\\(([^,]*+),(.*)\\)\\s*");

  private OperatorNames() {}

  static long bySymbol(String text) {
    return only(named(text), text);
  }

  static long bySignature(String text, SessionContext session) {
    Matcher parts = SIGNATURE.matcher(text);
    if (!parts.matches()) {
      throw new SqlError(
              SqlState.INVALID_TEXT_REPRESENTATION, "expected an operator with two argument types")
          .withHint("Write NONE for the left argument of a prefix operator.");
    }
    long left = type(parts.group(2), session);
    long right = type(parts.group(3), session);
    return only(
        Lists.filter(
            named(parts.group(1)),
            each ->
                (each.left() == null ? 0 : each.left().oid()) == left
                    && each.right().oid() == right),
        text);
  }

  static @Nullable String symbol(long oid) {
    Operator operator = Operators.find((int) oid);
    return operator == null
        ? null
        : (named(operator.symbol()).size() > 1 ? "pg_catalog." : "") + operator.symbol();
  }

  static @Nullable String signature(long oid) {
    Operator operator = Operators.find((int) oid);
    return operator == null
        ? null
        : "%s(%s,%s)"
            .formatted(
                operator.symbol(), Objects.toString(operator.left(), "NONE"), operator.right());
  }

  private static long type(String name, SessionContext session) {
    return name.strip().equalsIgnoreCase("none")
        ? 0
        : ObjectNames.read(Types.REGTYPE, name.strip(), session);
  }

  private static List<Operator> named(String name) {
    String symbol = name.strip().replaceFirst("^pg_catalog\\.", "");
    return Stream.of(false, true)
        .flatMap(prefix -> Operators.named(symbol, prefix).stream())
        .toList();
  }

  private static long only(List<Operator> found, String text) {
    if (found.size() == 1) {
      return found.getFirst().id();
    }
    throw found.isEmpty()
        ? new SqlError(SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + text)
        : new SqlError(SqlState.AMBIGUOUS_FUNCTION, "more than one operator named " + text);
  }
}
