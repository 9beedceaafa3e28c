package io.halcyon.sql.engine;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.StartTimes;
import io.halcyon.sql.engine.maintenance.BackgroundMaintenance;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.notify.NotificationFeed;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.settings.ReadOnlySettings;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs autocommit statements on an engine over in-memory storage.
public final class EngineRunner {
  public static final SessionContext CONTEXT =
      new SessionContext(
          ZoneOffset.UTC,
          new StartTimes.Fixed(0, 0),
          SessionContext.DateOrder.MDY,
          1,
          "test",
          "halcyon",
          // Like the default search path: the first schema is named after the user and does not
          // exist.
          List.of("test", "public"),
          Randomness.seeded(1),
          RunnerServices.ANONYMOUS);

  public final InMemoryStorage storage;
  private final SessionContext context;
  public final DistributedSqlEngine engine;
  public final EngineSession session;

  public EngineRunner() {
    this(new InMemoryStorage());
  }

  /// Creates a separate engine over existing storage.
  public EngineRunner(InMemoryStorage storage) {
    this(storage, CONTEXT);
  }

  /// Creates an engine over existing storage, whose statements use the given memory.
  public EngineRunner(InMemoryStorage storage, ProcessMemory memory) {
    this(
        storage,
        CONTEXT,
        new DistributedSqlEngine(
            storage,
            EngineConfig.DEFAULT,
            memory,
            SystemClock.INSTANCE,
            NotificationFeed.NONE,
            Randomness.seeded(1)));
  }

  /// Returns the engine of one of several routers over the same data.
  public EngineRunner oneOfRouters(int routers, RandomGenerator random) {
    var other =
        new DistributedSqlEngine(
            storage,
            EngineConfig.DEFAULT,
            engine.memory(),
            SystemClock.INSTANCE,
            NotificationFeed.NONE,
            random);
    other.countRoutersWith(() -> routers);
    return new EngineRunner(storage, context, other);
  }

  private EngineRunner(InMemoryStorage storage, SessionContext context) {
    this(
        storage,
        context,
        new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE));
  }

  private EngineRunner(
      InMemoryStorage storage, SessionContext context, DistributedSqlEngine engine) {
    this.storage = storage;
    this.context = context;
    this.engine = engine;
    this.session = engine.open(databaseId(engine, context.database()));
  }

  private static int databaseId(DistributedSqlEngine engine, String name) {
    return name.equals(CONTEXT.database())
        ? DatabaseDescriptor.FIRST_ID
        : engine.catalog().requireDatabase(name).id();
  }

  /// Returns another session of the same engine, in which some rules of the optimizer are off.
  public EngineRunner without(String rules) {
    ReadOnlySettings settings = name -> name.equals(RuleName.SETTING) ? rules : null;
    return new EngineRunner(
        storage, context.with(new RunnerServices(FixedIdentity.UNAUTHENTICATED, settings)), engine);
  }

  /// Returns another session of the same user, connected to the given database.
  public EngineRunner in(String database) {
    return new EngineRunner(
        storage,
        new SessionContext(
            ZoneOffset.UTC,
            new StartTimes.Fixed(0, 0),
            SessionContext.DateOrder.MDY,
            1,
            context.user(),
            database,
            context.searchPath(),
            Randomness.seeded(1),
            context.services()));
  }

  /// Returns another session over the same data, for an authenticated user.
  public EngineRunner as(String user) {
    return as(user, AuditAndQuotaHook.NONE);
  }

  /// @param log receives the user's table accesses
  public EngineRunner as(String user, AuditAndQuotaHook log) {
    SessionServices proved = new RunnerServices(new FixedIdentity(true, log), SessionSettings.NONE);
    return new EngineRunner(
        storage,
        new SessionContext(
            ZoneOffset.UTC,
            new StartTimes.Fixed(0, 0),
            SessionContext.DateOrder.MDY,
            1,
            user,
            context.database(),
            List.of("public"),
            Randomness.seeded(1),
            proved));
  }

  /// Returns another session of the same user, with a search path of one schema.
  public EngineRunner searching(String schema) {
    return new EngineRunner(
        storage,
        new SessionContext(
            ZoneOffset.UTC,
            new StartTimes.Fixed(0, 0),
            SessionContext.DateOrder.MDY,
            1,
            context.user(),
            context.database(),
            List.of(schema),
            Randomness.seeded(1),
            context.services()));
  }

  /// Runs an autocommit statement. Returns each row as comma-separated text.
  public List<String> run(String sql) {
    return block(sql);
  }

  /// Runs statements in one transaction; they may include `savepoint` and `rollback to`. Returns
  /// the rows of the last statement.
  public List<String> block(String... statements) {
    return block(() -> {}, statements);
  }

  /// @param meanwhile runs in place of each statement whose text is `meanwhile`
  public List<String> block(Runnable meanwhile, String... statements) {
    session
        .transactions()
        .begin(
            TransactionOptions.of(
                TransactionMode.DEFAULT, statements.length == 1 ? Scope.IMPLICIT : Scope.EXPLICIT));
    boolean done = false;
    try {
      List<String> rows = List.of();
      for (String sql : statements) {
        switch (sql) {
          case "meanwhile" -> meanwhile.run();
          case "savepoint" -> session.transactions().savepoint("s");
          case "rollback to" -> session.transactions().rollbackTo("s");
          default -> rows = rows(sql);
        }
      }
      session.transactions().commit(() -> context);
      done = true;
      return rows;
    } finally {
      if (!done) {
        session.transactions().rollback();
      }
    }
  }

  /// Runs a query and leaves it open.
  public Rows open(String sql) {
    session.transactions().begin(TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT));
    Prepared prepared = session.prepare(Parser.parse(sql).getFirst(), List.of(), context);
    return session.execute(prepared, new @Nullable Object[0], context);
  }

  /// Cancels the running statement.
  public void cancel() {
    session.cancel();
  }

  /// Rolls back the transaction that {@link #open} began.
  public void rollback() {
    session.transactions().rollback();
    session.resume();
  }

  private List<String> rows(String sql) {
    Prepared prepared = session.prepare(Parser.parse(sql).getFirst(), List.of(), context);
    List<String> rows = new ArrayList<>();
    try (Rows result = session.execute(prepared, new @Nullable Object[0], context)) {
      for (Batch batch = result.next(); batch != null; batch = result.next()) {
        for (int row = 0; row < batch.size(); row++) {
          rows.add(text(batch, row, prepared));
        }
      }
    }
    return rows;
  }

  private static String text(Batch batch, int row, Prepared prepared) {
    List<String> cells = new ArrayList<>();
    for (int i = 0; i < batch.columns().size(); i++) {
      Object value = batch.columns().get(i).get(row);
      cells.add(
          value == null
              ? "NULL"
              : TextFormats.write(prepared.columns().get(i).type(), value, CONTEXT));
    }
    return String.join(",", cells);
  }

  public BackgroundMaintenance maintenance() {
    return engine.maintenance();
  }

  public StatisticsCache statistics() {
    return engine.statistics();
  }

  public TransactionFactory transactions() {
    return engine.transactions();
  }

  /// Returns the maintenance of another engine over the same data.
  public BackgroundMaintenance newMaintenance(PhysicalClock clock) {
    return new DistributedSqlEngine(storage, EngineConfig.DEFAULT, clock).maintenance();
  }
}
