package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Text of `numeric`.
public final class NumericText {
  /// PostgreSQL's limits on the digits before and after the decimal point.
  public static final int WHOLE_DIGITS_MAX = 131_072;

  public static final int SCALE_MAX = 16_383;

  /// Any number of this many digits fits a `long`.
  private static final int LONG_DIGITS = 18;

  private NumericText() {}

  /// Reads a decimal number, `NaN` or an infinity.
  public static Numeric read(String text) {
    Numeric plain = plain(text);
    if (plain != null) {
      return plain;
    }
    String trimmed = Spaces.trim(text);
    switch (trimmed.toLowerCase(Locale.ROOT)) {
      case "nan" -> {
        return Numeric.NAN;
      }
      case "infinity", "inf", "+infinity", "+inf" -> {
        return Numeric.INFINITY;
      }
      case "-infinity", "-inf" -> {
        return Numeric.MINUS_INFINITY;
      }
      default -> {
        // a number
      }
    }
    if (!isNumber(trimmed)) {
      throw IntegerText.invalid(text, "numeric");
    }
    return Numeric.of(bounded(trimmed));
  }

  /// Reads a short text that has only digits, a point and a sign; null for any other.
  private static @Nullable Numeric plain(String text) {
    if (text.length() > LONG_DIGITS) {
      return null;
    }
    long unscaled = 0;
    int digits = 0;
    int point = -1;
    for (int at = sign(text, 0); at < text.length(); at++) {
      char c = text.charAt(at);
      if (Spaces.isDigit(c)) {
        unscaled = unscaled * 10 + (c - '0');
        digits++;
      } else if (c == '.' && point < 0) {
        point = digits;
      } else {
        return null;
      }
    }
    return digits == 0
        ? null
        : Numeric.of(text.charAt(0) == '-' ? -unscaled : unscaled, point < 0 ? 0 : digits - point);
  }

  private static BigDecimal bounded(String text) {
    int mark = Math.max(text.indexOf('e'), text.indexOf('E'));
    if (mark >= 0) {
      String exponent = text.substring(mark + 1).replaceFirst("^[+-]?0*", "");
      // Far out of range; BigDecimal must not expand it.
      if (exponent.length() > 6) {
        throw overflow();
      }
    }
    // Parsing takes time quadratic in the number of digits.
    if (text.length() > 2 * (WHOLE_DIGITS_MAX + SCALE_MAX)) {
      throw overflow();
    }
    BigDecimal value = new BigDecimal(text);
    if (value.signum() != 0 && (long) value.precision() - value.scale() > WHOLE_DIGITS_MAX) {
      throw overflow();
    }
    if (value.scale() > SCALE_MAX) {
      throw overflow();
    }
    return value.scale() < 0 ? value.setScale(0) : value;
  }

  /// Returns the error of a result that has too many digits.
  public static SqlError overflow() {
    return new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
  }

  /// Returns whether a text is digits with at most one point, an optional sign and an optional
  /// exponent.
  public static boolean isNumber(String text) {
    int at = sign(text, 0);
    int whole = digits(text, at);
    int end = whole;
    if (end < text.length() && text.charAt(end) == '.') {
      end = digits(text, end + 1);
    }
    boolean anyDigit = whole > at || end > whole + 1;
    if (!anyDigit) {
      return false;
    }
    if (end < text.length() && (text.charAt(end) == 'e' || text.charAt(end) == 'E')) {
      int first = sign(text, end + 1);
      end = digits(text, first);
      if (end == first) {
        return false;
      }
    }
    return end == text.length();
  }

  private static int sign(String text, int at) {
    boolean signed = at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+');
    return signed ? at + 1 : at;
  }

  private static int digits(String text, int at) {
    int end = at;
    while (end < text.length() && Spaces.isDigit(text.charAt(end))) {
      end++;
    }
    return end;
  }
}
