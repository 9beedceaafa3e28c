package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.EngineSession;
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
  private final EngineSession engine;
  private final Settings settings;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final TransactionalStatements transactional;
  private final NamedStatements named;
  private final CursorStatements cursors;
  private final Notices notices;
  private final SessionStatistics statistics;

  SessionStatements(
      EngineSession engine,
      Settings settings,
      SessionTransaction transaction,
      SessionExecutor executor,
      TransactionalStatements transactional,
      NamedStatements named,
      CursorStatements cursors,
      Notices notices,
      SessionStatistics statistics) {
    this.engine = engine;
    this.settings = settings;
    this.transaction = transaction;
    this.executor = executor;
    this.transactional = transactional;
    this.named = named;
    this.cursors = cursors;
    this.notices = notices;
    this.statistics = statistics;
  }

  /// Returns a statement's result columns; empty if it returns no rows.
  List<OutputColumn> columns(Statement statement) {
    return switch (statement) {
      case SessionStatement.Show show ->
          show.name() == null
              ? List.of(text("name"), text("setting"), text("description"))
              : List.of(text(settings.canonical(show.name())));
      case SessionStatement.Fetch fetch when !fetch.move() ->
          Objects.requireNonNullElse(cursors.columns(fetch.cursor()), List.of());
      case Statement _
          when NamedStatements.executes(statement) && transaction.state() != SessionState.FAILED ->
          named.columns(statement);
      default -> List.of();
    };
  }

  private static OutputColumn text(String name) {
    return new OutputColumn(name, Types.TEXT, -1);
  }

  /// @param onlyStatement whether it is the only statement of its message; several statements count
  ///   as an explicit transaction
  void run(SessionStatement statement, Client client, boolean onlyStatement) {
    boolean inExplicitTransaction = !onlyStatement || transaction.state() == SessionState.EXPLICIT;
    switch (statement) {
      case SessionStatement.Set set -> {
        transactional.set(set, client, inExplicitTransaction);
        client.done("SET");
      }
      case SessionStatement.Reset(_, String name) -> {
        transactional.reset(name);
        client.done("RESET");
      }
      case SessionStatement.Show show -> show(show, client);
      case SessionStatement.AlterSystem alter -> {
        AlterSystem.run(
            alter,
            settings,
            executor,
            inExplicitTransaction || transaction.state() != SessionState.IDLE);
        client.done("ALTER SYSTEM");
      }
      case SessionStatement.Prepare prepare -> {
        named.prepare(prepare);
        client.done("PREPARE");
      }
      case SessionStatement.Execute _ -> throw new IllegalArgumentException("it is run as a query");
      case SessionStatement.Deallocate(_, String name) -> {
        named.deallocate(name);
        client.done(name == null ? "DEALLOCATE ALL" : "DEALLOCATE");
      }
      case SessionStatement.DeclareCursor declare ->
          cursors.declare(declare, List.of(), new @Nullable Object[0], client);
      case SessionStatement.Fetch fetch -> {
        long count = cursors.fetch(fetch, client);
        notices.sendTo(client);
        client.done(fetch.move() ? "MOVE " + count : statistics.completed("FETCH " + count));
      }
      case SessionStatement.CloseCursor(_, String name) -> {
        cursors.close(name);
        client.done(name == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR");
      }
      case SessionStatement.Discard discard -> discard(discard, client, onlyStatement);
      case SessionStatement.SetConstraints set -> {
        transactional.setConstraints(set, client, inExplicitTransaction);
        notices.sendTo(client);
        client.done("SET CONSTRAINTS");
      }
      case SessionStatement.SetFromCurrent set ->
          throw SqlError.unsupported("SET FROM CURRENT", set.at());
      case SessionStatement.Listen(_, String channel) -> {
        transactional.notifications().listen(channel);
        client.done("LISTEN");
      }
      case SessionStatement.Unlisten(_, String channel) -> {
        transactional.notifications().unlisten(channel);
        client.done("UNLISTEN");
      }
      case SessionStatement.Notify notify -> {
        transactional.notifyChannel(notify);
        client.done("NOTIFY");
      }
    }
  }

  private void show(SessionStatement.Show show, Client client) {
    List<List<String>> rows = new ArrayList<>();
    String name = show.name();
    if (name == null) {
      for (Map.Entry<String, String> entry : settings.all().entrySet()) {
        rows.add(
            List.of(
                entry.getKey(), SettingValues.formatForShow(entry.getKey(), entry.getValue()), ""));
      }
    } else {
      rows.add(List.of(SettingValues.formatForShow(name, settings.get(name))));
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
    client.columns(columns);
    client.rows(columns, new Batch(rows.size(), vectors));
    client.done("SHOW");
  }

  private void discard(SessionStatement.Discard discard, Client client, boolean onlyStatement) {
    switch (discard.what()) {
      case "ALL" -> {
        if (transaction.state() != SessionState.IDLE) {
          throw new SqlError(
              SqlState.ACTIVE_SQL_TRANSACTION, "DISCARD ALL cannot run inside a transaction block");
        }
        discardObjects();
        settings.resetAll();
        settings.reset(SetRole.AUTHORIZATION);
        settings.reset(SetRole.SETTING);
      }
      case "SEQUENCES" -> engine.lastStatementServices().sequences().forgetValues();
      case "PLANS" -> {
        // Nothing to do: cached plans are dropped when they become invalid.
      }
      case "TEMP" -> {
        if (!onlyStatement) {
          transaction.beginImplicit();
        }
        engine.dropTemporary();
      }
      default -> throw SqlError.unsupported("DISCARD " + discard.what(), discard.at());
    }
    client.done(discard.what().equals("ALL") ? "DISCARD ALL" : "DISCARD " + discard.what());
  }

  /// Drops all session state except the settings. No transaction may be in progress.
  void discardObjects() {
    named.deallocate(null);
    cursors.close(null);
    engine.lastStatementServices().advisoryLocks().unlockAll();
    engine.lastStatementServices().sequences().forgetValues();
    engine.dropTemporary();
    engine.commitActions().notifications().unlistenAll();
  }
}
