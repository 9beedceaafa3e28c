package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.CsvOutput;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.client.Entry;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;

/// Writes pairs to a file, one after another. Not thread-safe.
public final class Exporter {
  /// How much was written.
  public record Result(long pairs, long bytes) {}

  private Exporter() {}

  /// @param expiryColumn whether CSV gets a third column, for the expiry
  /// @throws InvalidInputException if the format cannot hold a pair: CSV holds only UTF-8
  public static Result run(
      Iterator<Entry> pairs,
      ExportFormat format,
      boolean expiryColumn,
      Writer file,
      Progress progress)
      throws IOException {
    long count = 0;
    long bytes = 0;
    CsvOutput csv =
        switch (format) {
          case JSONL -> null;
          case CSV -> CsvOutput.exact(file);
          case SPREADSHEET -> CsvOutput.forSpreadsheets(file);
        };
    if (csv != null) {
      csv.write(expiryColumn ? List.of("key", "value", Pair.EXPIRES_AT) : List.of("key", "value"));
    }
    while (pairs.hasNext()) {
      Entry pair = pairs.next();
      count++;
      bytes += pair.key().length + pair.value().length;
      if (csv == null) {
        file.write(json(pair) + '\n');
      } else {
        csv.write(cells(pair, expiryColumn, count));
      }
      progress.at(count, -1);
    }
    file.flush();
    return new Result(count, bytes);
  }

  private static String json(Entry pair) {
    Row row = new Row();
    Bytes.TEXT.add(row, "key", pair.key());
    Bytes.TEXT.add(row, "value", pair.value());
    pair.expiresAt().ifPresent(at -> row.with(Pair.EXPIRES_AT, at.toString()));
    return Printer.json(row);
  }

  private static List<String> cells(Entry pair, boolean expiryColumn, long line)
      throws IOException {
    String key = text(pair.key(), line);
    String value = text(pair.value(), line);
    if (expiryColumn) {
      return List.of(key, value, pair.expiresAt().map(Instant::toString).orElse(""));
    }
    if (pair.expiresAt().isPresent()) {
      throw new InvalidInputException(
          line + 1, "a key has got an expiry since the header was written; export again");
    }
    return List.of(key, value);
  }

  private static String text(byte[] bytes, long line) throws IOException {
    return Bytes.utf8(bytes)
        .orElseThrow(() ->
            new InvalidInputException(
                line + 1, "not UTF-8, which CSV cannot hold; export with --format jsonl"));
  }
}
