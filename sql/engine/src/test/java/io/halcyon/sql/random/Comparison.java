package io.halcyon.sql.random;

import io.halcyon.sql.answer.Answer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Judges two answers to one query: PostgreSQL's, and ours.
final class Comparison {
  static final String ALIKE = "alike";
  static final String DIFFERENT = "different";

  /// Where one of equal values stands for all, nothing says which.
  private static final Pattern REPRESENTED =
      Pattern.compile("DISTINCT|GROUP BY|UNION|INTERSECT|EXCEPT|max\\(|min\\(|greatest|least|mode");

  private static final Comparator<List<@Nullable String>> ANY_ORDER =
      Comparator.comparing(row -> String.join("\t", row.stream().map(Answer::escaped).toList()));

  private Comparison() {}

  /// Returns {@link #ALIKE}, {@link #DIFFERENT}, or why a difference is right.
  static String judge(String sql, boolean ordered, Answer theirs, Answer ours) {
    Answer.Failure wanted = theirs.error();
    Answer.Failure got = ours.error();
    if (wanted != null || got != null) {
      return errors(sql, wanted, got);
    }
    if (!theirs.columns().equals(ours.columns())) {
      boolean modifier = unmodified(theirs).equals(unmodified(ours));
      return modifier
          ? "modifier of a type that PostgreSQL takes from a folded constant"
          : DIFFERENT;
    }
    List<List<@Nullable String>> left = new ArrayList<>(theirs.rows());
    List<List<@Nullable String>> right = new ArrayList<>(ours.rows());
    if (!ordered) {
      left.sort(ANY_ORDER);
      right.sort(ANY_ORDER);
    }
    if (left.equals(right)) {
      return ALIKE;
    }
    List<List<@Nullable String>> leftValues = values(theirs);
    List<List<@Nullable String>> rightValues = values(ours);
    if (!ordered) {
      leftValues.sort(ANY_ORDER);
      rightValues.sort(ANY_ORDER);
    }
    if (!leftValues.equals(rightValues)) {
      return DIFFERENT;
    }
    return theirs.columns().stream().anyMatch(column -> column.endsWith(" double precision"))
        ? "last digits of floats"
        : REPRESENTED.matcher(sql).find() ? "which of equal values stands for all" : DIFFERENT;
  }

  private static String errors(
      String sql, Answer.@Nullable Failure wanted, Answer.@Nullable Failure got) {
    if (wanted != null && got != null && wanted.sqlState().equals(got.sqlState())) {
      return ALIKE;
    }
    if ((wanted == null || isOfData(wanted)) && (got == null || isOfData(got))) {
      return got == null
          ? "a value that fails is not computed by Halcyon"
          : wanted == null
              ? "a value that fails is not computed by PostgreSQL"
              : "which of two values that fail is computed first";
    }
    if (got != null && got.sqlState().equals("0A000")) {
      return "refused: " + got.message();
    }
    if (got != null && got.sqlState().equals("57014")) {
      return "too slow: a subquery that looks at the row around it is run once a row";
    }
    if (wanted == null || got == null) {
      return DIFFERENT;
    }
    if (wanted.sqlState().equals("42P21") && got.sqlState().equals("42P22")) {
      return "which of two conflicts of collations is found first";
    }
    if (wanted.sqlState().equals("XX000")) {
      return "an internal error of PostgreSQL";
    }
    // PostgreSQL looks at all cells before it looks at what columns they are for.
    boolean twoSlips =
        sql.matches("(WITH c AS \\(|)(INSERT|UPDATE|MERGE) .*")
            && wanted.position() != got.position()
            && wanted.position() * got.position() != 0;
    return twoSlips ? "which of two wrong values of a change is found first" : DIFFERENT;
  }

  private static boolean isOfData(Answer.Failure failure) {
    return failure.sqlState().startsWith("22")
        || failure.sqlState().startsWith("23")
        || failure.sqlState().equals("21000")
        || failure.message().startsWith("removing elements from multidimensional arrays");
  }

  private static List<String> unmodified(Answer answer) {
    return answer.columns().stream()
        .map(column -> column.replaceAll("\\([0-9,]+\\)", "").replace("bpchar", "character"))
        .toList();
  }

  /// Returns rows whose numbers are written as their values, floats with twelve digits.
  private static List<List<@Nullable String>> values(Answer answer) {
    List<List<@Nullable String>> rows = new ArrayList<>();
    for (List<@Nullable String> row : answer.rows()) {
      List<@Nullable String> cells = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        String cell = row.get(i);
        String type = answer.columns().get(i);
        cells.add(cell == null ? null : value(cell, type));
      }
      rows.add(cells);
    }
    return rows;
  }

  private static String value(String cell, String column) {
    boolean number = cell.matches("-?[0-9.]+(e[-+][0-9]+)?");
    if (column.endsWith(" double precision") && number) {
      return "%.11e"
          .formatted(Double.parseDouble(cell))
          .replace("-0.00000000000e", "0.00000000000e");
    }
    if (column.contains(" numeric") && number) {
      return new BigDecimal(cell).stripTrailingZeros().toPlainString();
    }
    return column.contains(" character(") || column.endsWith(" bpchar") ? cell.strip() : cell;
  }
}
