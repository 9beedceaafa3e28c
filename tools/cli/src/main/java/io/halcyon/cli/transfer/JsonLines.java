package io.halcyon.cli.transfer;

import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads JSON objects, one a line. Blank lines are skipped.
final class JsonLines implements Records {
  private final TextInput input;
  private final ImportOptions options;
  private long line;

  JsonLines(TextInput input, ImportOptions options) {
    this.input = input;
    this.options = options;
  }

  @Override
  public @Nullable Pair next() throws IOException {
    while (true) {
      line = input.line();
      String text = input.readLine();
      if (text == null) {
        return null;
      }
      // Files that were concatenated have a byte-order mark where each of them begins.
      String object = text.substring(text.startsWith("\uFEFF") ? 1 : 0).strip();
      if (line >= options.fromLine() && !object.isEmpty()) {
        return new JsonPair(options.keys(), line).parse(object);
      }
    }
  }

  @Override
  public long line() {
    return line;
  }
}
