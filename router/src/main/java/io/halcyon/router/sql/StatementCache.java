package io.halcyon.router.sql;

import io.halcyon.sql.session.KeptStatement;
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

  private final Map<Key, KeptStatement> kept = new LinkedHashMap<>(16, 0.75f, true);

  KeptStatement get(String sql, List<SqlType> declared) {
    if (sql.length() > TEXT_MAX) {
      return KeptStatement.of(sql, declared);
    }
    Key key = new Key(sql, declared);
    KeptStatement known = kept.get(key);
    if (known == null) {
      known = KeptStatement.of(sql, declared);
      kept.put(key, known);
      if (kept.size() > STATEMENTS_MAX) {
        kept.remove(kept.keySet().iterator().next());
      }
    }
    return known;
  }
}
