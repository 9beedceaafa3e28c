package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The input of `regproc` and `regprocedure`. Stateless.
final class FunctionNames {
  private static final Pattern SIGNATURE =
      Pattern.compile("(?s)((?:[^(\"]++|\"[^\"]*+\")*+)\\((.*)\\)\\s*");

  private FunctionNames() {}

  /// Returns the OID of the only function of a name.
  static long byName(String text, SessionContext session) {
    Map<List<Integer>, Integer> found = visible(text, session);
    if (found.size() == 1) {
      return found.values().iterator().next();
    }
    throw found.isEmpty()
        ? missing(text)
        : new SqlError(
            SqlState.AMBIGUOUS_FUNCTION, "more than one function named \"" + text + "\"");
  }

  /// Resolves `name(types)` to the OID of a function.
  static long bySignature(String text, SessionContext session) {
    Matcher parts = SIGNATURE.matcher(text);
    if (!parts.matches()) {
      String missing = text.contains("(") ? "right" : "left";
      throw new SqlError(
          SqlState.INVALID_TEXT_REPRESENTATION, "expected a %s parenthesis".formatted(missing));
    }
    List<Integer> arguments =
        Lists.map(
            types(parts.group(2)),
            type -> ObjectNames.read(Types.REGTYPE, type.strip(), session).intValue());
    Integer found = visible(parts.group(1), session).get(arguments);
    if (found == null) {
      throw missing(text);
    }
    return found;
  }

  /// Splits a list at the commas that are outside quotes and type modifiers.
  private static List<String> types(String list) {
    List<String> types = new ArrayList<>();
    boolean quoted = false;
    int depth = 0;
    int start = 0;
    for (int i = 0; i < list.length(); i++) {
      char c = list.charAt(i);
      quoted ^= c == '"';
      depth += quoted ? 0 : c == '(' ? 1 : c == ')' ? -1 : 0;
      if (c == ',' && !quoted && depth == 0) {
        types.add(list.substring(start, i));
        start = i + 1;
      }
    }
    if (!list.isBlank()) {
      types.add(list.substring(start));
    }
    return types;
  }

  private static SqlError missing(String text) {
    return new SqlError(SqlState.UNDEFINED_FUNCTION, "function \"" + text + "\" does not exist");
  }

  /// Returns the OIDs of a name's functions by their argument types. The first in the search path
  /// hides the others.
  private static Map<List<Integer>, Integer> visible(String text, SessionContext session) {
    List<String> name = QuotedName.parts(text.strip());
    CatalogView view = session.services().lastCatalogView();
    List<Function> all =
        new ArrayList<>(view == null ? Catalog.BUILT_IN.functions(name) : view.overloads(name));
    all.addAll(SupportFunctions.orCallable(name.getLast()));
    Map<List<Integer>, Integer> visible = new LinkedHashMap<>();
    for (Function function : all) {
      if (view != null && function.isOfUsers()) {
        visible.putIfAbsent(
            view.snapshot().routines().of(function.id()).descriptor().argumentTypes(),
            function.id());
      } else if (name.size() == 1 || isIn(name.get(name.size() - 2), function, session)) {
        visible.putIfAbsent(Lists.map(function.arguments(), SqlType::declaredOid), function.id());
      }
    }
    return visible;
  }

  private static boolean isIn(String schema, Function function, SessionContext session) {
    if (SupportFunctions.orCallable(function.id()) == null) {
      // The constructor of a user-defined range type, which was found in this schema.
      return true;
    }
    Extension extension = Extension.of(function);
    return schema.equals(
        extension != null
            ? session.services().displayNames().extensionSchema(extension)
            : function.name().startsWith("_pg_") ? "information_schema" : "pg_catalog");
  }
}
