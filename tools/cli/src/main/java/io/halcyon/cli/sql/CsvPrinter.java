package io.halcyon.cli.sql;

import io.halcyon.cli.output.CsvOutput;
import io.halcyon.client.SqlColumn;
import io.halcyon.client.SqlRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints a CSV header line, then one line per row. Not thread-safe.
final class CsvPrinter implements RowPrinter {
  private final int columns;
  private final CsvOutput out;

  CsvPrinter(List<SqlColumn> columns, CsvOutput out) throws IOException {
    this.columns = columns.size();
    this.out = out;
    out.write(columns.stream().map(SqlColumn::name).toList());
  }

  @Override
  public void row(SqlRow row) throws IOException {
    List<@Nullable String> fields = new ArrayList<>(columns);
    for (int i = 0; i < columns; i++) {
      fields.add(row.getString(i));
    }
    out.write(fields);
  }

  @Override
  public void end() {
    // CSV has no footer.
  }
}
