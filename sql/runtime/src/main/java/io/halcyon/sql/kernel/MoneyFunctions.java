package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.MoneyText;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.LongSupplier;

/// Functions, operators and casts of `money`, except its comparison operators.
public final class MoneyFunctions {
  private static final long CENTS = 100;

  private MoneyFunctions() {}

  static void define(KernelTable table) {
    table.two("cash_pl", (Long a, Long b) -> add(a, b));
    table.two("cash_mi", (Long a, Long b) -> exact("money", () -> Math.subtractExact(a, b)));
    for (String type : List.of("int2", "int4", "int8")) {
      table.two("cash_mul_" + type, (Long a, Number b) -> times(a, b.longValue()));
      table.two(type + "_mul_cash", (Number a, Long b) -> times(b, a.longValue()));
      table.two("cash_div_" + type, (Long a, Number b) -> divided(a, b.longValue()));
    }
    for (String type : List.of("flt4", "flt8")) {
      table.two("cash_mul_" + type, (Long a, Double b) -> rounded(a.doubleValue() * b));
      table.two(type + "_mul_cash", (Double a, Long b) -> rounded(a * b.doubleValue()));
      table.two("cash_div_" + type, (Long a, Double b) -> rounded(ratio(a, b)));
    }
    table.two("cash_div_cash", (Long a, Long b) -> ratio(a, b.doubleValue()));
    table.two("cash_cmp", (Long a, Long b) -> Long.compare(a, b));
    table.two("cashlarger", (Long a, Long b) -> Math.max(a, b));
    table.two("cashsmaller", (Long a, Long b) -> Math.min(a, b));
    for (String cast : List.of("int4_cash", "int8_cash")) {
      table.one(
          cast, (Number a) -> exact("bigint", () -> Math.multiplyExact(a.longValue(), CENTS)));
    }
    table.one("numeric_cash", MoneyFunctions::ofNumeric);
    table.one("cash_numeric", (Long a) -> Numeric.of(BigDecimal.valueOf(a, MoneyText.SCALE)));
  }

  /// @throws SqlError 22003 if the sum overflows
  public static long add(long a, long b) {
    return exact("money", () -> Math.addExact(a, b));
  }

  private static long times(long cents, long factor) {
    return exact("money", () -> Math.multiplyExact(cents, factor));
  }

  /// Truncates toward zero.
  private static long divided(long cents, long divisor) {
    if (divisor == 0) {
      throw Failures.divisionByZero();
    }
    return exact("money", () -> Math.divideExact(cents, divisor));
  }

  private static double ratio(long cents, double divisor) {
    if (divisor == 0) {
      throw Failures.divisionByZero();
    }
    return (double) cents / divisor;
  }

  /// Rounds half to even.
  private static long rounded(double cents) {
    double whole = Math.rint(cents);
    if (Double.isNaN(whole) || whole < -0x1p63 || whole >= 0x1p63) {
      throw Failures.outOfRange("money");
    }
    return (long) whole;
  }

  private static long ofNumeric(Numeric amount) {
    if (!amount.isFinite()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot convert %s to bigint".formatted(amount.isNan() ? "NaN" : "infinity"))
          .from(SqlError.Origin.CONVERSION);
    }
    BigDecimal rounded = amount.decimal().setScale(MoneyText.SCALE, RoundingMode.HALF_UP);
    return exact("bigint", () -> rounded.unscaledValue().longValueExact());
  }

  /// @param type names the result in the error
  private static long exact(String type, LongSupplier result) {
    try {
      return result.getAsLong();
    } catch (ArithmeticException _) {
      throw Failures.outOfRange(type);
    }
  }
}
