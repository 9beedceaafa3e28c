package io.halcyon.sql.engine.cron;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.text.scalar.Calendar;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An engine on in-memory storage that runs schedules, as a router's does.
final class SchedulerRunner implements RunSessions, AutoCloseable {
  static final Duration LEASE = Duration.ofMillis(300);

  final DistributedSqlEngine engine;

  /// Runs in a run's thread before its command; may block.
  volatile Runnable beforeCommand = () -> {};

  private final PhysicalClock clock;

  SchedulerRunner(InMemoryStorage storage, PhysicalClock clock) {
    EngineConfig usual = EngineConfig.DEFAULT;
    this.clock = clock;
    this.engine =
        new DistributedSqlEngine(
            withAtomicTransactions(storage),
            new EngineConfig(
                usual.statementBytesMax(),
                usual.memoryBytesMax(),
                usual.spillDirectory(),
                usual.spillBytesMax(),
                usual.catalogLease(),
                LEASE,
                usual.spread(),
                usual.subscriber()),
            clock);
    engine.schedules().start(this);
    engine.jobs().start();
  }

  /// The storage detects no conflicts, on which takeovers and renewals rely. Its commits take its
  /// monitor, so none falls within a transaction that holds it.
  private static Storage withAtomicTransactions(InMemoryStorage storage) {
    return (Storage)
        Proxy.newProxyInstance(
            Storage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (_, method, arguments) -> {
              if (!Set.of("transact", "update").contains(method.getName())) {
                return call(storage, method, arguments);
              }
              synchronized (storage) {
                return call(storage, method, arguments);
              }
            });
  }

  private static @Nullable Object call(
      Storage storage, Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(storage, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  @Override
  public int nextProcessId() {
    return 1;
  }

  @Override
  public boolean trustsUserNames() {
    return true;
  }

  @Override
  public Timeouts timeouts() {
    return Timeouts.NEVER;
  }

  @Override
  public Session open(
      String user, boolean hasRole, String database, int processId, Runnable onCancel) {
    SessionStartup startup = engine.admit(database, user, hasRole);
    int id = startup.database().id();
    SqlSession sql =
        new SqlSession(
            engine.open(id),
            new Settings(user, startup.settings(Map.of())),
            new Identity(user, database, id, processId, hasRole, AuditAndQuotaHook.NONE),
            () -> Calendar.ofUnixMicros(clock.wallMicros()),
            Timeouts.NEVER,
            Sessions.NONE,
            PreparedMemory.ofHeap());
    return new Session() {
      @Override
      public SqlSession sql() {
        return sql;
      }

      @Override
      public void query(String text, Client client) {
        beforeCommand.run();
        sql.query(text, client);
      }

      @Override
      public void close() {
        sql.close();
      }
    };
  }

  @Override
  public void close() {
    engine.schedules().close();
    engine.jobs().close();
  }
}
