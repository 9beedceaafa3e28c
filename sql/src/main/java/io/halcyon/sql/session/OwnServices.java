package io.halcyon.sql.session;

import io.halcyon.sql.engine.EngineSession;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the session itself tells functions. Owned by its thread.
final class OwnServices implements SessionServices {
  private final EngineSession engine;
  private final Settings settings;
  private final Identity identity;

  OwnServices(EngineSession engine, Settings settings, Identity identity) {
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
  public int processId() {
    return identity.processId();
  }
}
