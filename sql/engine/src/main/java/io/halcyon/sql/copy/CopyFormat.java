package io.halcyon.sql.copy;

import io.halcyon.sql.ast.Option;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.text.scalar.Encoding;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How rows are written by `COPY`.
///
/// @param binary whether rows are as {@link BinaryCopy} has them; then nothing else counts
/// @param nullText what stands for NULL
/// @param quote of CSV
/// @param escape of CSV: what precedes a quote inside of quotes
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
    /// It is written, or skipped.
    PRESENT,
    /// It must name the columns that are read.
    MATCH
  }

  /// @param in whether rows are read, rather than written
  /// @param ofClient the encoding unless an option names one
  /// @throws SqlError if the options do not go together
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
          // The first has been looked at; the others need the columns, see Forced.
        }
        case "delimiter" -> delimiter = single(option);
        case "null" -> nullText = text(option);
        case "header" -> header = header(option, in);
        case "quote" -> quote = single(option);
        case "escape" -> escape = single(option);
        case "freeze" -> {
          // A wish for speed that changes nothing that can be seen.
        }
        case "encoding" ->
            encoding =
                Encoding.named(
                    text(option), "argument to option \"encoding\" must be a valid encoding name");
        default -> throw SqlError.unsupported("COPY option " + option.name());
      }
    }
    requireHeeded(options, csv);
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

  private static void requireHeeded(List<Option> options, boolean csv) {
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

  /// Returns this, unless what is written so would be read as something else.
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
