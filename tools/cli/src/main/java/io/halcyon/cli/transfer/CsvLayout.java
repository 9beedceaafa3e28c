package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.transfer.CsvRows.Dialect;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the header of a CSV file, and with it the delimiter: the first row that names the key's
/// column. Above it may be a `sep=` line, empty rows and titles, which have fewer cells than the
/// header. Reads no further than the header.
final class CsvLayout {
  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');
  private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=([^\"\r\n])\"?[,;\\s]*");
  private static final int TITLE_LINES_MAX = 100;

  /// The header, with its text as it is written.
  record Found(long line, String text, Dialect dialect, List<String> cells) {}

  private final TextInput input;
  private final ImportOptions options;
  private final List<Found> above = new ArrayList<>();
  private List<Character> delimiters;

  private CsvLayout(TextInput input, ImportOptions options) {
    this.input = input;
    this.options = options;
    Character given = options.delimiter();
    this.delimiters = given == null ? DELIMITERS : List.of(given);
  }

  /// @throws InvalidInputException if there is no header, or it is uncertain which row it is
  static Found find(TextInput input, ImportOptions options) throws IOException {
    return new CsvLayout(input, options).header();
  }

  private Found header() throws IOException {
    long last = options.headerLine() > 0 ? options.headerLine() : input.line() + TITLE_LINES_MAX;
    while (input.line() <= last) {
      long line = input.line();
      String text = line < options.headerLine() ? physicalLine() : row();
      if (text == null) {
        break;
      }
      Matcher declared = DECLARATION.matcher(text);
      if (above.isEmpty() && declared.matches()) {
        delimiters =
            options.delimiter() == null ? List.of(declared.group(1).charAt(0)) : delimiters;
      } else if (line >= options.headerLine()) {
        List<Found> readings = readings(line, text, delimiters);
        Optional<Found> header = widest(readings.stream().filter(this::namesKey).toList());
        if (header.isPresent()) {
          skipTitles(header.get());
          return header.get();
        }
        if (!text.isBlank()) {
          above.add(
              widest(readings)
                  .orElse(new Found(line, text, new Dialect(',', false), List.of(text.strip()))));
        }
      }
    }
    throw noHeader();
  }

  private @Nullable String physicalLine() throws IOException {
    return input.readLineWithEnd(TextInput.LINE_CHARS_MAX);
  }

  /// Returns the text of the next row: several lines if a quoted name has line breaks.
  private @Nullable String row() throws IOException {
    long line = input.line();
    String text = physicalLine();
    // An unmatched quote may be an inch sign. In that case the line parses as a row with some
    // delimiter.
    if (text == null || quotes(text) % 2 == 0 || !endsWithinQuotes(line, text)) {
      return text;
    }
    StringBuilder row = new StringBuilder(text);
    for (String more = physicalLine(); more != null; more = physicalLine()) {
      if (row.append(more).length() > TextInput.LINE_CHARS_MAX) {
        break;
      }
      if (quotes(more) % 2 == 1) {
        return row.toString();
      }
    }
    throw new InvalidInputException(line, "a quoted field does not end");
  }

  private boolean endsWithinQuotes(long line, String text) throws IOException {
    return readings(line, text, delimiters).size() < delimiters.size();
  }

  private static long quotes(String text) {
    return text.chars().filter(c -> c == '"').count();
  }

  /// Parses a row with each delimiter, omitting the delimiters for which it is malformed.
  private static List<Found> readings(long line, String text, List<Character> delimiters)
      throws IOException {
    List<Found> readings = new ArrayList<>();
    for (char delimiter : delimiters) {
      Dialect dialect = new Dialect(delimiter, isPadded(text, delimiter));
      try {
        List<String> cells = new CsvRows(Reader.of(text), line, dialect).next();
        readings.add(new Found(line, text, dialect, cells == null ? List.of() : cells));
      } catch (InvalidInputException notThisDelimiter) {
        // If no delimiter fits, the row is reported as one that lacks the key's column.
      }
    }
    return readings;
  }

  /// Returns whether there are delimiters, and a blank follows each.
  private static boolean isPadded(String text, char delimiter) {
    String unquoted = text.replaceAll("\"[^\"]*+\"", "\"");
    return delimiter != ' '
        && unquoted.contains(delimiter + " ")
        && unquoted.strip().replace(delimiter + " ", "").indexOf(delimiter) < 0;
  }

  private boolean namesKey(Found row) {
    return !CsvHeader.matches(row.cells(), options.keys().field()).isEmpty();
  }

  /// Returns the first of the rows with the most cells.
  private static Optional<Found> widest(List<Found> rows) {
    return rows.stream().max(Comparator.comparingLong(CsvLayout::width));
  }

  private static long width(Found row) {
    return row.cells().stream().filter(cell -> !cell.isBlank()).count();
  }

  private void skipTitles(Found header) throws IOException {
    List<Long> titles = new ArrayList<>();
    for (Found row : above) {
      List<Character> delimiter = List.of(header.dialect().delimiter());
      long width =
          widest(readings(row.line(), row.text(), delimiter)).map(CsvLayout::width).orElse(1L);
      if (width >= width(header)) {
        throw new InvalidInputException(
            row.line(),
            "no column \"%s\" in %s; if the header is line %d, give --header-line %3$d"
                .formatted(options.keys().field(), row.cells(), header.line()));
      }
      if (width > 0) {
        titles.add(row.line());
      }
    }
    if (!titles.isEmpty()) {
      options
          .notes()
          .accept(
              "the header is line %d; the text above it, from line %d, is not imported"
                  .formatted(header.line(), titles.getFirst()));
    }
  }

  private InvalidInputException noHeader() {
    return widest(above)
        .map(row ->
            new InvalidInputException(
                row.line(),
                "no column \"%s\" in the header %s; name the key's with --key%s"
                    .formatted(
                        options.keys().field(),
                        row.cells(),
                        width(row) > 1 ? "" : ", or the delimiter with --delimiter")))
        .orElseGet(() ->
            new InvalidInputException(
                Math.max(1, options.headerLine()), "a header line is needed"));
  }
}
