package io.halcyon.sql.lexer;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of a text, stored in parallel arrays to avoid an object per token. The last token is
/// `END`.
///
/// One lexer fills the list, which is read-only afterwards.
public final class TokenList {
  /// Including its syntax and bound trees, a token takes a few hundred bytes.
  private static final long TOKENS_MAX = ValueLimit.BYTES_MAX / 128;

  private final String source;
  private final List<Notice> notices = new ArrayList<>(0);
  private TokenKind[] kinds;
  private String[] texts;
  private @Nullable Keyword[] keywords;
  private int[] starts;
  private int[] ends;
  private int count;
  private @Nullable SyntaxError error;

  TokenList(String source) {
    this.source = source;
    int capacity = Math.min(16 + source.length() / 4, 256);
    kinds = new TokenKind[capacity];
    texts = new String[capacity];
    keywords = new @Nullable Keyword[capacity];
    starts = new int[capacity];
    ends = new int[capacity];
  }

  void add(TokenKind kind, String text, int start, int end) {
    if (count == kinds.length) {
      grow();
    }
    kinds[count] = kind;
    texts[count] = text;
    starts[count] = start;
    ends[count++] = end;
  }

  void add(Keyword keyword, int start, int end) {
    add(TokenKind.KEYWORD, keyword.word(), start, end);
    keywords[count - 1] = keyword;
  }

  /// Appends a lexical error as the final token. The error is raised only when the parser reaches
  /// it, so earlier syntax errors are reported first, as in PostgreSQL.
  void fail(SyntaxError failure, int start) {
    error = failure;
    add(TokenKind.ERROR, "", start, source.length());
  }

  void remark(Notice notice) {
    notices.add(notice);
  }

  private void grow() {
    if (count > TOKENS_MAX) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "statement is too long")
          .withDetail("It has more than %d tokens.".formatted(count))
          .withHint("Send it in parts, use COPY or an array parameter, or give routers more heap.");
    }
    int capacity = count * 2;
    kinds = Arrays.copyOf(kinds, capacity);
    texts = Arrays.copyOf(texts, capacity);
    keywords = Arrays.copyOf(keywords, capacity);
    starts = Arrays.copyOf(starts, capacity);
    ends = Arrays.copyOf(ends, capacity);
  }

  public String source() {
    return source;
  }

  public int count() {
    return count;
  }

  public TokenKind kind(int index) {
    return kinds[index];
  }

  /// Returns the token's value: folded, unescaped, or the symbol itself.
  public String text(int index) {
    return texts[index];
  }

  /// Returns the token's keyword, or null if it is not a keyword.
  public @Nullable Keyword keyword(int index) {
    return keywords[index];
  }

  /// Returns the offset of the token's first character.
  public int start(int index) {
    return starts[index];
  }

  /// Returns the offset after the token's last character.
  public int end(int index) {
    return ends[index];
  }

  /// Returns the error that stopped the lexer, if there is an `ERROR` token.
  public @Nullable SyntaxError error() {
    return error;
  }

  public List<Notice> notices() {
    return List.copyOf(notices);
  }
}
