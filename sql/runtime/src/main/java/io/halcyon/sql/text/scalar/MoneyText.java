package io.halcyon.sql.text.scalar;

import io.halcyon.sql.error.SqlError;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Text of `money`, as in the locales `C` and `en_US`: `-$1,234.50`. Other locales are refused,
/// because `12,50` would silently be read as another amount.
public final class MoneyText {
  /// The setting that names the locale.
  public static final String SETTING = "lc_monetary";

  /// The number of fraction digits.
  public static final int SCALE = 2;

  private static final Pattern LOCALES = Pattern.compile("(C|POSIX|en_(US|AU|CA|NZ))(\\..*)?");

  /// A sign may stand on either side, and a parenthesis before the amount counts as a minus. Digits
  /// after the third decimal place are ignored.
  private static final Pattern AMOUNT =
      Pattern.compile(
          "\\s*+\\$?+\\s*+(?<sign>[-+(])?+\\s*+\\$?+\\s*+(?<whole>[\\d,]*+)"
              + "(?:\\.(?<fraction>(?:,*+\\d){0,2}+,*+\\d?+)\\d*+)?+(?<rest>[-+)$\\s]*+)");

  private MoneyText() {}

  /// Returns the number of cents, rounded half away from zero.
  ///
  /// @param locale the value of {@link #SETTING}; null for `C`
  public static long read(String text, @Nullable String locale) {
    requireDollars(locale);
    Matcher parts = AMOUNT.matcher(text);
    if (!parts.matches()) {
      throw IntegerText.invalid(text, "money");
    }
    String sign = Objects.requireNonNullElse(parts.group("sign"), "+");
    boolean negative = !sign.equals("+") || parts.group("rest").contains("-");
    String fraction =
        Objects.requireNonNullElse(parts.group("fraction"), "").replace(",", "") + "000";
    String digits = parts.group("whole").replace(",", "") + fraction.substring(0, SCALE);
    int rounding = fraction.charAt(SCALE) >= '5' ? 1 : 0;
    try {
      return negative
          ? Math.subtractExact(Long.parseLong("-" + digits), rounding)
          : Math.addExact(Long.parseLong(digits), rounding);
    } catch (NumberFormatException | ArithmeticException _) {
      throw IntegerText.outOfRange(text, "money");
    }
  }

  /// @param locale the value of {@link #SETTING}; null for `C`
  public static String write(long cents, @Nullable String locale) {
    requireDollars(locale);
    StringBuilder text = new StringBuilder(BigDecimal.valueOf(cents, SCALE).abs().toPlainString());
    for (int at = text.indexOf(".") - 3; at > 0; at -= 3) {
      text.insert(at, ',');
    }
    return (cents < 0 ? "-$" : "$") + text;
  }

  private static void requireDollars(@Nullable String locale) {
    if (locale != null && !locale.equals("C") && !LOCALES.matcher(locale).matches()) {
      throw SqlError.unsupported("the text of type money with %s \"%s\"".formatted(SETTING, locale))
          .withHint("Set %s to \"C\", or cast through numeric.".formatted(SETTING));
    }
  }
}
