package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.settings.SettingPrivileges;
import io.halcyon.sql.settings.SettingText;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.CommitActions;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the session statements whose effect a rollback undoes: `SET`, `RESET`, `SET CONSTRAINTS`
/// and `NOTIFY`. A routine may run them too, and its transaction then counts as explicit. Owned by
/// the session's thread.
final class TransactionalStatements {
  private final Settings settings;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final Supplier<CommitActions> commitActions;

  /// @param commitActions throws if the session cannot commit anything
  TransactionalStatements(
      Settings settings,
      SessionTransaction transaction,
      SessionExecutor executor,
      Supplier<CommitActions> commitActions) {
    this.settings = settings;
    this.transaction = transaction;
    this.executor = executor;
    this.commitActions = commitActions;
  }

  void setConstraints(
      SessionStatement.SetConstraints set, @Nullable Client client, boolean inExplicitTransaction) {
    if (!inExplicitTransaction) {
      settings.warn(
          Objects.requireNonNull(client),
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "SET CONSTRAINTS can only be used in transaction blocks");
    }
    transaction.beginImplicit();
    commitActions
        .get()
        .setConstraints(
            set.names().stream().map(QualifiedName::parts).toList(),
            set.deferred(),
            executor.context());
  }

  /// @param client gets the warnings; null inside a function
  void set(SessionStatement.Set set, @Nullable Client client, boolean inExplicitTransaction) {

    String name = set.name();
    // SET is rolled back if a later statement of the message fails; a transaction mode applies to
    // those statements.
    transaction.beginImplicit();
    String written = set.values().isEmpty() ? null : SettingText.of(name, set.values());
    String value =
        written != null && SettingValues.namesUserConfiguration(name, written)
            ? executor.lookUp(context ->
                SearchObjects.of(context.services().lastCatalogView()).settingValue(written))
            : written;
    SettingPrivileges.require(name, value, this::isSuperuser);
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(isSuperuser());
    }
    if (value != null && SetRole.namesRole(name, value)) {
      executor.lookUp(context -> {
        SetRole.requireSetting(
            Objects.requireNonNull(context.services().lastCatalogView()).snapshot(),
            context,
            name,
            value);
        return true;
      });
    }
    if (set.scope() == SessionStatement.Scope.LOCAL) {
      local(name, value == null ? settings.initial(name) : value, client, inExplicitTransaction);
    } else if (value == null) {
      settings.reset(name);
    } else {
      settings.set(name, value);
    }
    endRole(name, value == null, set.scope() == SessionStatement.Scope.LOCAL);
    if (value != null && SettingValues.needsNotice(name)) {
      if (client == null) {
        executor.context().services().notices().send(SettingValues.noEffect(name));
      } else {
        settings.notice(client, "NOTICE", SettingValues.noEffect(name));
      }
    }
  }

  private boolean isSuperuser() {
    return executor.lookUp(context -> context.services().privileges().superuser());
  }

  /// Ends `SET ROLE` if the setting is the session authorization, because connection pools clean up
  /// that way.
  private void endRole(String name, boolean reset, boolean local) {
    if (name.equalsIgnoreCase("session_authorization")) {

      String role = reset ? settings.initial(SetRole.SETTING) : SetRole.NONE;
      if (local) {
        settings.setLocal(SetRole.SETTING, role);
      } else {
        settings.set(SetRole.SETTING, role);
      }
    }
  }

  private void local(
      String name, String value, @Nullable Client client, boolean inExplicitTransaction) {
    settings.setLocal(name, value);
    if (!inExplicitTransaction) {
      settings.warn(
          Objects.requireNonNull(client),
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "SET LOCAL can only be used in transaction blocks");
    }
  }

  /// @param name null for all settings
  void reset(@Nullable String name) {
    transaction.beginImplicit();
    if (name == null) {
      settings.resetAll();
    } else {
      SettingPrivileges.require(name, null, this::isSuperuser);
      settings.reset(name);
      endRole(name, true, false);
    }
  }

  /// Returns the session's notifications, and begins an implicit transaction for them if none is in
  /// progress.
  SessionNotifications notifications() {
    transaction.beginImplicit();
    return commitActions.get().notifications();
  }

  void notifyChannel(SessionStatement.Notify notify) {
    int processId = executor.context().services().identity().processId();
    String payload = notify.payload() == null ? "" : notify.payload();
    notifications().addNotification(processId, notify.channel(), payload);
  }
}
