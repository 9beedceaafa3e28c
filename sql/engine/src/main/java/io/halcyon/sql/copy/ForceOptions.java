package io.halcyon.sql.copy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The column positions that the `FORCE_QUOTE`, `FORCE_NOT_NULL` and `FORCE_NULL` options of a CSV
/// `COPY` select.
///
/// @param quote the columns whose non-NULL values are always quoted
/// @param notNull the columns that are never read as NULL
/// @param nullable the columns that are read as NULL even if the NULL text is quoted
public record ForceOptions(Set<Integer> quote, Set<Integer> notNull, Set<Integer> nullable) {
  /// Parses the options.
  ///
  /// @param in true for `COPY FROM`, false for `COPY TO`
  /// @throws SqlError if an option conflicts with the format, the direction or the columns
  public static ForceOptions of(
      List<Option> options, CopyFormat format, boolean in, List<OutputColumn> columns) {
    Map<String, Set<Integer>> places = new HashMap<>();
    List<String> names = columns.stream().map(OutputColumn::name).toList();
    for (Option option : options) {
      if (option.name().startsWith("force_")) {
        require(option, format.csv(), "available only in CSV mode");
        boolean forIn = !option.name().equals("force_quote");
        require(option, in == forIn, "only available using COPY " + (forIn ? "FROM" : "TO"));
        places.put(option.name(), positions(option, names));
      }
    }
    return new ForceOptions(
        places.getOrDefault("force_quote", Set.of()),
        places.getOrDefault("force_not_null", Set.of()),
        places.getOrDefault("force_null", Set.of()));
  }

  private static void require(Option option, boolean holds, String otherwise) {
    if (!holds) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "COPY %s %s".formatted(option.name().replace('_', ' '), otherwise));
    }
  }

  private static Set<Integer> positions(Option option, List<String> names) {
    if (option.value() instanceof Option.Star && option.name().equals("force_quote")) {
      return IntStream.range(0, names.size()).boxed().collect(Collectors.toUnmodifiableSet());
    }
    if (!(option.value() instanceof Option.Items(var items))) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "argument to option \"%s\" must be a list of column names".formatted(option.name()),
          option.at());
    }
    Set<Integer> places = new HashSet<>();
    for (Option.Value item : items) {
      String name = CopyFormat.text(option, item);
      if (!names.contains(name)) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "%s column \"%s\" not referenced by COPY"
                .formatted(option.name().toUpperCase(Locale.ROOT), name));
      }
      places.add(names.indexOf(name));
    }
    return Set.copyOf(places);
  }
}
