package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.BooleanText;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The type and range of one of PostgreSQL's storage parameters (PostgreSQL manual, CREATE TABLE
/// and CREATE INDEX).
///
/// @param words the values of an enumeration
public record StorageParameter(String name, Kind kind, double min, double max, List<String> words) {
  private static final int INT_MAX = Integer.MAX_VALUE;

  public static final StorageParameter FILLFACTOR = integer("fillfactor", 10, 100);

  /// The parameters that a table and its `toast` namespace both have.
  private static final List<StorageParameter> OF_VACUUM =
      List.of(
          bool("autovacuum_enabled"),
          integer("autovacuum_vacuum_threshold", 0, INT_MAX),
          integer("autovacuum_vacuum_insert_threshold", -1, INT_MAX),
          real("autovacuum_vacuum_scale_factor", 0, 100),
          real("autovacuum_vacuum_insert_scale_factor", 0, 100),
          real("autovacuum_vacuum_cost_delay", 0, 100),
          integer("autovacuum_vacuum_cost_limit", 1, 10_000),
          integer("autovacuum_freeze_min_age", 0, 1_000_000_000),
          integer("autovacuum_freeze_max_age", 100_000, 2_000_000_000),
          integer("autovacuum_freeze_table_age", 0, 2_000_000_000),
          integer("autovacuum_multixact_freeze_min_age", 0, 1_000_000_000),
          integer("autovacuum_multixact_freeze_max_age", 10_000, 2_000_000_000),
          integer("autovacuum_multixact_freeze_table_age", 0, 2_000_000_000),
          integer("log_autovacuum_min_duration", -1, INT_MAX),
          bool("vacuum_truncate"),
          // From PostgreSQL 18, so that its dumps load.
          integer("autovacuum_vacuum_max_threshold", -1, INT_MAX),
          real("vacuum_max_eager_freeze_failure_rate", 0, 1),
          choice(
              "vacuum_index_cleanup", "on", "off", "auto", "true", "false", "yes", "no", "1", "0"));

  private static final List<StorageParameter> OF_TABLES =
      Stream.concat(
              OF_VACUUM.stream(),
              Stream.of(
                  FILLFACTOR,
                  integer("autovacuum_analyze_threshold", 0, INT_MAX),
                  real("autovacuum_analyze_scale_factor", 0, 100),
                  integer("toast_tuple_target", 128, 8160),
                  integer("parallel_workers", 0, 1024),
                  bool("user_catalog_table")))
          .toList();

  static final List<StorageParameter> OF_COLUMNS =
      List.of(
          real("n_distinct", -1, Double.MAX_VALUE),
          real("n_distinct_inherited", -1, Double.MAX_VALUE));

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

  enum Kind {
    BOOLEAN("boolean"),
    INTEGER("integer"),
    REAL("floating point"),
    ENUM("enum");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  public static StorageParameter bool(String name) {
    return new StorageParameter(name, Kind.BOOLEAN, 0, 0, List.of());
  }

  public static StorageParameter integer(String name, int min, int max) {
    return new StorageParameter(name, Kind.INTEGER, min, max, List.of());
  }

  public static StorageParameter real(String name, double min, double max) {
    return new StorageParameter(name, Kind.REAL, min, max, List.of());
  }

  /// @param words the valid values; an error message lists the first three
  public static StorageParameter choice(String name, String... words) {
    return new StorageParameter(name, Kind.ENUM, 0, 0, List.of(words));
  }

  /// Validates the parameters of a table or materialized view.
  static void requireOfTable(List<Option> options, boolean partitioned) {
    Predicate<Option> ofToast = option -> "toast".equals(option.namespace());
    require(Lists.filter(options, ofToast.negate()), partitioned ? List.of() : OF_TABLES);
    requireValues(Lists.filter(options, ofToast), OF_VACUUM);
  }

  /// @throws SqlError 22023 unless each option is one of `known`, given once, with a valid value
  public static void require(List<Option> options, List<StorageParameter> known) {
    for (Option option : options) {
      if (option.namespace() != null) {
        throw invalid("unrecognized parameter namespace \"%s\"".formatted(option.namespace()));
      }
    }
    requireValues(options, known);
  }

  /// @throws SqlError 42601 if an option of `RESET` has a value
  public static void requireNoValues(List<Option> options) {
    if (Lists.any(options, option -> option.value() != null)) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "RESET must not include values for parameters");
    }
  }

  private static void requireValues(List<Option> options, List<StorageParameter> known) {
    Set<String> seen = new HashSet<>();
    for (Option option : options) {
      StorageParameter parameter =
          known.stream()
              .filter(each -> each.name.equals(option.name()))
              .findFirst()
              .orElseThrow(() -> invalid("unrecognized parameter \"%s\"".formatted(option.name())));
      if (!seen.add(option.name())) {
        throw invalid("parameter \"%s\" specified more than once".formatted(option.name()));
      }
      parameter.requireValid(OptionText.of(option));
    }
  }

  private void requireValid(String text) {
    switch (kind) {
      case BOOLEAN -> {
        try {
          var _ = BooleanText.read(text);
        } catch (SqlError notBoolean) {
          throw malformed(text);
        }
      }
      case ENUM -> {
        if (!words.contains(text.toLowerCase(Locale.ROOT))) {
          throw malformed(text)
              .withDetail(
                  "Valid values are \"%s\", \"%s\", and \"%s\"."
                      .formatted(words.get(0), words.get(1), words.get(2)));
        }
      }
      case INTEGER, REAL -> requireInRange(text);
    }
  }

  private void requireInRange(String text) {
    if (!NUMBER.matcher(text.strip()).matches()) {
      throw malformed(text);
    }
    boolean whole = kind == Kind.INTEGER;
    double value = whole ? Math.rint(Double.parseDouble(text)) : Double.parseDouble(text);
    if (value < min || value > max) {
      String bound = whole ? "\"%.0f\"" : "\"%f\"";
      throw invalid("value %s out of bounds for option \"%s\"".formatted(text, name))
          .withDetail(
              "Valid values are between %s and %s."
                  .formatted(
                      String.format(Locale.ROOT, bound, min),
                      String.format(Locale.ROOT, bound, max)));
    }
  }

  private SqlError malformed(String text) {
    return invalid("invalid value for %s option \"%s\": %s".formatted(kind.label, name, text));
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
