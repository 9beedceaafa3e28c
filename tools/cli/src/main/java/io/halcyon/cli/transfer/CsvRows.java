package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/// The rows of a CSV text, each with the line on which it begins. Not thread-safe.
final class CsvRows {
  private static final int COLUMNS_MAX = 10_000;

  /// @param padded whether blanks around unquoted fields are layout, as in `1, Ann`
  record Dialect(char delimiter, boolean padded) {}

  private final CSVParser parser;
  private final Iterator<CSVRecord> records;
  private final long firstLine;
  private long line;

  /// The number of characters that the parser has read for the current row, including read-ahead.
  private long rowChars;

  /// @param text is not closed
  /// @param firstLine the line on which the text begins
  CsvRows(Reader text, long firstLine, Dialect dialect) throws IOException {
    this.firstLine = firstLine;
    this.line = firstLine;
    this.parser =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(dialect.delimiter())
            .setIgnoreSurroundingSpaces(dialect.padded())
            .get()
            .parse(new Bounded(text));
    this.records = parser.iterator();
  }

  /// Returns the line on which the most recently requested row begins.
  long line() {
    return line;
  }

  /// Returns the fields of the next row; null at the end.
  @Nullable List<String> next() throws IOException {
    line = firstLine + parser.getCurrentLineNumber();
    rowChars = 0;
    try {
      CSVRecord row = records.hasNext() ? records.next() : null;
      if (row != null && row.size() > COLUMNS_MAX) {
        throw new InvalidInputException(line, "more than " + COLUMNS_MAX + " fields");
      }
      return row == null ? null : List.of(row.values());
    } catch (UncheckedIOException e) {
      throw switch (e.getCause()) {
        case CSVException syntax -> new InvalidInputException(line, problem(syntax));
        case InvalidInputException invalid -> invalid;
        case null, default -> new IOException(e.getMessage(), e);
      };
    }
  }

  private static String problem(CSVException syntax) {
    return String.valueOf(syntax.getMessage()).contains("EOF")
        ? "a quoted field does not end"
        : "text after a quoted field; write a quote within quotes as \"\"";
  }

  /// Limits the length of a row, so that an unclosed quote cannot exhaust memory.
  private final class Bounded extends Reader {
    private final Reader text;

    Bounded(Reader text) {
      this.text = text;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
      if (rowChars > TextInput.LINE_CHARS_MAX) {
        throw new InvalidInputException(
            line,
            "longer than " + TextInput.LINE_CHARS_MAX + " characters; is a quote not closed?");
      }
      int count = text.read(into, offset, length);
      rowChars += count;
      return count;
    }

    @Override
    public void close() {}
  }
}
