package io.halcyon.sql.copy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Encoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Parses text or CSV input into rows of text fields, regardless of how the input is split into
/// chunks. An incomplete row is buffered, up to a limit. Owned by one thread.
public final class CopyReader {
  /// A row is copied several times while it is split into fields.
  private static final long ROW_BYTES_MAX = Math.min(64 << 20, ValueLimit.BYTES_MAX / 4);

  /// Receives the parsed rows. A field is null for NULL.
  public interface Rows {
    /// Receives the header line, if it has to match the columns.
    default void header(List<@Nullable String> names) {}

    /// @param line the line on which the row begins, counted from 1
    void row(List<@Nullable String> fields, long line);
  }

  private final CopyFormat format;
  private final ForceOptions forceOptions;
  private final Rows rows;
  private final BiFunction<SqlError, Long, SqlError> located;
  private final CopyInput input;
  private byte[] buffer = new byte[8 * 1024];
  private int length;
  private int scanned;
  private boolean quoted;
  // The line terminator, as detected on the first line; 0 before that.
  private byte lineEnd;
  private boolean ended;
  // The line on which the current row begins.
  private long line = 1;
  private boolean inRows;

  /// @param located adds the line number to an error about the data
  public CopyReader(
      CopyFormat format,
      ForceOptions forceOptions,
      Rows rows,
      BiFunction<SqlError, Long, SqlError> located) {
    this.forceOptions = forceOptions;
    this.format = format;
    this.rows = rows;
    this.located = located;
    this.input = new CopyInput(format.encoding(), this::append);
  }

  /// Returns whether the data began with a byte-order mark.
  public boolean skippedMark() {
    return input.skippedMark();
  }

  static void requireRowFits(long bytes) {
    if (bytes > ROW_BYTES_MAX) {
      throw new SqlError(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "a row of COPY is larger than %d bytes".formatted(ROW_BYTES_MAX))
          .withHint("Look for a quote that is not closed, or lines that end in another way.");
    }
  }

  /// Parses the next chunk of input.
  public void add(byte[] bytes) {
    locating(() -> input.add(bytes, false));
  }

  private void locating(Runnable reading) {
    try {
      reading.run();
    } catch (SqlError e) {
      // Errors of the receiver may be about earlier rows.
      throw inRows ? e : located.apply(e, line);
    }
  }

  private void append(byte[] bytes) {
    if (buffer.length - length < bytes.length) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + bytes.length));
    }
    System.arraycopy(bytes, 0, buffer, length, bytes.length);
    length += bytes.length;
    take();
    requireRowFits(length);
  }

  /// Signals the end of the input.
  public void finish() {
    locating(() -> {
      input.add(new byte[0], true);
      lastRow();
    });
  }

  private void lastRow() {
    if (quoted && !ended) {
      throw malformed("unterminated CSV quoted field");
    }
    if (length > 0) {
      // A trailing backslash is ignored.
      row(0, isEscaped(0, length) ? length - 1 : length);
      length = 0;
    }
  }

  private void take() {
    int start = 0;
    while (skipOrdinaryBytes()) {
      byte b = buffer[scanned];
      if (format.csv() && b == format.quote()) {
        // A doubled quote closes and reopens the field, which leaves the state unchanged.
        quoted = !quoted;
      } else if (format.csv() ? quoted && b == format.escape() : b == '\\') {
        if (scanned + 1 == length) {
          // Wait for the next byte, which decides the meaning.
          break;
        }
        scanned++;
      } else if (b == '\r' && !quoted && lineEnd == 0 && scanned + 1 == length) {
        break;
      } else if (!quoted && endsLine(b)) {
        row(start, scanned);
        start = scanned + 1;
      }
      scanned++;
    }
    System.arraycopy(buffer, start, buffer, 0, length - start);
    length -= start;
    scanned -= start;
  }

  /// Advances to the next byte that may quote, escape or end a line; returns whether there is one.
  private boolean skipOrdinaryBytes() {
    int quote = format.csv() ? format.quote() : '\\';
    int escape = format.csv() ? format.escape() : '\\';
    int at = scanned;
    for (; at < length; at++) {
      byte b = buffer[at];
      if (b == '\n' || b == '\r' || b == quote || b == escape) {
        break;
      }
    }
    scanned = at;
    return at < length;
  }

  /// Returns whether the current byte ends a line.
  private boolean endsLine(byte b) {
    if (lineEnd == 0 && (b == '\n' || (b == '\r' && buffer[scanned + 1] != '\n'))) {
      lineEnd = b;
    }
    if (b == '\n' && lineEnd == '\r') {
      throw malformed((format.csv() ? "unquoted" : "literal") + " newline found in data")
          .withHint("The first line has ended in a carriage return; all must end alike.");
    }
    return lineEnd != 0 && b == lineEnd;
  }

  private void row(int from, int to) {
    int end = to > from && buffer[to - 1] == '\r' && !isEscaped(from, to - 1) ? to - 1 : to;
    if (!ended) {
      deliver(decode(from, end));
    } else if (end > from) {
      // PostgreSQL drops the rest, although the marker may have been meant as a value.
      throw malformed("data follows the end-of-data marker \\.")
          .withHint("Remove the marker, or quote it if it is a value.");
    }
    int newline = lineEnd == 0 ? '\n' : lineEnd;
    int lines = 1;
    for (int i = from; i < end; i++) {
      if (buffer[i] == newline) {
        lines++;
      }
    }
    line += lines;
  }

  private String decode(int from, int to) {
    try {
      return Encoding.UTF8.decode(buffer, from, to - from);
    } catch (SqlError e) {
      throw e.withHint(
          e.message().endsWith("0x00")
              ? "Text cannot hold a zero byte. If the file is UTF-16, save it as UTF-8."
              : "Name the encoding of the file, for instance with ENCODING 'WIN1252'.");
    }
  }

  private void deliver(String text) {
    boolean header = line == 1 && format.header() != CopyFormat.Header.NONE;
    if (header && format.header() != CopyFormat.Header.MATCH) {
      return;
    }
    if (!header && text.equals("\\.")) {
      ended = true;
      return;
    }
    List<@Nullable String> fields = format.csv() ? csv(text) : plain(text);
    inRows = true;
    if (header) {
      rows.header(fields);
    } else {
      rows.row(fields, line);
    }
    inRows = false;
  }

  /// Returns whether a position in a line follows a backslash that is not itself escaped.
  private boolean isEscaped(int lineStart, int at) {
    int first = at;
    while (first > lineStart && buffer[first - 1] == '\\') {
      first--;
    }
    return !format.csv() && (at - first) % 2 == 1;
  }

  private List<@Nullable String> plain(String text) {
    List<@Nullable String> fields = new ArrayList<>();
    int start = 0;
    int delimiter = -1;
    int backslash = -1;
    for (int from = 0; from <= text.length(); ) {
      delimiter = delimiter < from ? indexOrEnd(text, format.delimiter(), from) : delimiter;
      backslash = backslash < from ? indexOrEnd(text, '\\', from) : backslash;
      if (backslash < delimiter) {
        from = backslash + 2;
      } else {
        String raw = text.substring(start, delimiter);
        fields.add(raw.equals(format.nullText()) ? null : unescaped(raw));
        start = delimiter + 1;
        from = start;
      }
    }
    return fields;
  }

  private static int indexOrEnd(String text, char wanted, int from) {
    int index = text.indexOf(wanted, from);
    return index < 0 ? text.length() : index;
  }

  /// @throws SqlError 22021 if escaped bytes are zero or not UTF-8
  private static String unescaped(String raw) {
    if (raw.indexOf('\\') < 0) {
      return raw;
    }
    byte[] bytes = Encoding.UTF8.encode(raw);
    int length = 0;
    for (int i = 0; i < bytes.length; ) {
      int value = bytes[i++];
      if (value == '\\' && i < bytes.length) {
        int radix = bytes[i] == 'x' ? 16 : 8;
        int from = radix == 16 ? i + 1 : i;
        int to = from;
        value = 0;
        while (to < Math.min(bytes.length, i + 3) && Character.digit(bytes[to], radix) >= 0) {
          value = value * radix + Character.digit(bytes[to++], radix);
        }
        value = to > from ? value : escaped(bytes[i]);
        i = Math.max(to, i + 1);
      }
      bytes[length++] = (byte) value;
    }
    return Encoding.UTF8.decode(bytes, 0, length);
  }

  /// Returns the byte that a backslash and a letter stand for.
  private static int escaped(byte letter) {
    return switch (letter) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'v' -> 0x0b;
      default -> letter;
    };
  }

  private List<@Nullable String> csv(String text) {
    List<@Nullable String> fields = new ArrayList<>();
    StringBuilder field = new StringBuilder();
    boolean inside = false;
    boolean wasQuoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (inside) {
        boolean escapes =
            c == format.escape()
                && i + 1 < text.length()
                && (text.charAt(i + 1) == format.quote() || text.charAt(i + 1) == format.escape());
        if (escapes) {
          field.append(text.charAt(++i));
        } else if (c == format.quote()) {
          inside = false;
        } else {
          field.append(c);
        }
      } else if (c == format.quote()) {
        inside = true;
        wasQuoted = true;
      } else if (c == format.delimiter()) {
        fields.add(field(field, fields.size(), wasQuoted));
        field.setLength(0);
        wasQuoted = false;
      } else {
        field.append(c);
      }
    }
    fields.add(field(field, fields.size(), wasQuoted));
    return fields;
  }

  private @Nullable String field(StringBuilder field, int place, boolean wasQuoted) {
    String text = field.toString();
    if (!text.equals(format.nullText())) {
      return text;
    }
    boolean isNull =
        wasQuoted
            ? forceOptions.nullable().contains(place)
            : !forceOptions.notNull().contains(place);
    return isNull ? null : text;
  }

  static SqlError malformed(String message) {
    return new SqlError(SqlState.BAD_COPY_FILE_FORMAT, message);
  }
}
