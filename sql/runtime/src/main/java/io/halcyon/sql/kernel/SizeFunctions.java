package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Converts between numbers of bytes and texts such as `10 kB`.
final class SizeFunctions {
  private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB", "PB");
  private static final BigDecimal KILO = BigDecimal.valueOf(1024);
  private static final BigDecimal NEXT_UNIT_FROM = BigDecimal.valueOf(10 * 1024);
  private static final Pattern SIZE =
      Pattern.compile(
          "(?i)([-+]?(?:\\d{1,99}(?:\\.\\d{0,99})?|\\.\\d{1,99})(?:e[-+]?\\d{1,3})?)\\s*(|bytes|[kmgtp]b)");

  private SizeFunctions() {}

  static void define(KernelTable table) {
    table.one("pg_size_pretty", (Long size) -> format(BigDecimal.valueOf(size)));
    table.one(
        "pg_size_pretty_numeric",
        (Numeric size) -> size.isFinite() ? format(size.decimal()) : size + " " + UNITS.getLast());
    table.one("pg_size_bytes", SizeFunctions::parse);
  }

  private static String format(BigDecimal bytes) {
    BigDecimal shown = bytes;
    int unit = 0;
    while (shown.abs().compareTo(NEXT_UNIT_FROM) >= 0 && unit < UNITS.size() - 1) {
      unit++;
      shown = bytes.divide(KILO.pow(unit), 0, RoundingMode.HALF_UP);
    }
    return shown.toPlainString() + " " + UNITS.get(unit);
  }

  private static long parse(String text) {
    Matcher size = SIZE.matcher(text.strip());
    if (!size.matches()) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "invalid size: \"%s\"".formatted(text));
    }
    int unit =
        IntStream.range(0, UNITS.size())
            .filter(i -> UNITS.get(i).equalsIgnoreCase(size.group(2)))
            .findAny()
            .orElse(0);
    BigInteger bytes =
        new BigDecimal(size.group(1))
            .multiply(KILO.pow(unit))
            .setScale(0, RoundingMode.HALF_UP)
            .toBigInteger();
    if (bytes.bitLength() >= Long.SIZE) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "bigint out of range");
    }
    return bytes.longValue();
  }
}
