package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CustomResolver;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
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

  static long bySymbol(String text, SessionContext session) {
    return only(visible(text, session), text);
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
            visible(parts.group(1), session),
            each ->
                (each.left() == null ? 0 : each.left().declaredOid()) == left
                    && each.right().declaredOid() == right),
        text);
  }

  static @Nullable String symbol(long oid, SessionContext session) {
    CatalogView view = session.services().lastCatalogView();
    if (view != null && view.snapshot().find((int) oid) instanceof OperatorDescriptor own) {
      return name(
          own,
          Lists.map(visible(own.name(), session), Operator::id).equals(List.of(own.id())),
          view);
    }
    Operator operator = Operators.find((int) oid);
    return operator == null
        ? null
        : (named(operator.symbol()).size() > 1 ? "pg_catalog." : "") + operator.symbol();
  }

  static @Nullable String signature(long oid, SessionContext session) {
    CatalogView view = session.services().lastCatalogView();
    if (view != null && view.snapshot().find((int) oid) instanceof OperatorDescriptor own) {
      return "%s(%s,%s)"
          .formatted(
              name(own, CustomResolver.isVisible(own, view), view),
              own.left() == 0 ? "NONE" : ObjectNames.write(Types.REGTYPE, own.left(), session),
              ObjectNames.write(Types.REGTYPE, own.right(), session));
    }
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

  private static String name(OperatorDescriptor own, boolean visible, CatalogView view) {
    return (visible ? "" : QuotedName.of(view.snapshot().schemaName(own.schema())) + ".")
        + own.name();
  }

  private static List<Operator> visible(String name, SessionContext session) {
    List<Operator> all = new ArrayList<>(named(name));
    CatalogView view = session.services().lastCatalogView();
    int dot = name.lastIndexOf('.');
    List<String> schema = dot <= 0 ? List.of() : QuotedName.parts(name.substring(0, dot).strip());
    if (view != null) {
      for (boolean prefix : List.of(false, true)) {
        view.customNames()
            .operators(schema, name.substring(dot + 1).strip(), prefix)
            .forEach(each -> all.add(each.operator()));
      }
    }
    return all;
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
