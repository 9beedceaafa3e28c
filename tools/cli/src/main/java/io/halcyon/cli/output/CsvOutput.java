package io.halcyon.cli.output;

import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.Nullable;

/// Writes CSV (RFC 4180, with LF line ends). Null is an empty field and empty text is `""`. Not
/// thread-safe.
public final class CsvOutput {
  // Quoting is chosen per field, because the library would also quote fields for whitespace or a
  // leading #.
  private static final CSVFormat QUOTED =
      CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL).get();
  private static final CSVFormat PLAIN = CSVFormat.RFC4180.builder().setQuote(null).get();

  private static final Pattern FORMULA =
      Pattern.compile("[\\t\\r\\n]|[\\s\\h\\p{Cc}]*+[=+\\-@\uFF1D\uFF0B\uFF0D\uFF20]");
  private static final Pattern NUMBER = Pattern.compile("[+-]?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");

  private final Writer out;
  private final boolean spreadsheet;

  private CsvOutput(Writer out, boolean spreadsheet) {
    this.out = out;
    this.spreadsheet = spreadsheet;
  }

  /// Writes every value unchanged.
  ///
  /// @param out is neither flushed nor closed
  public static CsvOutput exact(Writer out) {
    return new CsvOutput(out, false);
  }

  /// Begins with a byte-order mark, by which spreadsheets recognize UTF-8, and puts an apostrophe
  /// before each value that they would evaluate as a formula. Numbers are unchanged.
  ///
  /// @param out is neither flushed nor closed
  public static CsvOutput forSpreadsheets(Writer out) throws IOException {
    out.write('\uFEFF');
    return new CsvOutput(out, true);
  }

  public void write(List<? extends @Nullable String> fields) throws IOException {
    StringBuilder line = new StringBuilder();
    boolean first = true;
    for (String field : fields) {
      String text = spreadsheet && field != null && isFormula(field) ? "'" + field : field;
      (text != null && needsQuotes(text) ? QUOTED : PLAIN).print(text, line, first);
      first = false;
    }
    out.append(line.append('\n'));
  }

  private static boolean isFormula(String field) {
    return FORMULA.matcher(field).lookingAt() && !NUMBER.matcher(field).matches();
  }

  private boolean needsQuotes(String field) {
    // A spreadsheet may also split cells at semicolons and tabs.
    String special = spreadsheet ? ",\"\r\n;\t" : ",\"\r\n";
    return field.isEmpty() || field.chars().anyMatch(c -> special.indexOf(c) >= 0);
  }
}
