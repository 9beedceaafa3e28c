package io.halcyon.sql.engine.services;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SettingPrivileges;
import io.halcyon.sql.settings.SettingValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The SQL session's settings, with the privilege checks that need the catalog.
///
/// @param services all of the session's services
record DistributedSettings(AttachedStatement statement, SessionServices services)
    implements SessionSettings {
  @Override
  public @Nullable String find(String name) {
    return own().find(name);
  }

  @Override
  public DateStyle dateStyle() {
    return own().dateStyle();
  }

  @Override
  public String formatForShow(String name, String value) {
    return SettingValues.formatForShow(name, value);
  }

  @Override
  public List<Setting> list() {
    return own().list();
  }

  @Override
  public String set(String name, @Nullable String value, boolean local) {
    SettingPrivileges.require(name, value, services.privileges()::superuser);
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(services.privileges().superuser());
    }
    if (value != null && SetRole.namesRole(name, value)) {
      SetRole.requireSetting(
          statement.view().snapshot(), SessionContext.FOR_TEXTS.with(services), name, value);
    }
    if (value != null && SettingValues.namesUserConfiguration(name, value)) {
      return own().set(name, SearchObjects.of(statement.view()).settingValue(value), local);
    }
    return own().set(name, value, local);
  }

  @Override
  public boolean reload() {
    statement.requirePresent("pg_reload_conf");
    if (!services.privileges().mayExecute("pg_reload_conf")) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for function pg_reload_conf");
    }
    return own().reload();
  }

  private SessionSettings own() {
    return statement.session().settings();
  }
}
