package io.halcyon.client;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classifies a SQL string by its first keywords, without parsing it.
final class SqlText {
  private static final Set<String> CONTINUE_A_TRANSACTION =
      Set.of("COMMIT", "END", "ROLLBACK", "ABORT", "SAVEPOINT", "RELEASE");
  private static final Set<String> COMMITS = Set.of("COMMIT", "END");
  private static final Set<String> COMMIT_AT_ONCE =
      Set.of(
          "SELECT VALUES TABLE WITH INSERT UPDATE DELETE MERGE NOTIFY EXPLAIN SHOW SET BEGIN START COMMIT END"
              .split(" "));
  private static final Set<String> SCOPES = Set.of("LOCAL", "SESSION");

  private final String sql;
  private int at;

  private SqlText(String sql) {
    this.sql = sql;
    skipEmptyStatements();
  }

  /// Returns whether the string is meaningful only in a transaction that an earlier request began.
  static boolean needsOpenTransaction(String sql) {
    SqlText text = new SqlText(sql);
    String first = text.nextWord();
    if (!first.equals("SET")) {
      return CONTINUE_A_TRANSACTION.contains(first);
    }
    String second = text.nextWord();
    String subject = SCOPES.contains(second) ? text.nextWord() : second;
    // These statements also apply to later statements of the same string, if there are any.
    return (subject.equals("TRANSACTION") || subject.equals("CONSTRAINTS"))
        && text.isLastStatement();
  }

  /// Returns whether the text may commit a transaction block that is open.
  static boolean mayCommit(String sql) {
    String text = sql.indexOf(';') < 0 ? new SqlText(sql).nextWord() : sql.toUpperCase(Locale.ROOT);
    return text.contains("COMMIT") || text.contains("END");
  }

  /// Returns what the text's first statement does in a failed transaction, if it is a `COMMIT`;
  /// otherwise null.
  static @Nullable String rollbackInsteadOfCommit(String sql) {
    SqlText text = new SqlText(sql);
    if (!COMMITS.contains(text.nextWord())) {
      return null;
    }
    StringBuilder rollback = new StringBuilder("ROLLBACK");
    for (String word = text.nextWord(); !word.isEmpty(); word = text.nextWord()) {
      rollback.append(' ').append(word);
    }
    return rollback.toString();
  }

  /// Returns whether the text is a `CALL` or `DO`, which can commit and then continue.
  static boolean isProcedural(String sql) {
    String first = new SqlText(sql).nextWord();
    return first.equals("CALL") || first.equals("DO");
  }

  /// Returns whether the text's first statement commits all its changes at once, or none. A
  /// procedure or a schema change may commit in steps.
  static boolean commitsAtOnce(String sql) {
    SqlText text = new SqlText(sql);
    return sql.startsWith("(", text.at) || COMMIT_AT_ONCE.contains(text.nextWord());
  }

  private String nextWord() {
    skipWhitespaceAndComments();
    int start = at;
    while (at < sql.length() && isWordPart(sql.charAt(at))) {
      at++;
    }
    return sql.substring(start, at).toUpperCase(Locale.ROOT);
  }

  private static boolean isWordPart(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '$' || c == '.';
  }

  private boolean isLastStatement() {
    skipWhitespaceAndComments();
    while (at < sql.length() && sql.charAt(at) != ';') {
      at++;
      skipWhitespaceAndComments();
    }
    skipEmptyStatements();
    return at >= sql.length();
  }

  private void skipEmptyStatements() {
    skipWhitespaceAndComments();
    while (sql.startsWith(";", at)) {
      at++;
      skipWhitespaceAndComments();
    }
  }

  private void skipWhitespaceAndComments() {
    int depth = 0;
    while (at < sql.length()) {
      if (sql.startsWith("/*", at)) {
        depth++;
        at += 2;
      } else if (depth > 0 && sql.startsWith("*/", at)) {
        depth--;
        at += 2;
      } else if (depth > 0 || Character.isWhitespace(sql.charAt(at))) {
        at++;
      } else if (sql.startsWith("--", at)) {
        while (at < sql.length() && sql.charAt(at) != '\n' && sql.charAt(at) != '\r') {
          at++;
        }
      } else {
        return;
      }
    }
  }
}
