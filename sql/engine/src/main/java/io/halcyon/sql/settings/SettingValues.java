package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.catalog.KeyBlocks;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.VectorSettings;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.optimizer.PlanCacheMode;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.SettingUnits;
import io.halcyon.sql.text.scalar.XmlText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings and their valid values. Those in {@link #defaults} are implemented. Of PostgreSQL's
/// others, one that would change results accepts only its default, and the rest have no effect.
/// Stateless.
public final class SettingValues {
  /// The maximum age of the snapshot of a query or read-only transaction; 0 allows no staleness.
  public static final String MAX_STALENESS = "halcyon.max_staleness";

  private static final Map<String, String> DEFAULTS = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private static final Set<String> READ_ONLY =
      Set.of(
          "server_version",
          "server_version_num",
          "server_encoding",
          "in_hot_standby",
          "is_superuser",
          "integer_datetimes",
          "max_identifier_length",
          "lc_collate",
          "lc_ctype",
          "block_size",
          "max_index_keys",
          "max_prepared_transactions",
          "data_directory_mode",
          "max_replication_slots",
          "max_wal_senders",
          "wal_level");

  /// Any other value would change results or behaviour, and is refused.
  private static final Set<String> DEFAULT_ONLY =
      Set.of(
          "array_nulls",
          "exit_on_error",
          "idle_session_timeout",
          "local_preload_libraries",
          "session_preload_libraries",
          "timezone_abbreviations",
          "transform_null_equals");

  /// Defaults that differ from PostgreSQL's compiled-in ones.
  private static final Map<String, String> OVERRIDES =
      Map.of("jit", "off", "timezone_abbreviations", "Default");

  /// Settings whose values are stored in milliseconds.
  private static final Set<String> TIMES =
      Set.of("statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout");

  private static final Pattern RESERVED =
      Pattern.compile(
          "(?i)(cron|halcyon|hnsw|ivfflat|pg_stat_statements|pg_trgm|pgaudit|plpgsql)\\.");
  private static final Pattern TIME =
      Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)\\s*(d|h|min|s|ms)?");
  private static final List<String> UNITS = List.of("d", "h", "min", "s", "ms");
  private static final List<Long> UNIT_MILLIS =
      List.of(86_400_000L, 3_600_000L, 60_000L, 1_000L, 1L);

  static {
    String[] defaults = {
      "application_name",
      "",
      "backslash_quote",
      "safe_encoding",
      "block_size",
      "8192",
      "bytea_output",
      "hex",
      "check_function_bodies",
      "on",
      "client_encoding",
      "UTF8",
      "client_min_messages",
      "notice",
      "DateStyle",
      "ISO, MDY",
      "default_table_access_method",
      "heap",
      "default_tablespace",
      "",
      "default_transaction_deferrable",
      "off",
      Configuration.SETTING,
      "pg_catalog.english",
      "default_transaction_isolation",
      "serializable",
      "default_transaction_read_only",
      "off",
      "default_with_oids",
      "off",
      "extra_float_digits",
      "1",
      "idle_in_transaction_session_timeout",
      "0",
      "in_hot_standby",
      "off",
      "integer_datetimes",
      "on",
      "IntervalStyle",
      "postgres",
      "is_superuser",
      "on",
      "job_rows_per_second",
      "0",
      "lc_collate",
      "C",
      "lc_ctype",
      "C.UTF-8",
      "lc_messages",
      "C",
      "lc_monetary",
      "C",
      "lc_numeric",
      "C",
      "lc_time",
      "C",
      "lock_timeout",
      "0",
      "max_identifier_length",
      "63",
      "max_index_keys",
      "32",
      "max_prepared_transactions",
      "0",
      "password_encryption",
      "scram-sha-256",
      RuleName.SETTING,
      "",
      "role",
      "none",
      "row_security",
      "on",
      "search_path",
      "\"$user\", public",
      "server_encoding",
      "UTF8",
      "server_version",
      "15.0 (Halcyon)",
      "server_version_num",
      "150000",
      "session_authorization",
      "",
      "session_replication_role",
      "origin",
      "standard_conforming_strings",
      "on",
      "statement_timeout",
      "0",
      "TimeZone",
      "UTC",
      "transaction_deferrable",
      "off",
      "transaction_isolation",
      "serializable",
      "transaction_read_only",
      "off",
      "transaction_timeout",
      "0",
      XmlText.SETTING,
      "content",
    };
    for (int i = 0; i < defaults.length; i += 2) {
      DEFAULTS.put(defaults[i], defaults[i + 1]);
    }
    DEFAULTS.put(MAX_STALENESS, "0");
    DEFAULTS.put(KeyBlocks.SETTING, "on");
    DEFAULTS.put(Placement.SETTING, Placement.Mode.AUTO.word());
    DEFAULTS.put("data_directory_mode", "0700");
    DEFAULTS.put("max_replication_slots", Integer.toString(ReplicationSlots.SLOTS_MAX));
    DEFAULTS.put("max_wal_senders", Integer.toString(ReplicationSlots.SLOTS_MAX));
    DEFAULTS.put(Limit.TEMPORARY_BYTES.setting(), "-1");
    DEFAULTS.put("wal_level", "logical");
    DEFAULTS.put("wal_sender_timeout", "60000");
    DEFAULTS.putAll(VectorSettings.defaults());
    DEFAULTS.putAll(AuditSettings.DEFAULTS);
    DEFAULTS.put(Trigrams.THRESHOLD, Trigrams.USUAL_THRESHOLD);
  }

  private SettingValues() {}

  static Map<String, String> defaults() {
    return Collections.unmodifiableMap(DEFAULTS);
  }

  static boolean isFixed(String name) {
    return READ_ONLY.contains(name.toLowerCase(Locale.ROOT));
  }

  static void requireChangeable(String name) {
    if (isFixed(name)) {
      throw new SqlError(
          SqlState.CANT_CHANGE_RUNTIME_PARAM, "parameter \"%s\" cannot be changed".formatted(name));
    }
  }

  static boolean acceptsOnlyDefault(String name) {
    return DEFAULT_ONLY.contains(name);
  }

  /// Returns whether setting this parameter raises a "no effect" notice. Parameters that `pg_dump`
  /// sets are exempt.
  public static boolean needsNotice(String name) {
    return isIgnored(name) && !name.matches("(?i)synchronize_seqscans|escape_string_warning");
  }

  /// Returns whether a name has the prefix of Halcyon or of an extension, but is none of their
  /// settings. As a custom setting it would do nothing, in silence.
  static boolean isReservedAndUnknown(String name) {
    return name.indexOf('.') > 0
        && RESERVED.matcher(name).lookingAt()
        && defaultOf(name) == null
        && Limit.named(name) == null
        && !CronSettings.isName(name);
  }

  /// Returns whether a setting is accepted and has no effect.
  public static boolean isIgnored(String name) {
    SettingDefinition definition = SettingDefinition.find(name);
    return definition != null
        && !DEFAULTS.containsKey(name)
        && !DEFAULT_ONLY.contains(definition.name())
        && !name.equalsIgnoreCase(QuotedName.QUOTE_ALL)
        && !name.equalsIgnoreCase(PlanCacheMode.SETTING)
        && !name.equalsIgnoreCase(Settings.MAX_CONNECTIONS);
  }

  /// Returns a setting's default value, or null if there is no such setting.
  public static @Nullable String defaultOf(String name) {
    SettingDefinition definition = SettingDefinition.find(name);
    if (definition == null) {
      return DEFAULTS.containsKey(name) ? DEFAULTS.get(name) : PlpgsqlSettings.defaultOf(name);
    }
    return DEFAULTS.containsKey(name) || name.equalsIgnoreCase(Settings.MAX_CONNECTIONS)
        ? DEFAULTS.get(name)
        : OVERRIDES.getOrDefault(definition.name(), definition.initial());
  }

  /// Returns the value that is equivalent to setting `first` and then `second`. The second wins,
  /// but a `DateStyle` may name only the format or only the order.
  public static String setTwice(String name, String first, String second) {
    return name.equalsIgnoreCase("datestyle")
        ? DateStyleSetting.canonical(
            second, DateStyleSetting.canonical(first, Objects.requireNonNull(defaultOf(name))))
        : second;
  }

  /// Validates a value and returns its canonical form.
  ///
  /// @param name in lower case
  /// @param before the current value
  /// @throws SqlError 22023 if the value is invalid, 0A000 if it is unsupported
  static String checked(String name, String text, String before) {
    if (AuditSettings.isName(name)) {
      return AuditSettings.checked(name, text);
    }
    VectorSettings.requireValid(name, text);
    return switch (name) {
      case "client_encoding" ->
          Encoding.named(text, "invalid value for parameter \"client_encoding\": \"%s\"").name();
      case "datestyle" -> DateStyleSetting.canonical(text, before);
      case "timezone" -> zone(text);
      case "intervalstyle" ->
          oneOf(name, text, "postgres", "postgres_verbose", "sql_standard", "iso_8601");
      case ReplicationRole.SETTING -> oneOf(name, text, "origin", "replica", "local");
      case "password_encryption" -> only(name, text, "scram-sha-256");
      case "default_table_access_method" -> {
        if (!text.equals("heap")) {
          throw invalid(name, text)
              .withDetail("Table access method \"%s\" does not exist.".formatted(text));
        }
        yield text;
      }
      case "backslash_quote" -> {
        // The other two values are equivalent in all supported client encodings.
        String value = byDefinition(name, text, before);
        if (value.equals("off")) {
          throw SqlError.unsupported("switching off " + name);
        }
        yield value;
      }
      case "default_with_oids" -> only(name, parseBoolean(name, text), "off");
      // Every dump by PostgreSQL 17 and later switches it off.
      case "transaction_timeout" -> only(name, Long.toString(millis(name, text)), "0");
      case RuleName.SETTING -> {
        var _ = RuleName.parse(text);
        yield text;
      }

      case "standard_conforming_strings" -> onlyOn(name, text);
      case "row_security",
          KeyBlocks.SETTING,
          "enable_indexscan",
          "default_transaction_read_only",
          "default_transaction_deferrable",
          "check_function_bodies",
          "escape_string_warning",
          QuotedName.QUOTE_ALL,
          "synchronize_seqscans",
          "transaction_deferrable",
          "transaction_read_only" ->
          parseBoolean(name, text);
      case "default_transaction_isolation", "transaction_isolation" -> isolation(name, text);
      case "extra_float_digits" -> digits(text);
      // A user-defined configuration is checked by SET, and otherwise when it is used.
      case Configuration.SETTING ->
          isBuiltInConfiguration(text) ? SearchObjects.BUILT_IN.settingValue(text) : text;
      case Trigrams.THRESHOLD -> parseFraction(name, text);
      case "hnsw.iterative_scan" -> oneOf(name, text, "off", "relaxed_order", "strict_order");
      case "ivfflat.iterative_scan" -> oneOf(name, text, "off", "relaxed_order");
      case Placement.SETTING -> oneOf(name, text, "auto", "colocated", "spread");
      case MAX_STALENESS -> staleness(text);
      case "job_rows_per_second" -> count(name, text);
      case "client_min_messages" -> messageLevel(text).setting();
      case "lc_messages", "lc_monetary", "lc_numeric", "lc_time" -> text.isEmpty() ? "C" : text;
      default ->
          TIMES.contains(name)
              ? Long.toString(millis(name, text))
              : byDefinition(name, text, before);
    };
  }

  private static String byDefinition(String name, String text, String before) {
    SettingDefinition definition = SettingDefinition.find(name);
    if (definition == null) {
      return PlpgsqlSettings.defaultOf(name) == null ? text : PlpgsqlSettings.checked(name, text);
    }
    definition.requireSettable();
    String value = definition.parse(text);
    return DEFAULT_ONLY.contains(name) ? only(name, value, before) : value;
  }

  static SqlError invalid(String name, String text) {
    return new SqlError(
        SqlState.INVALID_PARAMETER_VALUE,
        "invalid value for parameter \"%s\": \"%s\"".formatted(name, text));
  }

  private static String staleness(String text) {
    long millis = millis(MAX_STALENESS, text);
    if (millis > Duration.ofDays(1).toMillis()) {
      throw invalid(MAX_STALENESS, text).withHint("Give a time of at most one day, such as '5s'.");
    }
    return SettingUnits.format(Long.toString(millis), "ms");
  }

  private static String count(String name, String text) {
    if (!text.strip().matches("[0-9]{1,9}")) {
      throw invalid(name, text).withHint("Give a whole number below a billion, or 0 for no limit.");
    }
    return Integer.valueOf(text.strip()).toString();
  }

  private static String parseFraction(String name, String text) {
    String number = text.strip();
    if (!number.matches("([0-9]{1,20}(\\.[0-9]{0,20})?|\\.[0-9]{1,20})([eE]-?[0-9]{1,2})?")
        || Double.parseDouble(number) > 1) {
      throw invalid(name, text).withHint("Give a number from 0 to 1.");
    }
    return new BigDecimal(number).stripTrailingZeros().toPlainString();
  }

  static MessageLevel messageLevel(String text) {
    MessageLevel level = MessageLevel.ofSetting(text);
    if (level == null) {
      throw invalid("client_min_messages", text);
    }
    return level;
  }

  private static String zone(String text) {
    String canonical = ZoneSetting.canonical(text);
    if (canonical == null) {
      throw invalid("TimeZone", text);
    }
    return canonical;
  }

  private static String only(String name, String text, String value) {
    if (!text.equalsIgnoreCase(value)) {
      throw SqlError.unsupported(name + " \"" + text + "\"");
    }
    return value;
  }

  static String oneOf(String name, String text, String... values) {
    String plain = text.toLowerCase(Locale.ROOT);
    if (!List.of(values).contains(plain)) {
      throw invalid(name, text).withHint("Available values: " + String.join(", ", values) + ".");
    }
    return plain;
  }

  private static String onlyOn(String name, String text) {
    if (!parseBoolean(name, text).equals("on")) {
      throw SqlError.unsupported("switching off " + name);
    }
    return "on";
  }

  static String parseBoolean(String name, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "on", "true", "yes", "1", "t", "y" -> "on";
      case "off", "false", "no", "0", "f", "n" -> "off";
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "parameter \"%s\" requires a Boolean value".formatted(name));
    };
  }

  private static String isolation(String name, String text) {
    String plain = text.toLowerCase(Locale.ROOT).strip();
    return switch (plain) {
      case "serializable", "repeatable read", "read committed", "read uncommitted" -> plain;
      default -> throw invalid(name, text);
    };
  }

  /// Parses a duration with an optional unit into milliseconds.
  public static long millis(String name, String text) {
    Matcher time = TIME.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!time.matches()) {
      throw invalid(name, text);
    }
    String unit = Objects.requireNonNullElse(time.group(2), "ms");
    return Math.round(Double.parseDouble(time.group(1)) * UNIT_MILLIS.get(UNITS.indexOf(unit)));
  }

  /// Formats a value for `SHOW`. A quantity uses the largest unit in which it is a whole number.
  public static String formatForShow(String name, String value) {
    SettingDefinition definition = SettingDefinition.find(name);
    return definition == null ? value : SettingUnits.format(value, definition.unit());
  }

  private static String digits(String text) {
    try {
      int digits = Integer.parseInt(text.strip());
      if (digits >= -15 && digits <= 3) {
        return Integer.toString(digits);
      }
    } catch (NumberFormatException e) {
      throw invalid("extra_float_digits", text);
    }
    throw invalid("extra_float_digits", text);
  }

  /// Returns the notice for a setting that {@link #isIgnored}.
  public static SqlError noEffect(String name) {
    if (SystemSettingRules.isOfRouter(name)) {
      return new SqlError(
              SqlState.SUCCESSFUL_COMPLETION,
              "parameter \"%s\" has no effect on a single session".formatted(name))
          .withHint("Use ALTER SYSTEM to change it on all routers.");
    }
    return new SqlError(
        SqlState.SUCCESSFUL_COMPLETION, "parameter \"%s\" has no effect here".formatted(name));
  }

  static boolean isBuiltInConfiguration(String name) {
    return SearchObjects.BUILT_IN.find(SearchConfigurationDescriptor.class, QuotedName.parts(name))
        != null;
  }

  /// Returns whether a setting's value must be looked up in the session's catalog.
  public static boolean namesUserConfiguration(String name, String value) {
    return name.equalsIgnoreCase(Configuration.SETTING) && !isBuiltInConfiguration(value);
  }
}
