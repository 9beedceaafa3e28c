package io.halcyon.sql.session;

import io.halcyon.sql.engine.EngineSession;
import io.halcyon.sql.error.SqlError;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// What the session itself tells the functions of one statement. Owned by its thread.
final class OwnServices implements SessionServices {
  private final EngineSession engine;
  private final Settings settings;
  private final Identity identity;
  private final Sessions sessions;
  private final Notices notices;
  private @Nullable Map<Integer, SortedSet<Integer>> blockers;

  OwnServices(
      EngineSession engine,
      Settings settings,
      Identity identity,
      Sessions sessions,
      Notices notices) {
    this.notices = notices;
    this.sessions = sessions;
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
  }

  @Override
  public @Nullable String setting(String name) {
    return settings.find(name);
  }

  @Override
  public @Nullable String relationName(long oid) {
    return engine.names().relationName(oid);
  }

  @Override
  public @Nullable String typeName(long oid, int modifier) {
    return engine.names().typeName(oid, modifier);
  }

  @Override
  public @Nullable String schemaName(long oid) {
    return engine.names().schemaName(oid);
  }

  @Override
  public String set(String name, @Nullable String value, boolean local) {
    if (local) {
      settings.setLocal(name, value == null ? settings.initial(name) : value);
    } else if (value == null) {
      settings.reset(name);
    } else {
      settings.set(name, value);
    }
    return settings.get(name);
  }

  @Override
  public List<Setting> settings() {
    return settings.list();
  }

  @Override
  public boolean authenticated() {
    return identity.authenticated();
  }

  @Override
  public Oversight oversight() {
    return identity.oversight();
  }

  @Override
  public void notice(SqlError notice) {
    notices.add(notice);
  }

  @Override
  public Sessions sessions() {
    return sessions;
  }

  @Override
  public List<Integer> blockers(int processId) {
    if (blockers == null) {
      blockers = sessions.blockers();
    }
    return List.copyOf(blockers.getOrDefault(processId, Collections.emptySortedSet()));
  }

  @Override
  public int processId() {
    return identity.processId();
  }
}
