package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.HashSet;
import java.util.Set;

/// A lexical estimate of the table access and the calls of a function body, in SQL or PL/pgSQL. It
/// errs toward overestimating; an access that it misses is rejected at run time.
///
/// @param calls all names that precede a parenthesis
public record FunctionBodySummary(Reach reach, Set<String> calls) {
  private static final Set<String> READING = Set.of("table", "fetch", "move");
  private static final Set<String> WRITING =
      Set.of(
          "insert",
          "update",
          "delete",
          "merge",
          "execute",
          "call",
          "share",
          "lock",
          "truncate",
          "create",
          "alter",
          "drop",
          "grant",
          "revoke",
          "comment",
          "constraints",
          "refresh",
          "analyze",
          "reassign");

  public static FunctionBodySummary of(String body) {
    TokenList tokens = Lexer.scan(body);
    Reach reach = Reach.NONE;
    Set<String> calls = new HashSet<>();
    String before = "";
    for (int i = 0; i + 1 < tokens.count(); i++) {
      TokenKind kind = tokens.kind(i);
      String word = kind == TokenKind.KEYWORD || kind == TokenKind.IDENTIFIER ? tokens.text(i) : "";
      // `NEW.comment` is a column.
      boolean plain = !before.equals(".");
      if (plain && WRITING.contains(word)) {
        reach = Reach.WRITES;
      } else if (plain
          && (READING.contains(word) || (word.equals("from") && !before.equals("distinct")))) {
        reach = reach.max(Reach.READS);
      }
      if (!word.isEmpty()
          && tokens.kind(i + 1) == TokenKind.SYMBOL
          && tokens.text(i + 1).equals("(")) {
        calls.add(word);
      }
      before = kind == TokenKind.SYMBOL ? tokens.text(i) : word;
    }
    return new FunctionBodySummary(reach, Set.copyOf(calls));
  }
}
