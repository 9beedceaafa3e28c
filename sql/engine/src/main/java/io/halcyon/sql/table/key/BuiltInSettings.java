package io.halcyon.sql.table.key;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.text.scalar.BytesText;
import io.halcyon.sql.text.scalar.MoneyText;
import io.halcyon.sql.text.scalar.XmlText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The settings that built-in functions and the text forms of types read. It may name too many,
/// never too few. Stateless.
final class BuiltInSettings {
  static final String INTERVAL_STYLE = "intervalstyle";

  /// The settings that affect the writing of a value, but not its parsing.
  private static final Set<String> OF_OUTPUT =
      Set.of(FixedSettings.FLOAT_DIGITS, BytesText.SETTING);

  private static final Set<String> ALL =
      Set.of(
          FixedSettings.ZONE,
          FixedSettings.DATE_STYLE,
          FixedSettings.FLOAT_DIGITS,
          INTERVAL_STYLE,
          BytesText.SETTING,
          MoneyText.SETTING,
          XmlText.SETTING,
          QuotedName.QUOTE_ALL,
          Configuration.SETTING,
          Trigrams.THRESHOLD);

  private BuiltInSettings() {}

  /// Returns whether a key may record a setting: one of this class, or a custom one. The others
  /// control the session that calls its functions, as `role` does.
  static boolean isRecordable(String name) {
    return ALL.contains(name) || (name.contains(".") && SettingValues.defaultOf(name) == null);
  }

  /// Returns those that affect the text of a type's values.
  static Set<String> ofOutput(SqlType type) {
    Set<String> found = new HashSet<>();
    for (SqlType member : type.withMembers()) {
      found.addAll(ofScalar(member.isArray() ? Types.elementOf(member) : member));
    }
    return found;
  }

  /// Returns those that affect the value that a text is parsed as.
  static Set<String> ofInput(SqlType type) {
    Set<String> found = ofOutput(type);
    found.removeAll(OF_OUTPUT);
    return found;
  }

  private static Set<String> ofScalar(SqlType type) {
    return switch (type.name()) {
      case "timestamptz", "timetz", "tstzrange", "tstzmultirange" ->
          Set.of(FixedSettings.ZONE, FixedSettings.DATE_STYLE);
      case "date", "timestamp", "daterange", "datemultirange", "tsrange", "tsmultirange" ->
          Set.of(FixedSettings.DATE_STYLE);
      case "interval" -> Set.of(INTERVAL_STYLE);
      case "float4", "float8", "cube" -> Set.of(FixedSettings.FLOAT_DIGITS);
      case "bytea" -> Set.of(BytesText.SETTING);
      case "money" -> Set.of(MoneyText.SETTING);
      case "xml" -> Set.of(XmlText.SETTING);
      default -> type.category() == 'G' ? Set.of(FixedSettings.FLOAT_DIGITS) : Set.of();
    };
  }

  /// Returns those that a call of a built-in function reads.
  static Set<String> ofCall(Function function, List<SqlType> arguments, SqlType result) {
    Set<String> found = ofFunction(function);
    boolean stable = function.volatility() != Function.Volatility.IMMUTABLE;
    boolean takesAny = Lists.any(function.arguments(), each -> each.category() == 'P');
    // Some functions write their arguments as text although they are declared immutable.
    if (stable || (takesAny && holdsText(result))) {
      Set<String> ofTypes = ofInput(result);
      arguments.forEach(each -> ofTypes.addAll(ofOutput(each)));
      if (!holdsText(result) && !Lists.any(arguments, BuiltInSettings::holdsText)) {
        ofTypes.retainAll(Set.of(FixedSettings.ZONE, MoneyText.SETTING));
      }
      found.addAll(ofTypes);
    }
    return found;
  }

  private static boolean holdsText(SqlType type) {
    return type.category() == 'S'
        || List.of(Types.JSON, Types.JSONB, Types.HSTORE, Types.XML, Types.UNKNOWN).contains(type)
        || (type.isArray() && holdsText(Types.elementOf(type)));
  }

  /// Returns those that a built-in function reads whatever it is given.
  static Set<String> ofFunction(Function function) {
    Set<String> found = new HashSet<>();
    if (function.readsSettings() || function.name().equals("format")) {
      found.add(QuotedName.QUOTE_ALL);
    }
    if (function.volatility() == Function.Volatility.IMMUTABLE) {
      return found;
    }
    List<SqlType> types = new ArrayList<>(function.arguments());
    types.add(function.result());
    String implementation = function.implementation();
    if (types.contains(Types.TSVECTOR)
        || types.contains(Types.TSQUERY)
        || implementation.startsWith("ts_match")
        || function.name().equals("get_current_ts_config")) {
      found.add(Configuration.SETTING);
    }
    if (implementation.contains("similarity") || function.name().equals("show_limit")) {
      found.add(Trigrams.THRESHOLD);
    }
    if (function.name().equals("xml_is_well_formed")) {
      found.add(XmlText.SETTING);
    }
    if (function.name().endsWith("_tz")) {
      found.add(FixedSettings.ZONE);
    }
    return found;
  }
}
