package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The data of a `COPY FROM STDIN` as UTF-8, with its line ends unchanged. Owned by one thread.
final class CopyLines extends InputStream {
  /// A source of lines.
  interface Source {
    /// Returns the next line with its end; null if there are no more.
    @Nullable String next() throws IOException;
  }

  private static final Pattern PADDED_MARK = Pattern.compile(" ++\\\\\\.\\s*+|\\\\\\. \\s*+");

  private final Source source;
  private final boolean endsAtMark;
  private ByteBuffer line = ByteBuffer.allocate(0);
  private boolean over;

  /// @param endsAtMark whether a line `\.` ends the data, as it does within a script
  CopyLines(Source source, boolean endsAtMark) {
    this.source = source;
    this.endsAtMark = endsAtMark;
  }

  static CopyLines of(TextInput input, boolean endsAtMark) {
    return new CopyLines(() -> line(input, endsAtMark), endsAtMark);
  }

  private static @Nullable String line(TextInput input, boolean endsAtMark) throws IOException {
    long number = input.line();
    String text = input.readLineWithEnd(SqlLexer.CHARS_MAX);
    // If the padded marker were treated as data, the rest of the script would become rows.
    if (endsAtMark && text != null && PADDED_MARK.matcher(text).matches()) {
      throw new InvalidInputException(
          number, "the end-of-data marker \\. must stand alone, without blanks");
    }
    return text;
  }

  /// Skips the remaining data.
  void skipRest() throws IOException {
    while (!over) {
      nextLine();
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    int count = 0;
    while (count < length && !over) {
      int part = Math.min(length - count, line.remaining());
      line.get(into, from + count, part);
      count += part;
      if (!line.hasRemaining()) {
        nextLine();
      }
    }
    return count == 0 && over ? -1 : count;
  }

  private void nextLine() throws IOException {
    // Set first, so that a source that throws is not read again.
    over = true;
    String next = source.next();
    if (next != null && !(endsAtMark && TextInput.withoutLineEnd(next).equals("\\."))) {
      over = false;
      line = ByteBuffer.wrap(next.getBytes(StandardCharsets.UTF_8));
    }
  }
}
