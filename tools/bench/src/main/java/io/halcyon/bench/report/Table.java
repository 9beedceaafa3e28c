package io.halcyon.bench.report;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A Markdown table that prints each row at once, so that a long run shows its results as they
/// come. Not thread-safe.
public final class Table {
  /// @param format of the column's numbers; empty for a column of text
  /// @param width to which cells are padded
  public record Column(String title, String format, int width) {
    public static Column text(String title) {
      return new Column(title, "", 0);
    }

    /// @param format as for `String.format`; a cell that is a string is printed as it is
    public static Column number(String title, String format) {
      return new Column(title, format, 0);
    }

    public Column padded(int width) {
      return new Column(title, format, width);
    }

    private String cell(Object value) {
      String text =
          value instanceof Number && !format.isEmpty()
              ? String.format(Locale.ROOT, format, value)
              : value.toString().replaceAll("[\\s|]+", " ");
      String padding = " ".repeat(Math.max(0, width - text.length()));
      return format.isEmpty() ? text + padding : padding + text;
    }
  }

  private final PrintWriter out;
  private final List<Column> columns;

  /// Prints the header.
  public Table(PrintWriter out, List<Column> columns) {
    this.out = out;
    this.columns = List.copyOf(columns);
    print(columns.stream().map(column -> column.cell(column.title())));
    columns.forEach(column -> out.print(column.format().isEmpty() ? "|---" : "|--:"));
    out.println("|");
    out.flush();
  }

  /// Returns the text of a table whose rows are all known.
  public static String text(List<Column> columns, Consumer<Table> rows) {
    StringWriter text = new StringWriter();
    rows.accept(new Table(new PrintWriter(text), columns));
    return text.toString();
  }

  /// Prints a row. Cells that are left out at its end stay empty.
  public void row(Object... cells) {
    if (cells.length > columns.size()) {
      throw new IllegalArgumentException(cells.length + " cells in " + columns.size() + " columns");
    }
    print(
        IntStream.range(0, columns.size())
            .mapToObj(i -> columns.get(i).cell(i < cells.length ? cells[i] : "")));
  }

  private void print(Stream<String> cells) {
    out.println("| " + String.join(" | ", cells.toList()) + " |");
    out.flush();
  }
}
