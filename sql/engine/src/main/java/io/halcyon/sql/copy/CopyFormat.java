package io.halcyon.sql.copy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The format options of a `COPY`.
///
/// @param binary whether rows use the format of {@link BinaryCopy}; the text and CSV options do not
///   apply then
/// @param nullText the text that represents NULL
/// @param quote the CSV quote character
/// @param escape the CSV character that precedes a quote inside a quoted field
public record CopyFormat(
    boolean binary,
    boolean csv,
    char delimiter,
    String nullText,
    Header header,
    char quote,
    char escape,
    Encoding encoding) {

  /// Whether the first line has the names of the columns.
  public enum Header {
    NONE,
    /// The header line is written on output and skipped on input.
    PRESENT,
    /// The header line must match the names of the columns that are read.
    MATCH
  }

  /// @param in true for `COPY FROM`, false for `COPY TO`
  /// @param ofClient the client encoding, which applies unless an option names another
  /// @throws SqlError if the options conflict
  public static CopyFormat of(List<Option> options, boolean in, Encoding ofClient) {
    boolean csv = false;
    boolean binary = false;
    for (Option option : options) {
      if (option.name().equals("format")) {
        String format = text(option).toLowerCase(Locale.ROOT);
        binary = format.equals("binary");
        csv =
            switch (format) {
              case "text", "binary" -> false;
              case "csv" -> true;

              default ->
                  throw new SqlError(
                      SqlState.INVALID_PARAMETER_VALUE,
                      "COPY format \"%s\" not recognized".formatted(format));
            };
      }
    }
    char delimiter = csv ? ',' : '\t';
    String nullText = csv ? "" : "\\N";
    Header header = Header.NONE;
    Encoding encoding = ofClient;
    char quote = '"';
    Character escape = null;
    for (Option option : options) {
      if (binary
          && List.of("delimiter", "null", "header", "quote", "escape").contains(option.name())) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "cannot specify %s in BINARY mode".formatted(option.name().toUpperCase(Locale.ROOT)));
      }
      switch (option.name()) {
        case "format", "force_quote", "force_not_null", "force_null" -> {
          // The format was handled above. The other options need the columns; see {@link
          // ForceOptions}.
        }
        case "delimiter" -> delimiter = single(option);
        case "null" -> nullText = text(option);
        case "header" -> header = header(option, in);
        case "quote" -> quote = single(option);
        case "escape" -> escape = single(option);
        case "freeze" -> {
          // FREEZE is only a performance hint, so it is ignored.
        }
        case "encoding" ->
            encoding =
                Encoding.named(
                    text(option), "argument to option \"encoding\" must be a valid encoding name");
        default -> throw SqlError.unsupported("COPY option " + option.name());
      }
    }
    requireApplicable(options, csv);
    return new CopyFormat(
            binary,
            csv,
            delimiter,
            nullText,
            header,
            quote,
            escape == null ? quote : escape,
            encoding)
        .unambiguous();
  }

  private static void requireApplicable(List<Option> options, boolean csv) {
    Set<String> seen = new HashSet<>();
    for (Option option : options) {
      if (!seen.add(option.name())) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
      if (!csv && List.of("quote", "escape").contains(option.name())) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "COPY %s available only in CSV mode".formatted(option.name()));
      }
    }
  }

  /// Returns this format. Throws if data written in it would be read back differently.
  private CopyFormat unambiguous() {
    if (delimiter == '\n' || delimiter == '\r' || (csv && delimiter == quote)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "COPY delimiter cannot be newline or the quote");
    }
    if (!csv && String.valueOf(delimiter).matches("[\\\\.a-z0-9]")) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "COPY delimiter cannot be \"%s\"".formatted(delimiter));
    }
    if (nullText.indexOf(delimiter) >= 0) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "COPY delimiter must not appear in the NULL specification");
    }
    return this;
  }

  private static String text(Option option) {
    return text(option, option.value());
  }

  static String text(Option option, Option.@Nullable Value value) {
    return switch (value) {
      case Option.Word(String word) -> word;
      case Option.Reserved(String word) -> word;
      case Option.Text(String text) -> text;
      case Option.Numeral(String text) -> text;
      case Option.TypeValue(var type) -> type.name().last();
      case null, default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR, "option \"%s\" requires a value".formatted(option.name()));
    };
  }

  private static Header header(Option option, boolean in) {
    return switch (option.value() == null ? "on" : text(option).toLowerCase(Locale.ROOT)) {
      case "true", "on", "1" -> Header.PRESENT;
      case "false", "off", "0" -> Header.NONE;
      case "match" -> {
        if (!in) {
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "cannot use \"match\" with HEADER in COPY TO");
        }
        yield Header.MATCH;
      }
      default ->
          throw new SqlError(SqlState.SYNTAX_ERROR, "header requires a Boolean value or \"match\"");
    };
  }

  private static char single(Option option) {
    String text = text(option);
    if (text.length() != 1 || text.charAt(0) > 127) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "COPY %s must be a single one-byte character".formatted(option.name()));
    }
    return text.charAt(0);
  }
}
