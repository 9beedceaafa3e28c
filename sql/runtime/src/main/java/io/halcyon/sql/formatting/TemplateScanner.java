package io.halcyon.sql.formatting;

import io.halcyon.sql.error.ValueLimit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the keywords and the literal text of a template. Used once.
final class TemplateScanner {
  private final String template;
  private int at;

  /// The spellings of a template's keywords. The longest match wins.
  static final class Keywords {
    private final Map<Character, List<String>> byInitial;

    Keywords(Collection<String> spellings) {
      byInitial =
          spellings.stream()
              .sorted(Comparator.comparingInt(String::length).reversed())
              .collect(Collectors.groupingBy(spelling -> spelling.charAt(0)));
    }
  }

  TemplateScanner(String template) {
    ValueLimit.requireParts(template.length());
    this.template = template;
  }

  boolean hasMore() {
    return at < template.length();
  }

  boolean accept(String word) {
    boolean found = template.startsWith(word, at);
    at += found ? word.length() : 0;
    return found;
  }

  /// Consumes and returns the next keyword; null if literal text or the end is next.
  @Nullable String keyword(Keywords keywords) {
    if (hasMore()) {
      for (String spelling : keywords.byInitial.getOrDefault(template.charAt(at), List.of())) {
        if (accept(spelling)) {
          return spelling;
        }
      }
    }
    return null;
  }

  /// Reads the text in double quotes whose opening quote is consumed.
  String quoted() {
    StringBuilder text = new StringBuilder();
    while (hasMore() && !accept("\"")) {
      at += template.charAt(at) == '\\' && at + 1 < template.length() ? 1 : 0;
      text.append(template.charAt(at++));
    }
    return text.toString();
  }

  /// Reads one character outside quotes, where a backslash escapes only a double quote.
  String character() {
    if (accept("\\\"")) {
      return "\"";
    }
    int start = at;
    at = template.offsetByCodePoints(at, 1);
    return template.substring(start, at);
  }
}
