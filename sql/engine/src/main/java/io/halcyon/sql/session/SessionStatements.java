package io.halcyon.sql.session;

import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.privilege.ReplicationRole;
import io.halcyon.sql.privilege.SetRole;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.settings.SettingText;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs the statements that act on session state, such as `SET`, `PREPARE`, `FETCH` and `LISTEN`.
final class SessionStatements {
  private final SqlSession session;
  private final @Nullable Client client;
  private boolean inRoutine;
  private boolean inMultiStatement;

  /// @param client null inside a function, or if only the result columns are needed
  SessionStatements(SqlSession session, @Nullable Client client) {
    this.session = session;
    this.client = client;
  }

  private Client client() {
    return Objects.requireNonNull(client);
  }

  private void done(String tag) {
    if (!inRoutine) {
      client().done(tag);
    }
  }

  /// Runs a statement without rows inside a `DO` or a function, whose transaction counts as
  /// explicit.
  void runInRoutine(SessionStatement statement) {
    inRoutine = true;
    run(statement);
  }

  /// @param alone whether it is the only statement of its message; several statements count as an
  ///   explicit transaction
  void run(SessionStatement statement, boolean alone) {
    inMultiStatement = !alone;
    run(statement);
  }

  private boolean inExplicitTransaction() {
    return inRoutine || inMultiStatement || session.state() == SqlSession.State.EXPLICIT;
  }

  /// Returns a statement's result columns; empty if it returns no rows.
  List<OutputColumn> columns(Statement statement) {
    return switch (statement) {
      case SessionStatement.Show show ->
          show.name() == null
              ? List.of(text("name"), text("setting"), text("description"))
              : List.of(text(session.settings().canonical(show.name())));
      case SessionStatement.Fetch fetch when !fetch.move() ->
          Objects.requireNonNullElse(session.cursors().columns(fetch.cursor()), List.of());
      case Statement _
          when NamedStatements.executes(statement) && session.state() != SqlSession.State.FAILED ->
          session.named().columns(statement);
      default -> List.of();
    };
  }

  private static OutputColumn text(String name) {
    return new OutputColumn(name, Types.TEXT, -1);
  }

  void run(SessionStatement statement) {
    switch (statement) {
      case SessionStatement.Set set -> set(set);
      case SessionStatement.Reset(_, String name) -> reset(name);
      case SessionStatement.Show show -> show(show);
      case SessionStatement.AlterSystem alter -> {
        AlterSystem.run(alter, session, inExplicitTransaction());
        done("ALTER SYSTEM");
      }
      case SessionStatement.Prepare prepare -> {
        session.named().prepare(prepare);
        done("PREPARE");
      }
      case SessionStatement.Execute _ -> throw new IllegalArgumentException("it is run as a query");
      case SessionStatement.Deallocate(_, String name) -> {
        session.named().deallocate(name);
        done(name == null ? "DEALLOCATE ALL" : "DEALLOCATE");
      }
      case SessionStatement.DeclareCursor declare ->
          session.cursors().declare(declare, List.of(), new @Nullable Object[0], client());
      case SessionStatement.Fetch fetch -> session.cursors().fetch(fetch, client());
      case SessionStatement.CloseCursor(_, String name) -> {
        session.cursors().close(name);
        done(name == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR");
      }
      case SessionStatement.Discard discard -> discard(discard);
      case SessionStatement.SetConstraints set -> setConstraints(set);
      case SessionStatement.SetFromCurrent set ->
          throw SqlError.unsupported("SET FROM CURRENT", set.at());
      case SessionStatement.Listen(_, String channel) -> {
        notifications().listen(channel);
        done("LISTEN");
      }
      case SessionStatement.Unlisten(_, String channel) -> {
        notifications().unlisten(channel);
        done("UNLISTEN");
      }
      case SessionStatement.Notify notify -> {
        int processId = session.context().services().processId();
        String payload = notify.payload() == null ? "" : notify.payload();
        notifications().addNotification(processId, notify.channel(), payload);
        done("NOTIFY");
      }
    }
  }

  /// Returns the session's notifications, and begins an implicit transaction for them if none is in
  /// progress.
  private SessionNotifications notifications() {
    session.beginImplicit();
    return session.engine().notifications();
  }

  private void setConstraints(SessionStatement.SetConstraints set) {
    if (!inExplicitTransaction()) {
      session
          .settings()
          .warn(
              client(),
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              "SET CONSTRAINTS can only be used in transaction blocks");
    }
    session.beginImplicit();
    session
        .engine()
        .setConstraints(
            set.names().stream().map(QualifiedName::parts).toList(),
            set.deferred(),
            session.context());
    if (!inRoutine) {
      session.sendNotices(client());
    }
    done("SET CONSTRAINTS");
  }

  private void set(SessionStatement.Set set) {
    Settings settings = session.settings();
    String name = set.name();
    // SET is rolled back if a later statement of the message fails; a transaction mode applies to
    // those statements.
    session.beginImplicit();
    String value = set.values().isEmpty() ? null : SettingText.of(name, set.values());
    PlpgsqlSettings.requirePrivilege(
        name, value, () -> session.lookUp(context -> context.services().superuser()));
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(session.lookUp(context -> context.services().superuser()));
    }
    if (value != null && SetRole.namesRole(name, value)) {
      session.lookUp(context -> {
        SetRole.requireSetting(
            Objects.requireNonNull(context.services().lastCatalogView()).snapshot(),
            context,
            name,
            value);
        return true;
      });
    }
    if (set.scope() == SessionStatement.Scope.LOCAL) {
      local(name, value == null ? settings.initial(name) : value);
    } else if (value == null) {
      settings.reset(name);
    } else {
      settings.set(name, value);
    }
    endRole(name, value == null, set.scope() == SessionStatement.Scope.LOCAL);
    if (value != null && SettingValues.needsNotice(name)) {
      if (client == null) {
        session.context().services().notice(SettingValues.noEffect(name));
      } else {
        settings.notice(client, "NOTICE", SettingValues.noEffect(name));
      }
    }
    done("SET");
  }

  /// Ends `SET ROLE` if the setting is the session authorization, because connection pools clean up
  /// that way.
  private void endRole(String name, boolean reset, boolean local) {
    if (name.equalsIgnoreCase("session_authorization")) {
      Settings settings = session.settings();
      String role = reset ? settings.initial(SetRole.SETTING) : SetRole.NONE;
      if (local) {
        settings.setLocal(SetRole.SETTING, role);
      } else {
        settings.set(SetRole.SETTING, role);
      }
    }
  }

  private void local(String name, String value) {
    session.settings().setLocal(name, value);
    if (!inExplicitTransaction()) {
      session
          .settings()
          .warn(
              client(),
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              "SET LOCAL can only be used in transaction blocks");
    }
  }

  private void reset(@Nullable String name) {
    session.beginImplicit();
    if (name == null) {
      session.settings().resetAll();
    } else {
      session.settings().reset(name);
      endRole(name, true, false);
    }
    done("RESET");
  }

  private void show(SessionStatement.Show show) {
    List<List<String>> rows = new ArrayList<>();
    String name = show.name();
    if (name == null) {
      for (Map.Entry<String, String> entry : session.settings().all().entrySet()) {
        rows.add(
            List.of(
                entry.getKey(), SettingValues.formatForShow(entry.getKey(), entry.getValue()), ""));
      }
    } else {
      rows.add(List.of(SettingValues.formatForShow(name, session.settings().get(name))));
    }
    List<OutputColumn> columns = columns(show);
    List<Vector> vectors = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      VectorBuilder builder = new VectorBuilder(Types.TEXT.physicalType(), rows.size());
      for (List<String> row : rows) {
        builder.add(row.get(column));
      }
      vectors.add(builder.build());
    }
    client().columns(columns);
    client().rows(columns, new Batch(rows.size(), vectors));
    done("SHOW");
  }

  private void discard(SessionStatement.Discard discard) {
    switch (discard.what()) {
      case "ALL" -> {
        if (session.state() != SqlSession.State.IDLE) {
          throw new SqlError(
              SqlState.ACTIVE_SQL_TRANSACTION, "DISCARD ALL cannot run inside a transaction block");
        }
        session.discardObjects();
        session.settings().resetAll();
        session.settings().reset(SetRole.AUTHORIZATION);
        session.settings().reset(SetRole.SETTING);
      }
      case "SEQUENCES" -> session.engine().names().forgetSequenceValues();
      case "PLANS" -> {
        // Nothing to do: cached plans are dropped when they become invalid.
      }
      case "TEMP" -> {
        if (session.state() != SqlSession.State.IDLE) {
          throw SqlError.unsupported("DISCARD TEMP inside a transaction block", discard.at());
        }
        session.engine().dropTemporary();
      }
      default -> throw SqlError.unsupported("DISCARD " + discard.what(), discard.at());
    }
    done(discard.what().equals("ALL") ? "DISCARD ALL" : "DISCARD " + discard.what());
  }
}
