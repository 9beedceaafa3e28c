package io.halcyon.sql.text.scalar;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the values of settings between units of memory or of time. Stateless.
public final class SettingUnits {
  private static final Pattern QUANTITY =
      Pattern.compile(
          "([-+]?(?:\\d{1,20}(?:\\.\\d{0,20})?|\\.\\d{1,20})(?:[eE][-+]?\\d{1,3})?)\\s*([a-zA-Z]*)");
  private static final String PAGES = "8kB";
  private static final Map<String, Long> BYTES =
      Map.of(
          "B", 1L, "kB", 1L << 10, PAGES, 1L << 13, "MB", 1L << 20, "GB", 1L << 30, "TB", 1L << 40);
  private static final Map<String, Long> MICROS =
      Map.of(
          "us",
          1L,
          "ms",
          1_000L,
          "s",
          1_000_000L,
          "min",
          60_000_000L,
          "h",
          3_600_000_000L,
          "d",
          86_400_000_000L);

  private SettingUnits() {}

  /// Converts a quantity to `unit`, which may be empty. Returns null if the text is malformed or
  /// has an incompatible unit.
  public static @Nullable BigDecimal parse(String text, String unit) {
    Matcher quantity = QUANTITY.matcher(text.strip());
    if (!quantity.matches()) {
      return null;
    }
    BigDecimal number = new BigDecimal(quantity.group(1));
    if (quantity.group(2).isEmpty()) {
      return number;
    }
    Long from = scale(unit).get(quantity.group(2));
    Long to = scale(unit).get(unit);
    return from == null || to == null
        ? null
        : number
            .multiply(BigDecimal.valueOf(from))
            .divide(BigDecimal.valueOf(to), MathContext.DECIMAL64);
  }

  /// Returns a positive value in the largest unit that keeps it whole, and any other unchanged.
  public static String format(String value, String unit) {
    Long size = scale(unit).get(unit);
    if (size == null || new BigDecimal(value).signum() <= 0) {
      return value;
    }
    BigDecimal total = new BigDecimal(value).multiply(BigDecimal.valueOf(size));
    return scale(unit).entrySet().stream()
        .filter(each -> !each.getKey().equals(PAGES))
        .filter(each -> total.remainder(BigDecimal.valueOf(each.getValue())).signum() == 0)
        .max(Map.Entry.comparingByValue())
        .map(each ->
            total.toBigInteger().divide(BigInteger.valueOf(each.getValue())) + each.getKey())
        .orElse(value + unit);
  }

  private static Map<String, Long> scale(String unit) {
    return BYTES.containsKey(unit) ? BYTES : MICROS;
  }
}
