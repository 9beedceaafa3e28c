package io.halcyon.sql.engine.cron;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The unlisted session in which the scheduler uses the tables of one database, as their owner.
/// Calls block, and throw {@link io.halcyon.sql.error.SqlError}. Owned by one thread.
final class CronSession implements AutoCloseable {
  /// Settings of the database do not apply: a plain role may have chosen them.
  private static final Map<String, String> SETTINGS =
      Map.of(
          "search_path", "pg_catalog, pg_temp", "lock_timeout", "5s", "statement_timeout", "1min");

  /// Opens these sessions. Thread-safe.
  ///
  /// @param engines opens an engine session in a database
  record Factory(
      IntFunction<DistributedEngineSession> engines, Timeouts timeouts, PhysicalClock clock) {
    CronSession open(CronObjects objects) {
      return openAsOwnerOf("job", objects);
    }

    CronSession openAsOwnerOf(String table, CronObjects objects) {
      DatabaseDescriptor database = objects.catalog().database();
      String owner = objects.catalog().owner(objects.idOf(table)).name();
      DistributedEngineSession engine = engines.apply(database.id());
      return new CronSession(
          engine,
          new SqlSession(
              engine,
              new Settings(owner, SETTINGS),
              new Identity(owner, database.name(), database.id(), 0, true, AuditAndQuotaHook.NONE),
              () -> Calendar.ofUnixMicros(clock.wallMicros()),
              timeouts,
              Sessions.NONE,
              PreparedMemory.ofHeap()));
    }
  }

  /// A row without NULLs.
  record Row(List<Object> values) {
    long number(int column) {
      return ((Number) values.get(column)).longValue();
    }

    int integer(int column) {
      return Math.toIntExact(number(column));
    }

    String text(int column) {
      return (String) values.get(column);
    }

    boolean is(int column) {
      return (Boolean) values.get(column);
    }
  }

  private final DistributedEngineSession engine;
  private final SqlSession session;

  private CronSession(DistributedEngineSession engine, SqlSession session) {
    this.engine = engine;
    this.session = session;
  }

  /// Runs a statement, and returns its rows.
  ///
  /// @param parameters each a `String`, an `Integer` or a `Long`
  List<Row> query(String sql, Object... parameters) {
    List<Row> rows = new ArrayList<>();
    var client =
        new ResultClient(batch -> {
          for (int i = 0; i < batch.size(); i++) {
            rows.add(
                new Row(Arrays.stream(batch.row(i)).<Object>map(Objects::requireNonNull).toList()));
          }
        });
    var statement = ReusableStatement.of(sql, Lists.map(List.of(parameters), CronSession::typeOf));
    request(() -> statement.run(session, _ -> parameters, 0, client));
    return rows;
  }

  void execute(String sql, Object... parameters) {
    var _ = query(sql, parameters);
  }

  private static SqlType typeOf(Object parameter) {
    return switch (parameter) {
      case Long _ -> Types.INT8;
      case Integer _ -> Types.INT4;
      default -> Types.TEXT;
    };
  }

  private void request(Runnable work) {
    session.beginRequest();
    try {
      work.run();
    } finally {
      session.endRequest();
    }
  }

  /// Begins a serializable transaction. It is not replayed, because a replay would omit the work of
  /// {@link #withStorage}. Closing the session rolls it back.
  void begin() {
    request(() -> session.query("BEGIN ISOLATION LEVEL SERIALIZABLE", SilentClient.INSTANCE));
    session.context().services().inputs().preventReplay("it belongs to the scheduler");
  }

  /// Reads or writes keys in the transaction.
  <R extends @Nullable Object> R withStorage(Function<StorageTransaction, R> work) {
    StorageTransaction storage =
        engine.transactionForJob(session.context(), Scope.EXPLICIT).storage();
    return engine.scope().call(() -> work.apply(storage));
  }

  /// Adds writes of keys to the transaction, and commits it.
  void commit(Consumer<StorageTransaction> last) {
    var _ =
        withStorage(storage -> {
          last.accept(storage);
          return true;
        });
    request(() -> session.query("COMMIT", SilentClient.INSTANCE));
  }

  @Override
  public void close() {
    session.close();
  }
}
