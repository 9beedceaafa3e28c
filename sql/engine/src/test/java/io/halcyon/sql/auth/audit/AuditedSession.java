package io.halcyon.sql.auth.audit;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A session over keys in memory, with the records that it writes.
final class AuditedSession implements AuditAndQuotaHook {
  /// @param stage `attempt`, `event`, or the kind of an outcome
  record Line(String stage, AuditEvent event, String code, Map<String, String> details) {
    String brief() {
      return String.join(" ", stage, event.auditClass().name(), event.action(), event.object())
          .strip();
    }

    String detail(String name) {
      return details.getOrDefault(name, "");
    }
  }

  final List<Line> lines = new ArrayList<>();
  final SqlSession session;

  /// Whether no record can be written.
  boolean broken;

  /// Connects a trusted superuser.
  AuditedSession(InMemoryStorage storage) {
    this(storage, "test", Map.of());
  }

  /// @param requested the settings in the connection request
  AuditedSession(InMemoryStorage storage, String user, Map<String, String> requested) {
    this(
        storage,
        new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE),
        user,
        requested);
  }

  AuditedSession(
      InMemoryStorage storage,
      DistributedSqlEngine engine,
      String user,
      Map<String, String> requested) {
    var startup = SessionStartup.of(storage.readSnapshot(CatalogStore::load), "", user, false);
    int database = startup.database().id();
    session =
        new SqlSession(
            engine.open(database),
            new Settings(user, startup.settings(requested)),
            new Identity(user, "halcyon", database, 1, false, this),
            () -> 0,
            Timeouts.NEVER,
            new Sessions() {
              @Override
              public StatisticsSource statistics() {
                return engine.counters();
              }
            },
            PreparedMemory.ofHeap());
  }

  /// Runs a text, and returns its records in brief.
  List<String> run(String sql) {
    lines.clear();
    session.query(sql, SilentClient.INSTANCE);
    return briefs();
  }

  /// Runs a text, and returns the SQLSTATE of its error; null if it succeeds.
  @Nullable String sqlState(String sql) {
    try {
      run(sql);
      return null;
    } catch (SqlError e) {
      return e.sqlState();
    }
  }

  List<String> briefs() {
    return lines.stream().map(Line::brief).toList();
  }

  /// Returns a field of each record.
  List<String> details(String name) {
    return lines.stream().map(line -> line.detail(name)).toList();
  }

  @Override
  public AuditAttempt attempt(AuditEvent event) {
    write("attempt", event);
    return (outcome, late) -> add(event, outcome, late);
  }

  @Override
  public void record(AuditEvent event) {
    write("event", event);
  }

  private void write(String stage, AuditEvent event) {
    if (broken) {
      throw new SqlError("58030", "the trail is broken");
    }
    lines.add(new Line(stage, event, "", event.details()));
  }

  @Override
  public void refused(AuditEvent event, AuditOutcome outcome) {
    add(event, outcome, Map.of());
  }

  private void add(AuditEvent event, AuditOutcome outcome, Map<String, String> late) {
    Map<String, String> all = new HashMap<>(event.details());
    all.putAll(late);
    lines.add(new Line(outcome.kind().name(), event, outcome.code(), all));
  }

  @Override
  public void onAccess(String operation, String object, boolean allowed) {}

  @Override
  public void beforeStatement() {}
}
