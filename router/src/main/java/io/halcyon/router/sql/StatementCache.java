package io.halcyon.router.sql;

import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// An LRU cache of a session's parameterized statements. Owned by the session's thread.
final class StatementCache {
  private static final int STATEMENTS_MAX = 100;

  /// Longer texts are not cached, so that a session's memory stays small.
  private static final int TEXT_MAX = 16 << 10;

  private record Key(String sql, List<SqlType> declared) {}

  private final Map<Key, ReusableStatement> cached = new LinkedHashMap<>(16, 0.75f, true);

  ReusableStatement get(String sql, List<SqlType> declared) {
    if (sql.length() > TEXT_MAX) {
      return ReusableStatement.of(sql, declared);
    }
    Key key = new Key(sql, declared);
    ReusableStatement known = cached.get(key);
    if (known == null) {
      known = ReusableStatement.of(sql, declared);
      cached.put(key, known);
      if (cached.size() > STATEMENTS_MAX) {
        cached.remove(cached.keySet().iterator().next());
      }
    }
    return known;
  }
}
