package io.halcyon.sql.table;

import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.storage.Savepoints;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which constraints wait for the commit in one transaction: what `SET CONSTRAINTS` has said, and
/// savepoints take back. Owned by the session's thread.
final class ConstraintModes {
  private final Savepoints<Modes> savepoints = new Savepoints<>();
  private Modes now = new Modes(null, Map.of());

  /// @param all what was said of all constraints; null if nothing was
  /// @param single what was said of one after that, by its id
  private record Modes(@Nullable Boolean all, Map<Integer, Boolean> single) {}

  boolean deferred(ForeignKeyDescriptor key) {
    if (!key.deferrable()) {
      return false;
    }
    Boolean said = now.single().getOrDefault(key.id(), now.all());
    return said == null ? key.initiallyDeferred() : said;
  }

  void setAll(boolean deferred) {
    now = new Modes(deferred, Map.of());
  }

  /// @param keys ids of constraints
  void set(Collection<Integer> keys, boolean deferred) {
    Map<Integer, Boolean> single = new HashMap<>(now.single());
    keys.forEach(key -> single.put(key, deferred));
    now = new Modes(now.all(), Map.copyOf(single));
  }

  void savepoint(String name) {
    savepoints.add(name, now);
  }

  void rollbackTo(String name) {
    now = savepoints.backTo(name);
  }

  void release(String name) {
    savepoints.release(name);
  }
}
