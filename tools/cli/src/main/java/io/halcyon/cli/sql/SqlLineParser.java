package io.halcyon.cli.sql;

import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;

/// Decides for the line editor whether the input is complete: terminated by a semicolon, or a
/// backslash command.
final class SqlLineParser implements Parser {
  @Override
  public ParsedLine parse(String line, int cursor, ParseContext context) {
    if (context == ParseContext.ACCEPT_LINE && !isWhole(line)) {
      throw new EOFError(-1, cursor, "a statement ends with a semicolon");
    }
    int start = cursor;
    while (start > 0 && isPartOfWord(line.charAt(start - 1))) {
      start--;
    }
    return new Typed(line, line.substring(start, cursor), cursor);
  }

  /// The input line and the word that ends at the cursor. Completions are not escaped.
  private record Typed(String line, String word, int cursor) implements CompletingParsedLine {
    @Override
    public int wordCursor() {
      return word.length();
    }

    @Override
    public int wordIndex() {
      return 0;
    }

    @Override
    public List<String> words() {
      return List.of(word);
    }

    @Override
    public CharSequence escape(CharSequence candidate, boolean complete) {
      return candidate;
    }

    @Override
    public int rawWordCursor() {
      return word.length();
    }

    @Override
    public int rawWordLength() {
      return word.length();
    }
  }

  private static boolean isPartOfWord(char c) {
    return Character.isJavaIdentifierPart(c) || c == '\\';
  }

  static boolean isWhole(String text) {
    if (text.strip().toLowerCase(Locale.ROOT).matches("quit|exit|help")) {
      return true;
    }
    ScriptReader script = new ScriptReader(TextInput.of(text), new Variables());
    try {
      for (ScriptReader.Item item = script.next(); item != null; item = script.next()) {
        if (!item.terminated()) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
