package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The options of `START_REPLICATION` that affect the messages.
///
/// Protocol versions 2 to 4 only add messages for transactions that are in progress or prepared.
/// Halcyon decodes only committed ones, so all versions get the same messages.
///
/// @param binary whether values are sent in binary format
/// @param messages whether those of `pg_logical_emit_message` are sent
public record PgOutputOptions(List<String> publications, boolean binary, boolean messages) {
  private static final int VERSION_MAX = 4;

  public PgOutputOptions {
    publications = List.copyOf(publications);
  }

  /// @param options the values by name; an option without a value has the empty text
  /// @throws SqlError if an option is missing, unknown or invalid
  public static PgOutputOptions parse(Map<String, String> options) {
    int version = version(options.getOrDefault("proto_version", "0"));
    boolean binary = false;
    boolean messages = false;
    for (Map.Entry<String, String> option : options.entrySet()) {
      String name = option.getKey();
      String value = option.getValue();
      switch (name) {
        case "proto_version", "publication_names" -> {}
        case "binary" -> binary = isOn(name, value);
        case "messages" -> messages = isOn(name, value);
        case "streaming" ->
            requireVersion(
                name, value.equalsIgnoreCase("parallel") ? 4 : isOn(name, value) ? 2 : 0, version);
        case "two_phase" -> requireVersion(name, isOn(name, value) ? 3 : 0, version);
        case "origin" -> requireAnyOrigin(value);
        default -> throw invalid("unrecognized pgoutput option: " + name);
      }
    }
    List<String> publications = QuotedName.list(options.getOrDefault("publication_names", ""));
    if (publications.contains("")) {
      throw invalid("publication_names parameter missing");
    }
    return new PgOutputOptions(publications, binary, messages);
  }

  /// Parses a Boolean option of a replication command.
  public static boolean isOn(String name, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "", "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default -> throw new SqlError(SqlState.SYNTAX_ERROR, name + " requires a Boolean value");
    };
  }

  private static int version(String text) {
    if (!text.matches("[0-9]{1,9}")) {
      throw invalid("invalid proto_version");
    }
    int version = Integer.parseInt(text);
    if (version < 1 || version > VERSION_MAX) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "client sent proto_version=%d but the server supports protocols 1 to %d"
              .formatted(version, VERSION_MAX));
    }
    return version;
  }

  private static void requireVersion(String option, int needed, int version) {
    if (version < needed) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "requested proto_version=%d does not support %s, need %d or higher"
              .formatted(version, option, needed));
    }
  }

  private static void requireAnyOrigin(String value) {
    if (value.equalsIgnoreCase("none")) {
      throw SqlError.unsupported("filtering changes by their origin");
    }
    if (!value.equalsIgnoreCase("any")) {
      throw invalid("unrecognized origin value: \"%s\"".formatted(value));
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
