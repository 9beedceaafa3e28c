package io.halcyon.cli.input;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Splits a line of the key-value shell or of a transaction file into words.
///
/// - Quotes at the start of a word keep blanks together and are removed. Quotes within a word, as
///   in `{"a":"b c"}`, keep blanks together and stay, with everything between them.
/// - A backslash escapes the closing quote within quotes, and another backslash within double
///   quotes. Outside quotes it escapes a quote, a blank, `#` or a backslash. Any other backslash is
///   text, as in `C:\temp`.
/// - A `#` at the start of a word begins a comment, except where the word can be an operand, as in
///   `put color #ff0000`.
public final class Words {
  private final String line;
  private int at;

  private Words(String line) {
    this.line = line;
  }

  /// @param complete whether these words are a statement that takes no further operand
  /// @throws IllegalArgumentException if a quote is not closed, or backslashes are ambiguous
  public static List<String> split(String line, Predicate<List<String>> complete) {
    return new Words(line).all(complete);
  }

  private List<String> all(Predicate<List<String>> complete) {
    List<String> words = new ArrayList<>();
    while (at < line.length()) {
      char c = line.charAt(at);
      if (Character.isWhitespace(c) || (c == '\uFEFF' && words.isEmpty())) {
        at++;
      } else if (c == '#' && (words.isEmpty() || remarkFollows() || complete.test(words))) {
        break;
      } else {
        words.add(word());
      }
    }
    return words;
  }

  private boolean remarkFollows() {
    return !line.substring(at + 1).isBlank() && Character.isWhitespace(line.charAt(at + 1));
  }

  private String word() {
    int start = at;
    StringBuilder word = new StringBuilder();
    boolean doubled = false;
    boolean single = false;
    while (at < line.length() && !Character.isWhitespace(line.charAt(at))) {
      char c = line.charAt(at++);
      if (c == '"' || c == '\'') {
        quoted(c, word, at - 1 == start);
      } else if (c == '\\' && nextIsOneOf("\"' \t#\\")) {
        doubled |= line.charAt(at) == '\\';
        word.append(line.charAt(at++));
      } else {
        single |= c == '\\';
        word.append(c);
      }
    }
    if (doubled && single) {
      throw new IllegalArgumentException(
          line.substring(start, at)
              + " mixes single and double backslashes; put it in single quotes to keep them all");
    }
    return word.toString();
  }

  private void quoted(char quote, StringBuilder word, boolean beginsWord) {
    int start = at;
    String escapable = quote == '"' ? "\"\\" : "'";
    StringBuilder text = new StringBuilder();
    while (at < line.length() && line.charAt(at) != quote) {
      char c = line.charAt(at++);
      text.append(c == '\\' && nextIsOneOf(escapable) ? line.charAt(at++) : c);
    }
    if (at < line.length()) {
      at++;
      word.append(beginsWord ? text : line.substring(start - 1, at));
    } else if (beginsWord) {
      throw new IllegalArgumentException(
          "the quote " + quote + " in column " + start + " is not closed");
    } else {
      // An apostrophe, as in O'Neil.
      at = start;
      word.append(quote);
    }
  }

  private boolean nextIsOneOf(String characters) {
    return at < line.length() && characters.indexOf(line.charAt(at)) >= 0;
  }
}
