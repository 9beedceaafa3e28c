package io.halcyon.sql.formatting;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.DateTimeTemplate.Item;
import io.halcyon.sql.formatting.DateTimeTemplate.Literal;
import io.halcyon.sql.formatting.DateTimeTemplate.Pattern;
import io.halcyon.sql.text.scalar.Spaces;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the input of `to_date` and `to_timestamp` by a template.
///
/// The template consists of fields with gaps of literal text between them. Without `FX`, spaces
/// around fields are ignored and a separator may be missing. The input may end before the template
/// does.
public final class DateTimeReader {
  private final FieldInput input;
  private final List<Item> items;
  private final FieldValues values;
  private int index;
  private boolean fixedFormat;

  /// The parsed value.
  ///
  /// @param days since 2000-01-01, not range-checked
  /// @param time microseconds since midnight
  /// @param offset in seconds east of Greenwich; null if the input has none
  /// @param precision the number of fractional digits to round the seconds to
  public record Result(long days, long time, @Nullable Integer offset, int precision) {}

  private DateTimeReader(String text, String template) {
    input = new FieldInput(text);
    items = DateTimeTemplate.parse(template);
    values = new FieldValues(text);
  }

  public static Result read(String text, String template) {
    return new DateTimeReader(text, template).read();
  }

  private Result read() {
    while (index < items.size() && input.hasMore()) {
      boolean surplus = fixedFormat ? skipExactGap() : skipLooseGap();
      if (index < items.size() && items.get(index) instanceof Pattern pattern) {
        index++;
        field(pattern, surplus && input.follows('-'));
      }
    }
    return values.resolve();
  }

  private boolean skipExactGap() {
    for (; literal() != null; index++) {
      input.skip(1);
    }
    endIfExhausted();
    return false;
  }

  /// Skips to the next field; returns whether the input had more characters there than the
  /// template.
  private boolean skipLooseGap() {
    if (index == 0 && isFixedFormat()) {
      return false;
    }
    boolean atStart = index == 0;
    int surplus = input.skipSpaces();
    for (Literal literal = literal(); literal != null; index++, literal = literal()) {
      // A non-separator matches any character, including a space that was already skipped.
      boolean present =
          literal.separator() ? DateTimeTemplate.isSeparator(input.peek()) : surplus <= 0;
      input.skip(present ? 1 : 0);
      surplus -= present ? 0 : 1;
    }
    if (!atStart || index > 0) {
      endIfExhausted();
    }
    return surplus + (isFixedFormat() ? 0 : input.skipSpaces()) > 0;
  }

  private void endIfExhausted() {
    index = input.hasMore() ? index : items.size();
  }

  private @Nullable Literal literal() {
    return index < items.size() && items.get(index) instanceof Literal literal ? literal : null;
  }

  private boolean isFixedFormat() {
    return index < items.size()
        && items.get(index) instanceof Pattern pattern
        && pattern.field() == DateTimeField.FIXED_FORMAT;
  }

  /// @param afterMinus whether the gap has consumed a minus that the template does not account for
  private void field(Pattern pattern, boolean afterMinus) {
    values.requireOneCalendar(pattern.field());
    switch (pattern.field()) {
      case FIXED_FORMAT -> fixedFormat = true;
      case ZONE_NAME, OFFSET ->
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "formatting field \"%s\" is only supported in to_char".formatted(pattern.spelling()));
      case ZONE_HOURS -> {
        char sign = input.peek();
        boolean signed = sign == '+' || sign == '-' || sign == ' ';
        input.skip(signed ? 1 : 0);
        values.setWest(signed ? sign == '-' : afterMinus);
        values.set(pattern, integer(pattern), 0);
      }
      case ZONE_MINUTES -> values.set(pattern, integer(pattern), 0);
      default -> {
        if (pattern.field().words().isEmpty()) {
          int start = input.position();
          boolean comma = pattern.field() == DateTimeField.YEAR_WITH_COMMA;
          int value = comma ? input.yearWithComma() : integer(pattern);
          values.set(pattern, value, input.position() - start);
          input.skip(pattern.ordinal().length());
        } else {
          values.set(pattern, input.word(pattern), 0);
        }
      }
    }
  }

  /// A number has a fixed width only if nothing else separates it from the following digits.
  private int integer(Pattern pattern) {
    boolean digitsFollow =
        index < items.size()
            && switch (items.get(index)) {
              case Pattern next -> next.field().startsWithDigit();
              case Literal next -> Spaces.isDigit(next.text().charAt(0));
            };
    return digitsFollow && !pattern.fill() && pattern.ordinal().isEmpty()
        ? input.fixedWidthInteger(pattern)
        : input.integer(pattern);
  }
}
