package io.halcyon.sql.catalog;

import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/// A lexical estimate of the table access and the calls of a function body, in SQL or PL/pgSQL. It
/// errs toward overestimating; an access that it misses is rejected at run time.
///
/// @param calls all names that precede a parenthesis
public record FunctionBodySummary(Reach reach, Set<String> calls) {
  private static final Set<String> FETCHING = Set.of("fetch", "move");
  private static final Set<String> BEFORE_STATEMENT = Set.of(";", "begin", "then", "else", "loop");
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

  /// The functions that separate their arguments by `FROM`.
  private static final Set<String> TAKING_FROM = Set.of("extract", "overlay", "substring", "trim");

  /// Returns whether a body may change a setting itself. Unlike the summary, this is not stored.
  public static boolean mayChangeSettings(String body, boolean isVolatile) {
    TokenList tokens = Lexer.scan(body);
    boolean inUpdate = false;
    for (int i = 0; i < tokens.count(); i++) {
      String word = wordAt(tokens, i);
      boolean sets =
          word.equals("reset") || word.equals("execute") || (word.equals("set") && !inUpdate);
      if (word.equals("set_config") || (sets && isVolatile)) {
        return true;
      }
      inUpdate = word.equals("update") || (inUpdate && !tokens.text(i).equals(";"));
    }
    return false;
  }

  private static String wordAt(TokenList tokens, int index) {
    TokenKind kind = tokens.kind(index);
    return kind == TokenKind.KEYWORD || kind == TokenKind.IDENTIFIER ? tokens.text(index) : "";
  }

  public static FunctionBodySummary of(String body) {
    TokenList tokens = Lexer.scan(body);
    Reach reach = Reach.NONE;
    Set<String> calls = new HashSet<>();
    String before = ";";
    // The word before each open parenthesis, the innermost first.
    Deque<String> opened = new ArrayDeque<>();
    for (int i = 0; i + 1 < tokens.count(); i++) {
      TokenKind kind = tokens.kind(i);
      String word = wordAt(tokens, i);
      if (kind == TokenKind.SYMBOL && tokens.text(i).equals("(")) {
        opened.push(before);
      } else if (kind == TokenKind.SYMBOL && tokens.text(i).equals(")")) {
        opened.poll();
      } else if (word.equals("select") && !opened.isEmpty()) {
        // The parenthesis holds a query, so the word before it was no function.
        opened.pop();
        opened.push("");
      }
      boolean separates =
          before.equals("distinct")
              || (!opened.isEmpty() && TAKING_FROM.contains(opened.getFirst()));
      // `NEW.comment` is a column.
      boolean plain = !before.equals(".");
      // The query of the cursor may call a function that writes.
      boolean fetches = FETCHING.contains(word) && BEFORE_STATEMENT.contains(before);
      if (fetches || (plain && WRITING.contains(word))) {
        reach = Reach.WRITES;
      } else if (plain && (word.equals("table") || (word.equals("from") && !separates))) {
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
