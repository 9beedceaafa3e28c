package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.sql.SqlLexer.Kind;
import io.halcyon.cli.sql.SqlLexer.Token;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Splits a script in one pass into statements, backslash commands, and the data of a `COPY FROM
/// STDIN`, which begins on the next line. There is no read-ahead, so a statement can change the
/// encoding of the text that follows it. Not thread-safe.
final class ScriptReader {
  /// A statement without its semicolon or `\g`, or a command with its backslash.
  ///
  /// @param line the line on which the item begins
  /// @param terminated false if the script ends in the middle of the statement
  record Item(String text, long line, boolean terminated) {
    boolean isCommand() {
      return text.startsWith("\\");
    }
  }

  private final TextInput input;
  private final Variables variables;
  private final SqlLexer lexer;

  /// The rest of the line after a `COPY` statement, which runs after the data.
  private @Nullable ScriptReader deferred;

  private long deferredLine;
  private long lastLine = Long.MAX_VALUE;

  ScriptReader(TextInput input, Variables variables) {
    this.input = input;
    this.variables = variables;
    this.lexer = new SqlLexer(input);
  }

  TextInput input() {
    return input;
  }

  /// Ends the script before the first statement or command that begins after this line.
  void endAfterLine(long line) {
    lastLine = line;
  }

  /// Returns the next statement or command; null at the end.
  @Nullable Item next() throws IOException {
    Item later = deferred == null ? null : deferred.next();
    if (later != null) {
      if (!later.terminated()) {
        throw new InvalidInputException(deferredLine, "a statement is interrupted by COPY data");
      }
      return new Item(later.text(), deferredLine, true);
    }
    deferred = null;
    // A comment on the statement's first line is sent with it.
    StringBuilder comment = new StringBuilder();
    while (true) {
      long line = input.line();
      Token token = line > lastLine ? null : lexer.next();
      if (token == null) {
        return null;
      }
      if (token.is("\\")) {
        return command();
      }
      if (token.is(";")
          || token.is("\uFEFF")
          || (token.kind() == Kind.BLANK && input.line() > line)) {
        comment.setLength(0);
      } else if (token.kind() == Kind.BLANK) {
        comment.append(token.text());
      } else {
        return statement(comment, token, line);
      }
    }
  }

  /// Reads a command whose backslash has been read.
  private Item command() throws IOException {
    long line = input.line();
    String rest = input.readLine();
    if (rest != null && rest.strip().matches("g;?")) {
      // Data for the statement that this runs begins here.
      deferred = new ScriptReader(TextInput.of(""), variables);
    }
    return new Item(("\\" + (rest == null ? "" : rest)).strip(), line, true);
  }

  private Item statement(StringBuilder text, Token first, long line) throws IOException {
    StatementBoundary boundary = new StatementBoundary();
    boolean afterColon = false;
    for (Token token = first; token != null; token = lexer.next()) {
      if (token.kind() != Kind.BLANK && boundary.endsAt(token)) {
        return new Item(text.toString().strip(), line, true);
      }
      if (token.is("\\") && input.peek() == 'g') {
        // The other forms, such as `\gset`, are refused, and their statement must not run.
        Item command = command();
        return command.text().matches("\\\\g;?")
            ? new Item(text.toString().strip(), line, true)
            : command;
      }
      String value = afterColon ? variables.substitute(token) : null;
      if (value != null) {
        text.setLength(text.length() - 1);
      }
      afterColon = token.is(":");
      if (text.append(value == null ? token.text() : value).length() > SqlLexer.CHARS_MAX) {
        throw new InvalidInputException(
            line, "the statement is longer than " + SqlLexer.CHARS_MAX + " characters");
      }
    }
    return new Item(text.toString().strip(), line, false);
  }

  /// Moves to the line after a `COPY FROM STDIN` statement, where its data begins.
  void finishLine() throws IOException {
    if (deferred == null) {
      deferredLine = input.line();
      String rest = input.readLine();
      deferred = new ScriptReader(TextInput.of(rest == null ? "" : rest), variables);
    }
  }
}
