package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The names and operators that SQL may look up when it runs. This is all that can be known of a
/// quoted function body, which is bound at each call. Immutable.
final class UnboundNames {
  /// The operators that keywords imply.
  private static final Map<String, List<String>> IMPLIED =
      Map.of(
          "in", List.of("=", "<>"),
          "between", List.of("<", "<=", ">", ">="),
          "like", List.of("~~", "!~~"),
          "ilike", List.of("~~*", "!~~*"),
          "similar", List.of("~", "!~"),
          "distinct", List.of("="),
          "nullif", List.of("="),
          "case", List.of("="),
          "using", List.of("="),
          "natural", List.of("="));

  private final Set<String> names = new HashSet<>();
  private final Set<String> inStrings = new HashSet<>();
  private final Set<String> operators = new HashSet<>();
  private boolean computesConfiguration;

  UnboundNames(List<String> texts) {
    texts.forEach(text -> add(Lexer.scan(text)));
  }

  /// Returns the names in a function's body, parameter defaults and settings.
  static UnboundNames of(FunctionDescriptor function, CatalogSnapshot catalog) {
    List<String> texts =
        new ArrayList<>(Lists.map(StoredTexts.sqlOf(function), new IdNames(catalog)::words));
    texts.add(function.body());
    UnboundNames found = new UnboundNames(texts);
    function.settings().values().forEach(found::addString);
    return found;
  }

  private void add(TokenList tokens) {
    for (int i = 0; i < tokens.count(); i++) {
      String text = tokens.text(i);
      switch (tokens.kind(i)) {
        case IDENTIFIER -> {
          names.add(text);
          computesConfiguration |= text.equals("regconfig") && !isTypeOfLiteral(tokens, i);
        }
        case KEYWORD -> {
          names.add(text);
          operators.addAll(IMPLIED.getOrDefault(text, List.of()));
        }
        case SYMBOL, OPERATOR -> operators.add(text);
        case STRING -> addString(text);
        case BITS, HEX, INTEGER, NUMERIC, PARAMETER, ERROR, END -> {}
      }
    }
  }

  /// A string may be a name, or an array or row of names.
  private void addString(String value) {
    inStrings.addAll(QuotedName.parts(value));
    for (String element : value.split("[{}(),]", -1)) {
      inStrings.addAll(QuotedName.parts(element));
    }
  }

  private static boolean isTypeOfLiteral(TokenList tokens, int type) {
    int cast = type >= 2 && tokens.text(type - 2).equals("pg_catalog") ? type - 3 : type - 1;
    return tokens.kind(type + 1) == TokenKind.STRING
        || (cast > 0
            && (tokens.text(cast).equals("::") || tokens.text(cast).equals("as"))
            && tokens.kind(cast - 1) == TokenKind.STRING);
  }

  Set<String> names() {
    return Collections.unmodifiableSet(names);
  }

  /// Returns whether a name may denote a type or its array type.
  boolean hasType(String name) {
    return names.contains(name) || names.contains("_" + name);
  }

  boolean hasOperator(OperatorDescriptor operator) {
    return operators.contains(operator.name());
  }

  /// Returns whether a string may name a configuration or dictionary.
  boolean hasInString(String name) {
    return inStrings.contains(name);
  }

  /// Returns whether anything but a literal becomes a `regconfig`, and so may yield any
  /// configuration.
  boolean computesConfiguration() {
    return computesConfiguration;
  }
}
