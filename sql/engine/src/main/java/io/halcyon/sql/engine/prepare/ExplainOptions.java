package io.halcyon.sql.engine.prepare;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The options of `EXPLAIN`.
///
/// @param verbose whether to show the plan's output columns
/// @param traffic whether to show the shard requests, which replace PostgreSQL's buffer counts
public record ExplainOptions(
    boolean analyze,
    boolean verbose,
    boolean costs,
    boolean timing,
    boolean summary,
    boolean traffic,
    boolean json) {
  /// @throws SqlError if an option is unknown, invalid or unsupported
  static ExplainOptions of(MaintenanceStatement.Explain explain) {
    boolean analyze = false;
    boolean verbose = false;
    boolean buffers = false;
    boolean costs = true;
    @Nullable Boolean timing = null;
    @Nullable Boolean summary = null;
    boolean json = false;
    for (Option option : explain.options()) {
      switch (option.name()) {
        case "analyze" -> analyze = flag(option);
        case "costs" -> costs = flag(option);
        case "timing" -> timing = flag(option);
        case "summary" -> summary = flag(option);
        case "verbose" -> verbose = flag(option);
        case "buffers" -> buffers = flag(option);
        case "settings", "wal" -> {
          if (flag(option)) {
            throw SqlError.unsupported(
                "EXPLAIN option " + option.name().toUpperCase(Locale.ROOT), option.at());
          }
        }
        case "format" -> json = json(option);
        default ->
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "unrecognized EXPLAIN option \"%s\"".formatted(option.name()),
                option.at());
      }
    }
    if (timing != null && timing && !analyze) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "EXPLAIN option TIMING requires ANALYZE");
    }
    boolean summed = summary == null ? analyze : summary;
    return new ExplainOptions(
        analyze,
        verbose,
        costs,
        timing == null ? analyze : timing,
        summed,
        analyze && (summed || buffers),
        json);
  }

  private static boolean flag(Option option) {
    return switch (word(option)) {
      case "", "on", "true", "1" -> true;
      case "off", "false", "0" -> false;
      default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "%s requires a Boolean value".formatted(option.name()),
              option.at());
    };
  }

  private static boolean json(Option option) {
    return switch (word(option)) {
      case "text" -> false;
      case "json" -> true;
      case "xml", "yaml" ->
          throw SqlError.unsupported(
              "EXPLAIN in format " + word(option).toUpperCase(Locale.ROOT), option.at());
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "unrecognized value for EXPLAIN option \"format\": \"%s\"".formatted(word(option)),
              option.at());
    };
  }

  private static String word(Option option) {
    return switch (option.value()) {
      case null -> "";
      case Option.Word(String word) -> word.toLowerCase(Locale.ROOT);
      case Option.Reserved(String word) -> word.toLowerCase(Locale.ROOT);
      case Option.Text(String text) -> text.toLowerCase(Locale.ROOT);
      case Option.Numeral(String text) -> text;
      case Option.TypeValue(var type) -> type.name().last();
      case Option.ObjectName(var name) -> name.last();
      default -> "?";
    };
  }

  public List<OutputColumn> columns() {
    return List.of(new OutputColumn("QUERY PLAN", json ? Types.JSON : Types.TEXT, -1));
  }
}
