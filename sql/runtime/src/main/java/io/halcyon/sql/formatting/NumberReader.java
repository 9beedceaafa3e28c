package io.halcyon.sql.formatting;

import static io.halcyon.sql.formatting.NumberSymbol.ANCHORED_SIGN;
import static io.halcyon.sql.formatting.NumberSymbol.BRACKETS;
import static io.halcyon.sql.formatting.NumberSymbol.FILL;
import static io.halcyon.sql.formatting.NumberSymbol.MINUS;
import static io.halcyon.sql.formatting.NumberSymbol.PLUS;
import static io.halcyon.sql.formatting.NumberSymbol.POINT;
import static io.halcyon.sql.formatting.NumberSymbol.SIGN;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.NumberTemplate.Item;
import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// `to_number`. Each item of the template consumes the input that it would have written. A digit
/// position skips a non-digit character. Used once.
public final class NumberReader {
  /// The significant digits of the factor by which `V` divides.
  private static final int SHIFT_SCALE = 16;

  private final NumberTemplate template;
  private final String text;
  private final StringBuilder whole = new StringBuilder();
  private final StringBuilder fraction = new StringBuilder();
  private boolean afterPoint;
  private String sign = "";
  private int at;

  private NumberReader(String text, NumberTemplate template) {
    this.text = text;
    this.template = template;
  }

  /// Returns null for an empty template.
  public static @Nullable Numeric read(String text, String format) {
    if (format.isEmpty()) {
      return null;
    }
    NumberReader reader = new NumberReader(text, NumberTemplate.of(format));
    if (reader.template.has(NumberSymbol.EXPONENT)) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "\"EEEE\" not supported for input");
    }
    if (reader.template.has(NumberSymbol.ROMAN)) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "\"RN\" not supported for input");
    }
    reader.template.items().forEach(reader::item);
    return reader.value();
  }

  private void item(Item item) {
    switch (item.symbol()) {
      case NINE, ZERO, POINT -> place(item.symbol() != POINT);
      case COMMA -> at += peek() == ',' && !template.has(FILL) ? 1 : 0;
      case CURRENCY -> skipDecoration(1);
      case ORDINAL -> skipDecoration(template.has(POINT) ? 0 : 2);
      case MINUS -> skipDecoration(acceptSign("-") ? 0 : 1);
      case PLUS -> skipDecoration(acceptSign("+") ? 0 : 1);
      case SIGN -> skipDecoration(acceptSign("+-") ? 0 : 1);
      case TEXT -> skip();
      default -> {}
    }
  }

  /// Consumes one position of the number, with the padding and the signs that go with it.
  private void place(boolean digit) {
    at += peek() == ' ' ? 1 : 0;
    if (digit && sign.isEmpty() && !hasDigits()) {
      var _ = acceptSign(template.has(BRACKETS) ? "+-<" : "+-");
    }
    boolean consumed = acceptDigitOrPoint();
    if (sign.isEmpty() && hasDigits()) {
      if (consumed ? template.has(ANCHORED_SIGN) : template.hasFloatingSign()) {
        consumed |= acceptSign("+-");
      }
    }
    if (!consumed) {
      skip();
    }
  }

  private boolean acceptDigitOrPoint() {
    char c = peek();
    if (c == '.' && template.has(POINT) && !afterPoint) {
      afterPoint = true;
    } else if (Spaces.isDigit(c)
        && (!afterPoint || fraction.length() < template.fractionDigits())) {
      (afterPoint ? fraction : whole).append(c);
    } else {
      return false;
    }
    at++;
    return true;
  }

  private boolean acceptSign(String signs) {
    char c = peek();
    if (signs.indexOf(c) < 0) {
      return false;
    }
    sign = c == '+' ? "+" : "-";
    at++;
    return true;
  }

  /// Skips characters that cannot belong to a number.
  private void skipDecoration(int countMax) {
    for (int i = 0; i < countMax && "0123456789.,+-".indexOf(peek()) < 0; i++) {
      skip();
    }
  }

  private void skip() {
    at = at < text.length() ? text.offsetByCodePoints(at, 1) : at;
  }

  private char peek() {
    return at < text.length() ? text.charAt(at) : 0;
  }

  private boolean hasDigits() {
    return !whole.isEmpty() || !fraction.isEmpty();
  }

  private Numeric value() {
    String digits = whole + (fraction.isEmpty() ? "" : "." + fraction);
    BigDecimal value = NumericText.read((sign.isEmpty() ? " " : sign) + digits).decimal();
    int places = template.wholeDigits();
    if (value.abs().compareTo(BigDecimal.ONE.scaleByPowerOfTen(places)) >= 0) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "numeric field overflow")
          .withDetail(
              "A field with precision %d, scale %d must round to an absolute value less than %s."
                  .formatted(
                      places + value.scale(), value.scale(), places == 0 ? "1" : "10^" + places));
    }
    return Numeric.of(
        template.has(NumberSymbol.SHIFT)
            ? value
                .movePointLeft(template.shift())
                .setScale(Math.max(SHIFT_SCALE, template.shift()))
            : value);
  }
}
