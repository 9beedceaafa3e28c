package io.halcyon.cli.sql;

import io.halcyon.cli.sql.SqlLexer.Kind;
import io.halcyon.cli.sql.SqlLexer.Token;
import java.util.ArrayList;
import java.util.List;

/// Splits a script without `COPY` data into statements, and keeps the comments between them.
/// Backslash commands are left out. Stateless.
public final class ScriptStatements {
  private ScriptStatements() {}

  /// A statement without its semicolon, and the comments since the previous one.
  public record Commented(List<String> comments, String sql) {}

  public static List<Commented> of(String script) {
    List<Commented> statements = new ArrayList<>();
    List<String> comments = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    StatementBoundary boundary = new StatementBoundary();
    boolean inCommand = false;
    for (Token token : SqlLexer.tokens(script)) {
      if (inCommand || (text.isEmpty() && token.is("\\"))) {
        inCommand = !token.text().endsWith("\n");
      } else if (token.kind() == Kind.BLANK && text.isEmpty()) {
        if (!token.text().isBlank()) {
          comments.add(token.text());
        }
      } else if (token.kind() != Kind.BLANK && boundary.endsAt(token)) {
        statements.add(new Commented(List.copyOf(comments), text.toString()));
        comments.clear();
        text.setLength(0);
        boundary = new StatementBoundary();
      } else {
        text.append(token.text());
      }
    }
    return statements;
  }
}
