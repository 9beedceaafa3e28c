package io.halcyon.sql.formatting;

import io.halcyon.sql.text.scalar.Spaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Parses templates for dates, times and intervals.
final class DateTimeTemplate {
  private static final Map<String, DateTimeField> FIELDS = fieldsBySpelling();
  private static final TemplateScanner.Keywords KEYWORDS =
      new TemplateScanner.Keywords(FIELDS.keySet());

  private DateTimeTemplate() {}

  sealed interface Item {}

  /// Literal text.
  ///
  /// @param separator whether it is one space or ASCII punctuation character outside quotes
  record Literal(String text, boolean separator) implements Item {}

  /// A field with its modifiers.
  ///
  /// @param fill whether `FM` precedes it
  /// @param translated whether `TM` does
  /// @param ordinal `TH` or `th` if that follows it; otherwise empty
  record Pattern(
      DateTimeField field, String spelling, boolean fill, boolean translated, String ordinal)
      implements Item {
    int width() {
      return field.width(spelling);
    }
  }

  private static Map<String, DateTimeField> fieldsBySpelling() {
    Map<String, DateTimeField> fields = new HashMap<>();
    for (DateTimeField field : DateTimeField.values()) {
      for (String spelling : field.spellings()) {
        fields.put(spelling, field);
        fields.put(LetterCase.LOWER.apply(spelling), field);
      }
    }
    fields.put("Month", DateTimeField.MONTH_NAME);
    fields.put("Mon", DateTimeField.SHORT_MONTH_NAME);
    fields.put("Day", DateTimeField.DAY_NAME);
    fields.put("Dy", DateTimeField.SHORT_DAY_NAME);
    return fields;
  }

  static List<Item> parse(String template) {
    TemplateScanner scanner = new TemplateScanner(template);
    List<Item> items = new ArrayList<>();
    while (scanner.hasMore()) {
      boolean fill = scanner.accept("FM") || scanner.accept("fm");
      boolean translated = !fill && (scanner.accept("TM") || scanner.accept("tm"));
      String spelling = scanner.keyword(KEYWORDS);
      if (spelling != null) {
        DateTimeField field = Objects.requireNonNull(FIELDS.get(spelling));
        items.add(new Pattern(field, spelling, fill, translated, suffix(scanner)));
      } else if (scanner.accept("\"")) {
        scanner
            .quoted()
            .codePoints()
            .forEach(c -> items.add(new Literal(Character.toString(c), false)));
      } else if (scanner.hasMore()) {
        String character = scanner.character();
        items.add(new Literal(character, isSeparator(character.charAt(0))));
      }
    }
    return items;
  }

  private static String suffix(TemplateScanner scanner) {
    // PostgreSQL reserves SP for spelled-out numbers and gives it no effect.
    return scanner.accept("SP")
        ? ""
        : scanner.accept("TH") ? "TH" : scanner.accept("th") ? "th" : "";
  }

  static boolean isSeparator(char c) {
    return Spaces.isSpace(c) || (c > ' ' && c < 0x7f && !Character.isLetterOrDigit(c));
  }
}
