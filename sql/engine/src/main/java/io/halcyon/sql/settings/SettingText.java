package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import java.util.ArrayList;
import java.util.List;

/// Turns the values in a `SET` statement into the text of a setting. Stateless.
public final class SettingText {
  private SettingText() {}

  /// Returns the value that `SET` gives a setting.
  public static String of(String name, List<Option.Value> values) {
    List<String> parts = new ArrayList<>();
    boolean list = name.equalsIgnoreCase("search_path");
    for (Option.Value value : values) {
      String part =
          switch (value) {
            case Option.Word(String word) -> word;
            case Option.Reserved(String word) -> word;
            case Option.Text(String text) -> text;
            case Option.Numeral(String text) -> text;
            case Option.TypeValue(var type) -> type.name().last();
            case Option.ObjectName(var object) -> String.join(".", object.parts());
            case Option.IntervalValue(var interval) -> offset(interval);
            default -> throw SqlError.unsupported("this value of a setting");
          };
      parts.add(list ? QuotedName.of(part) : part);
    }
    return String.join(", ", parts);
  }

  /// Returns the time zone with a fixed offset of this interval east of UTC.
  private static String offset(Expression.TypedLiteral literal) {
    Interval interval =
        (Interval) TextFormats.read(Types.INTERVAL, -1, literal.value(), SessionContext.FOR_TEXTS);
    long seconds = interval.micros() / 1_000_000;
    if (interval.months() != 0 || interval.days() != 0 || Math.abs(seconds) > 18 * 3600) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "invalid value for parameter \"TimeZone\": \"%s\"".formatted(literal.value()));
    }
    return ZoneSetting.east((int) seconds);
  }
}
