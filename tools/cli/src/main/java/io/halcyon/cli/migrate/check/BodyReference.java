package io.halcyon.cli.migrate.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A function, relation or type that the text of a function's body names. It is recognized by the
/// tokens around it, so dynamic SQL and the types of variables are missed.
///
/// @param schema empty if the body gives none
record BodyReference(String schema, String name, boolean isCall) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "--[^\\n]*+|/\\*.*?\\*/|'[^']*+'|(?:\"[^\"]*+\")++|[\\p{L}_][\\p{L}\\d_$]*+|::|\\S",
          Pattern.DOTALL);
  private static final Pattern NAME = Pattern.compile("[\"\\p{L}_].*", Pattern.DOTALL);
  private static final Set<String> BEFORE_RELATION_OR_TYPE = Set.of("from", "join", "::");

  static List<BodyReference> in(String body) {
    List<String> tokens = new ArrayList<>(List.of("", ""));
    TOKEN
        .matcher(body)
        .results()
        .map(MatchResult::group)
        .filter(token -> !token.startsWith("--") && !token.startsWith("/*"))
        .map(token -> token.startsWith("\"") ? token : token.toLowerCase(Locale.ROOT))
        .forEach(tokens::add);
    tokens.add("");
    List<BodyReference> references = new ArrayList<>();
    for (int i = 2; i < tokens.size() - 1; i++) {
      String before = tokens.get(i - 1);
      String after = tokens.get(i + 1);
      if (!NAME.matcher(tokens.get(i)).matches() || after.equals(".")) {
        continue;
      }
      String name = unquote(tokens.get(i));
      if (after.equals("(") && !before.equals("::")) {
        String schema = before.equals(".") ? unquote(tokens.get(i - 2)) : "";
        references.add(new BodyReference(schema, name, true));
      } else if (BEFORE_RELATION_OR_TYPE.contains(before)
          && !tokens.get(i - 2).equals("distinct")) {
        references.add(new BodyReference("", name, false));
      }
    }
    return references;
  }

  private static String unquote(String name) {
    return name.length() > 1 && name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }
}
