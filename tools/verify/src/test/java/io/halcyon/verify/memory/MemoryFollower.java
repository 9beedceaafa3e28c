package io.halcyon.verify.memory;

import io.halcyon.verify.database.Follower;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares the state of the database with what it was the last time.
final class MemoryFollower implements Follower {
  private final MemoryDatabase database;
  private final String prefix;
  private NavigableMap<String, String> told = new TreeMap<>();

  MemoryFollower(MemoryDatabase database, String prefix) {
    this.database = database;
    this.prefix = prefix;
  }

  @Override
  public List<Change> changes() {
    database.travel();
    NavigableMap<String, String> now = MemoryDatabase.under(prefix, database.newest());
    TreeSet<String> keys = new TreeSet<>(told.keySet());
    keys.addAll(now.keySet());
    List<Change> changes = new ArrayList<>();
    for (String key : keys) {
      if (!Objects.equals(told.get(key), now.get(key)) && !database.forgetsChange()) {
        changes.add(new Change(key, told.get(key), now.get(key)));
      }
    }
    told = now;
    database.travel();
    return changes;
  }

  @Override
  public void close() {}
}
