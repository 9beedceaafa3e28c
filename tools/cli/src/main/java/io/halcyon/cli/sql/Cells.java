package io.halcyon.cli.sql;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.client.SqlColumn;
import io.halcyon.client.SqlRow;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jline.utils.WCWidth;
import org.jspecify.annotations.Nullable;

/// Formats values as table cells. Stateless.
final class Cells {
  /// int8, int2, int4, oid, float4, float8, money, numeric.
  private static final Set<Integer> NUMBERS = Set.of(20, 21, 23, 26, 700, 701, 790, 1700);

  private Cells() {}

  static boolean isNumber(SqlColumn column) {
    return NUMBERS.contains(column.typeOid());
  }

  /// Returns the lines of a value.
  static List<String> lines(SqlRow row, int column) {
    @Nullable String text = row.getString(column);
    if (text == null) {
      return List.of("NULL");
    }
    return Stream.of(text.replace("\t", "        ").split("\n", -1))
        .map(ControlCharacters::oneLine)
        .toList();
  }

  /// Returns the name of a column as one line.
  static String heading(SqlColumn column) {
    return ControlCharacters.oneLine(column.name());
  }

  /// Returns the display width of a text in terminal columns.
  static int width(String text) {
    return text.codePoints().map(each -> Math.max(0, WCWidth.wcwidth(each))).sum();
  }

  static int width(List<String> lines) {
    return lines.stream().mapToInt(Cells::width).max().orElse(0);
  }

  static String padding(int width) {
    return " ".repeat(Math.max(0, width));
  }
}
