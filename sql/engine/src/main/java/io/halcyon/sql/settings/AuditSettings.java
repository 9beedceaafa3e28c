package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a session audits on request, as pgAudit's settings say (docs/reference/audit-records.md).
///
/// @param role the role whose privileges select the audited relations; empty for none
/// @param catalog whether `classes` applies to the relations of `pg_catalog`
/// @param eachRelation whether a statement gets one record for each of its relations
/// @param statement whether a record has the statement's text
public record AuditSettings(
    Set<LogClass> classes, String role, boolean catalog, boolean eachRelation, boolean statement) {
  public static final String LOG = "pgaudit.log";
  public static final String ROLE = "pgaudit.role";
  public static final AuditSettings OFF = new AuditSettings(Set.of(), "", true, false, true);

  private static final String PREFIX = "pgaudit.";

  /// Replaces the prefix in the catalog. Releases up to 0.4.0 let any role store any name that has
  /// a dot, so only a name without one is known to come from a superuser.
  private static final String STORED_PREFIX = "pgaudit:";

  private static final String CATALOG = "pgaudit.log_catalog";
  private static final String RELATION = "pgaudit.log_relation";
  private static final String STATEMENT = "pgaudit.log_statement";
  private static final String LEVEL = "pgaudit.log_level";

  static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry(LOG, "none"),
          Map.entry(ROLE, ""),
          Map.entry(CATALOG, "on"),
          Map.entry(RELATION, "off"),
          Map.entry(STATEMENT, "on"),
          Map.entry(LEVEL, "log"),
          Map.entry("pgaudit.log_client", "off"),
          Map.entry("pgaudit.log_parameter", "off"),
          Map.entry("pgaudit.log_rows", "off"),
          Map.entry("pgaudit.log_statement_once", "off"));

  /// A class of statements in `pgaudit.log`.
  public enum LogClass {
    READ,
    WRITE,
    FUNCTION,
    ROLE,
    DDL,
    MISC,
    MISC_SET
  }

  public AuditSettings {
    classes = Set.copyOf(classes);
  }

  /// @param settings looks up a valid value; null for the default
  public static AuditSettings of(Function<String, @Nullable String> settings) {
    Function<String, String> values =
        name -> Objects.requireNonNullElse(settings.apply(name), DEFAULTS.get(name));
    String log = values.apply(LOG);
    String role = values.apply(ROLE);
    return log.equals("none") && role.isEmpty()
        ? OFF
        : new AuditSettings(
            classes(log),
            role,
            values.apply(CATALOG).equals("on"),
            values.apply(RELATION).equals("on"),
            values.apply(STATEMENT).equals("on"));
  }

  /// Returns whether a name is reserved for these settings. Only a superuser may change them.
  public static boolean isName(String name) {
    return name.regionMatches(true, 0, PREFIX, 0, PREFIX.length());
  }

  /// Returns the settings of a role, database or function as users see them. The `pgaudit` settings
  /// that an earlier release has stored are left out, and so are unknown ones with a reserved
  /// prefix.
  public static Map<String, String> fromStored(Map<String, String> stored) {
    if (!Lists.any(stored.keySet(), name -> isVoid(name) || isStoredName(name))) {
      return stored;
    }
    Map<String, String> settings = new HashMap<>(stored);
    settings.keySet().removeIf(AuditSettings::isVoid);
    return renamed(settings, AuditSettings::isStoredName, PREFIX);
  }

  private static boolean isVoid(String stored) {
    return isName(stored) || SettingValues.isReservedAndUnknown(stored);
  }

  /// The inverse of {@link #fromStored}.
  static Map<String, String> toStored(Map<String, String> settings) {
    return renamed(settings, AuditSettings::isName, STORED_PREFIX);
  }

  private static boolean isStoredName(String name) {
    return name.startsWith(STORED_PREFIX) && name.indexOf('.') < 0;
  }

  private static Map<String, String> renamed(
      Map<String, String> settings, Predicate<String> chosen, String prefix) {
    Map<String, String> all = new HashMap<>();
    settings.forEach((name, value) ->
        all.put(chosen.test(name) ? prefix + name.substring(prefix.length()) : name, value));
    return Map.copyOf(all);
  }

  /// Validates a value and returns its canonical form.
  ///
  /// @param name in lower case; {@link #isName} holds for it
  /// @throws SqlError 22023 if the value is invalid, 0A000 if it is unsupported, 42704 if there is
  ///   no such setting
  static String checked(String name, String text) {
    return switch (name) {
      case LOG -> {
        var _ = classes(text);
        yield text;
      }
      case ROLE -> text;
      case CATALOG, RELATION, STATEMENT -> SettingValues.parseBoolean(name, text);
      case LEVEL -> onlyDefault(name, text.toLowerCase(Locale.ROOT));
      case String _ when DEFAULTS.containsKey(name) ->
          onlyDefault(name, SettingValues.parseBoolean(name, text));
      default ->
          throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "unrecognized configuration parameter \"%s\"".formatted(name));
    };
  }

  private static String onlyDefault(String name, String value) {
    if (!value.equals(DEFAULTS.get(name))) {
      throw SqlError.unsupported("%s \"%s\"".formatted(name, value));
    }
    return value;
  }

  /// The words apply from left to right.
  private static Set<LogClass> classes(String text) {
    Set<LogClass> classes = EnumSet.noneOf(LogClass.class);
    if (text.isBlank()) {
      return classes;
    }
    for (String item : text.split(",", -1)) {
      String word = item.strip().toLowerCase(Locale.ROOT);
      if (word.startsWith("-")) {
        classes.removeAll(named(word.substring(1), text));
      } else {
        classes.addAll(named(word, text));
      }
    }
    return classes;
  }

  private static Set<LogClass> named(String word, String text) {
    return switch (word) {
      case "none" -> Set.of();
      case "all" -> EnumSet.allOf(LogClass.class);
      case "misc" -> Set.of(LogClass.MISC, LogClass.MISC_SET);
      case "read", "write", "function", "role", "ddl", "misc_set" ->
          Set.of(LogClass.valueOf(word.toUpperCase(Locale.ROOT)));
      default ->
          throw SettingValues.invalid(LOG, text)
              .withHint(
                  "List classes among read, write, function, role, ddl, misc, misc_set, all and"
                      + " none. A leading - removes a class.");
    };
  }
}
