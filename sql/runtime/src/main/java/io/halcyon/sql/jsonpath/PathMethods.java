package io.halcyon.sql.jsonpath;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.NumericArithmetic;
import io.halcyon.sql.text.scalar.FloatText;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Item methods and arithmetic of paths. Stateless.
final class PathMethods {
  private static final MathContext DOUBLE_DIGITS = new MathContext(15, RoundingMode.HALF_EVEN);

  private PathMethods() {}

  /// Calls `double`, `abs`, `floor` or `ceiling`.
  static Json numeric(String name, Json item) {
    return name.equals("double")
        ? asDouble(item)
        : new Json.Numeral(rounded(name, number(name, item)));
  }

  static Json type(Json item) {
    return new Json.Text(typeName(item));
  }

  private static String typeName(Json json) {
    return switch (json) {
      case Json.Null _ -> "null";
      case Json.Bool _ -> "boolean";
      case Json.Numeral _ -> "number";
      case Json.Text _ -> "string";
      case Json.Array _ -> "array";
      case Json.Members _ -> "object";
    };
  }

  static List<Json> keyValues(Json item, long id) {
    if (!(item instanceof Json.Members(var members))) {
      throw new SqlError(
          SqlState.SQL_JSON_OBJECT_NOT_FOUND,
          "jsonpath item method .keyvalue() can only be applied to an object");
    }
    List<Json> pairs = new ArrayList<>();
    members.forEach((key, value) -> {
      SortedMap<String, Json> pair = new TreeMap<>(Json.KEY_ORDER);
      pair.put("key", new Json.Text(key));
      pair.put("value", value);
      pair.put("id", new Json.Numeral(Numeric.of(id)));
      pairs.add(new Json.Members(pair));
    });
    return pairs;
  }

  /// A number is only checked; a string is converted as by a cast from `double precision`.
  private static Json asDouble(Json item) {
    return switch (item) {
      case Json.Numeral(Numeric number) -> {
        double value = number.decimal().doubleValue();
        if (Double.isInfinite(value) || (value == 0 && number.signum() != 0)) {
          throw new SqlError(
              SqlState.NON_NUMERIC_SQL_JSON_ITEM,
              "numeric argument of jsonpath item method .double() is out of range for type double"
                  + " precision");
        }
        yield item;
      }
      case Json.Text(String text) ->
          new Json.Numeral(
              Numeric.of(new BigDecimal(finiteDouble(text), DOUBLE_DIGITS).stripTrailingZeros()));
      default ->
          throw new SqlError(
              SqlState.NON_NUMERIC_SQL_JSON_ITEM,
              "jsonpath item method .double() can only be applied to a string or numeric value");
    };
  }

  private static double finiteDouble(String text) {
    double value;
    try {
      value = FloatText.readDouble(text);
    } catch (SqlError malformed) {
      throw notDouble();
    }
    if (!Double.isFinite(value)) {
      throw notDouble();
    }
    return value;
  }

  private static SqlError notDouble() {
    return new SqlError(
        SqlState.NON_NUMERIC_SQL_JSON_ITEM,
        "string argument of jsonpath item method .double() is not a valid representation of a"
            + " double precision number");
  }

  private static Numeric number(String method, Json item) {
    if (item instanceof Json.Numeral(Numeric value)) {
      return value;
    }
    throw new SqlError(
        SqlState.NON_NUMERIC_SQL_JSON_ITEM,
        "jsonpath item method ." + method + "() can only be applied to a numeric value");
  }

  private static Numeric rounded(String method, Numeric value) {
    return switch (method) {
      case "abs" -> value.signum() < 0 ? value.negate() : value;
      case "floor" -> Numeric.of(value.decimal().setScale(0, RoundingMode.FLOOR));
      default -> Numeric.of(value.decimal().setScale(0, RoundingMode.CEILING));
    };
  }

  static Json signed(Json item, boolean negative) {
    if (item instanceof Json.Numeral(Numeric value)) {
      return negative ? new Json.Numeral(value.negate()) : item;
    }
    throw new SqlError(
        SqlState.SQL_JSON_NUMBER_NOT_FOUND,
        "operand of unary jsonpath operator " + (negative ? "-" : "+") + " is not a numeric value");
  }

  static Json arithmetic(char operator, List<Json> lefts, List<Json> rights) {
    Numeric left = single("left", operator, lefts);
    Numeric right = single("right", operator, rights);
    return new Json.Numeral(
        switch (operator) {
          case '+' -> NumericArithmetic.add(left, right);
          case '-' -> NumericArithmetic.subtract(left, right);
          case '*' -> NumericArithmetic.multiply(left, right);
          case '/' -> NumericArithmetic.divide(left, right);
          default -> NumericArithmetic.modulo(left, right);
        });
  }

  private static Numeric single(String side, char operator, List<Json> items) {
    if (items.size() == 1 && items.getFirst() instanceof Json.Numeral(Numeric value)) {
      return value;
    }
    throw new SqlError(
        SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED,
        side + " operand of jsonpath operator " + operator + " is not a single numeric value");
  }
}
