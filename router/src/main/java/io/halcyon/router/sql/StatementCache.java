package io.halcyon.router.sql;

import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// An LRU cache of a session's parameterized statements. Texts that differ only in the comments at
/// their ends share an entry, because sqlcommenter tags can change with every execution. Owned by
/// the session's thread.
final class StatementCache {
  private static final int STATEMENTS_MAX = 100;

  /// Longer texts are not cached, so that a session's memory stays small.
  private static final int TEXT_MAX = 16 << 10;

  /// @param offset where `sql` begins in the text; the positions of errors depend on it
  private record Key(int offset, String sql, List<SqlType> declared) {
    static Key of(String text, List<SqlType> declared) {
      if (text.contains("/*")) {
        TokenList tokens = Lexer.scan(text);
        if (tokens.error() == null && tokens.count() > 1) {
          int start = tokens.start(0);
          return new Key(start, text.substring(start, tokens.end(tokens.count() - 2)), declared);
        }
      }
      return new Key(0, text, declared);
    }
  }

  private final Map<Key, ReusableStatement> cached = new LinkedHashMap<>(16, 0.75f, true);

  ReusableStatement get(String sql, List<SqlType> declared) {
    if (sql.length() > TEXT_MAX) {
      return ReusableStatement.of(sql, declared);
    }
    Key key = Key.of(sql, declared);
    ReusableStatement known = cached.get(key);
    if (known == null) {
      known = ReusableStatement.of(sql, declared);
      cached.put(key, known);
      if (cached.size() > STATEMENTS_MAX) {
        cached.remove(cached.keySet().iterator().next());
      }
    } else {
      known.sentAs(sql);
    }
    return known;
  }
}
