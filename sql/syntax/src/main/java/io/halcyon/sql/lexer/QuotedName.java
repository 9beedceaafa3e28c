package io.halcyon.sql.lexer;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Quotes identifiers for SQL, like `quote_ident`. Stateless.
public final class QuotedName {
  /// The setting with which `quote_ident` and `format` quote every name.
  public static final String QUOTE_ALL = "quote_all_identifiers";

  private QuotedName() {}

  /// Returns the name, quoted if necessary.
  public static String of(String name) {
    boolean plain = name.matches("[a-z_][a-z0-9_]*");
    if (plain) {
      @Nullable Keyword keyword = Keywords.of(name);
      plain = keyword == null || keyword.kind() == KeywordKind.UNRESERVED;
    }
    return plain ? name : always(name);
  }

  /// Returns a name in quotes.
  public static String always(String name) {
    return "\"" + name.replace("\"", "\"\"") + "\"";
  }

  /// Returns a name of several parts as SQL.
  public static String joined(List<String> parts) {
    return parts.stream().map(QuotedName::of).collect(Collectors.joining("."));
  }

  /// Returns the name of an object as SQL, with its schema unless that is on a search path.
  public static String along(List<String> path, String schema, String name) {
    return path.contains(schema) ? of(name) : joined(List.of(schema, name));
  }

  /// Splits a qualified name as the lexer would: `shop."Order"` has two parts.
  public static List<String> parts(String name) {
    return split(name, '.');
  }

  /// Splits a list of names as the lexer would: `Shop, "A,b"` yields `shop` and `A,b`.
  public static List<String> list(String text) {
    return split(text, ',');
  }

  private static List<String> split(String text, char separator) {
    List<String> names = new ArrayList<>();
    int start = 0;
    boolean quoted = false;
    for (int i = 0; i <= text.length(); i++) {
      if (i == text.length() || (!quoted && text.charAt(i) == separator)) {
        names.add(unquoted(text.substring(start, i).trim()));
        start = i + 1;
      } else if (text.charAt(i) == '"') {
        quoted = !quoted;
      }
    }
    return names;
  }

  private static String unquoted(String text) {
    StringBuilder name = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quoted && text.startsWith("\"\"", i)) {
        name.append(text.charAt(++i));
      } else if (c == '"') {
        quoted = !quoted;
      } else {
        name.append(quoted ? c : Characters.lower(c));
      }
    }
    return name.toString();
  }
}
