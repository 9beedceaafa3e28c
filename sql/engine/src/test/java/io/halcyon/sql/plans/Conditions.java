package io.halcyon.sql.plans;

import java.util.stream.Stream;

/// Conditions of the kinds that planners have rules for, over the columns of {@link Tables}. None
/// can fail, whatever it is computed for.
final class Conditions {
  private final SeededChoices dice;

  Conditions(SeededChoices dice) {
    this.dice = dice;
  }

  /// Returns the name of a column of numbers.
  String number() {
    return dice.any("id", "id", "g", "a", "a", "b", "r");
  }

  /// Returns one about a row.
  ///
  /// @param depth how many may stand within each other
  String of(String row, int depth) {
    if (depth == 0 || dice.oneIn(2)) {
      return plain(row);
    }
    String one = of(row, depth - 1);
    return switch (dice.below(8)) {
      case 0 -> "(%s) %s".formatted(one, dice.any("IS NOT TRUE", "IS FALSE", "IS NULL", "= false"));
      case 1, 2, 3 -> "(%s OR %s)".formatted(one, of(row, depth - 1));
      default -> one + " AND " + of(row, depth - 1);
    };
  }

  /// Returns one that leaves some dozens of rows at most.
  String narrow(String row) {
    int from = dice.below(Tables.IDS);
    return dice.oneIn(3)
        ? "%s.id IN (%s)".formatted(row, values("id"))
        : "%s.id BETWEEN %d AND %d".formatted(row, from, from + dice.any(0, 9, 45));
  }

  private String plain(String row) {
    String name = number();
    String column = row + "." + name;
    String value = value(name);
    String other = number();
    String order = dice.any("<", "<=", ">", ">=");
    return switch (dice.below(16)) {
      case 0, 1 -> column + " = " + value;
      case 2, 3 ->
          dice.oneIn(4) ? value + " " + order + " " + column : column + " " + order + " " + value;
      case 4 ->
          "%s %sBETWEEN %s AND %3$s + %d"
              .formatted(column, dice.any("", "", "NOT "), value, dice.any(0, 3, 40, 900));
      case 5 -> "%s %s (%s)".formatted(column, dice.any("IN", "IN", "NOT IN"), values(name));
      case 6 -> column + dice.any(" IS NULL", " IS NOT NULL");
      case 7 ->
          "%s %s %s"
              .formatted(column, dice.any("<>", "IS DISTINCT FROM", "IS NOT DISTINCT FROM"), value);
      case 8 ->
          "(%s, %s.%s) %s (%s, %s)"
              .formatted(column, row, other, dice.any(order, order, "="), value, value(other));
      case 9 ->
          "(%1$s %2$s %3$s OR %1$s = %3$s AND %4$s.%5$s %2$s %6$s)"
              .formatted(column, dice.any("<", ">"), value, row, other, value(other));
      case 10 -> "%s = coalesce(%s, %1$s)".formatted(column, dice.any(value, "NULL::int"));
      case 11 -> "%s %% %d = %d".formatted(column, dice.any(3, 97, 997), dice.below(3));
      case 12 -> "%s.a + %1$s.b %s %d".formatted(row, dice.any("=", order), dice.below(120));
      case 13 -> "%s %s %s.%s".formatted(column, dice.any("=", order), row, other);
      default -> text(row);
    };
  }

  private String text(String row) {
    int number = dice.below(dice.any(60, 600));
    return row
        + dice.any(
                ".k LIKE 'k?%'",
                ".k LIKE '%?'",
                ".k = 'k?'",
                ".k > 'k?'",
                ".k <= 'k?'",
                ".c = 'c?'",
                ".c < 'c?'",
                ".k ~ '^k?'",
                ".k ~ '^k?[0-4]$'",
                ".k ~ '^k?*1|7$'",
                ".c NOT LIKE 'c?_'")
            .replace("?", Integer.toString(number));
  }

  private String values(String column) {
    return String.join(
        ", ", Stream.generate(() -> value(column)).limit(dice.any(1, 3, 20)).toList());
  }

  private String value(String column) {
    int bound =
        switch (column) {
          case "g" -> 12;
          case "a" -> 101;
          case "b" -> 31;
          default -> Tables.IDS;
        };
    int value = dice.below(bound);
    return switch (dice.below(40)) {
      case 0 -> "NULL::int";
      case 1 -> value + ".5";
      case 2 -> value + "::bigint";
      case 3 -> "(SELECT " + value + ")";
      default -> Integer.toString(value);
    };
  }

  /// Returns an equality by which a row has few partners.
  String key(String left, String right) {
    return dice.any(
            "L.id = R.id",
            "L.id = R.id",
            "L.r = R.id",
            "R.r = L.id",
            "L.k = R.k",
            "L.id + 3 = R.id",
            "L.id = R.id AND L.g = R.g",
            "L.r = R.r AND L.b = R.b")
        .replace("L.", left + ".")
        .replace("R.", right + ".");
  }

  /// Returns a relation between rows for which all pairs may have to be tried, or that has many.
  String loose(String left, String right) {
    return dice.any(
            "L.a = R.a",
            "L.g = R.g AND L.b = R.b",
            "L.c = R.c AND R.id < L.id",
            "R.id BETWEEN L.id - 2 AND L.id + 4",
            "L.id BETWEEN R.id AND R.id + R.g",
            "R.id > L.r AND R.id <= L.r + L.a",
            "(R.id = L.id OR R.r = L.id)",
            "(R.id = L.r OR R.a = L.a AND R.g = 3)",
            "R.id = ANY (ARRAY[L.id, L.r, L.a])",
            "L.id IN (R.r, R.id + 1)",
            "R.a IS NOT DISTINCT FROM L.a AND R.g = L.g",
            "R.id < L.a")
        .replace("L.", left + ".")
        .replace("R.", right + ".");
  }
}
