package io.halcyon.cli.transfer;

import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Opens import sources.
public final class PairSources {
  private PairSources() {}

  /// @param input is closed with the source, or if opening fails
  /// @param size in bytes; negative if it is not known
  /// @throws io.halcyon.cli.input.InvalidInputException if the header is wrong
  public static PairSource open(TextInput input, long size, ImportOptions options)
      throws IOException {
    Records records;
    try {
      records = records(input, options);
    } catch (IOException e) {
      input.close();
      throw e;
    }
    return new PairSource() {
      @Override
      public @Nullable Pair next() throws IOException {
        return records.next();
      }

      @Override
      public long line() {
        return records.line();
      }

      @Override
      public double fraction() {
        return size <= 0 ? -1 : (double) input.bytesRead() / size;
      }

      @Override
      public void close() throws IOException {
        input.close();
      }
    };
  }

  private static Records records(TextInput input, ImportOptions options) throws IOException {
    boolean csv =
        options.format() == null
            ? options.delimiter() != null || options.headerLine() > 0 || !beginsLikeJson(input)
            : options.format() == FileFormat.CSV;
    if (csv) {
      Records records = new CsvRecords(input, options);
      input.tolerateBefore(options.fromLine());
      return records;
    }
    input.tolerateBefore(options.fromLine());
    while (Character.isWhitespace(input.peek())) {
      input.read();
    }
    return input.peek() == '[' ? new JsonArray(input, options) : new JsonLines(input, options);
  }

  /// Skips empty lines, but no tab: it may be the delimiter after an unnamed column.
  private static boolean beginsLikeJson(TextInput input) throws IOException {
    while (input.peek() == '\n' || input.peek() == '\r' || input.peek() == ' ') {
      input.read();
    }
    return input.peek() < 0 || input.peek() == '{' || input.peek() == '[';
  }

  /// Returns a source of lazily generated pairs, whose line numbers are their ordinals.
  ///
  /// @param count the number of pairs; negative if unknown
  public static PairSource of(Iterator<Pair> pairs, long count) {
    return new PairSource() {
      private long made;

      @Override
      public @Nullable Pair next() {
        if (!pairs.hasNext()) {
          return null;
        }
        made++;
        return pairs.next();
      }

      @Override
      public long line() {
        return made;
      }

      @Override
      public double fraction() {
        return count <= 0 ? -1 : (double) made / count;
      }

      @Override
      public void close() {}
    };
  }
}
