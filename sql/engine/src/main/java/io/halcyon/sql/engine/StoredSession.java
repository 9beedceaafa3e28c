package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.context.Oversight;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.schema.Schema;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.RowWork;
import io.halcyon.sql.text.PosixZone;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The engine's side of one connection: binds and runs its statements on the cluster, and manages
/// its transaction.
final class StoredSession implements EngineSession {
  private static final Logger log = LoggerFactory.getLogger(StoredSession.class);

  private final StoredEngine engine;
  private final int database;
  private TransactionMode mode = TransactionMode.DEFAULT;
  private boolean begun;
  private boolean implicit;
  private boolean alone;
  private boolean endsWithNext;
  private final Losses losses;
  private final @Nullable DatabaseCounters counters;
  private final Presumptions presumptions;
  private volatile @Nullable EngineTransaction transaction;
  private volatile boolean cancelled;
  private final StoredServices services;
  private final TemporaryTables temporary;
  private final OpenStatements open = new OpenStatements();
  // Whether the transaction has read and done nothing yet, so that it can be restarted at a later
  // snapshot.
  private boolean blank;
  private int depth;

  StoredSession(StoredEngine engine, int database) {
    this.engine = engine;
    this.database = database;
    this.counters = engine.counters().database(database);
    this.losses = new Losses(engine.clock());
    this.presumptions = new Presumptions(engine.storage());
    this.temporary = new TemporaryTables(engine.memory());
    this.services = new StoredServices(engine, database, this::isCancelled);
  }

  @Override
  public Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context) {
    CachedStatement prepared =
        new CachedStatement(looking(within -> prepare(statement, declared, context, within)));
    // The description sent to the client must still be valid at execution, so take the metadata
    // locks now.
    return begun && hasRead()
        ? new CachedStatement(guarded(() -> claimed(prepared, transaction(), context)))
        : prepared;
  }

  @Override
  public List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return looking(within -> preparation(declared, context, within).parametersOf(statement));
  }

  @Override
  public void revalidate(Prepared prepared, SessionContext context) {
    var _ = looking(within -> bound((CachedStatement) prepared, within, context));
  }

  private PreparedStatement bound(
      CachedStatement cached, EngineTransaction now, SessionContext above) {
    return cached.in(now.snapshot(), above, (tree, types) -> prepare(tree, types, above, now));
  }

  @Override
  public <T> T consult(SessionContext context, Function<SessionContext, T> question) {
    return looking(within -> question.apply(served(context, within)));
  }

  /// Runs a catalog lookup in the current transaction, or in a temporary one if there is none.
  private <T> T looking(Function<EngineTransaction, T> look) {
    return guarded(() -> {
      if (alone && transaction == null && mode.readAt() == null) {
        // Only the bound statement shows which kind of transaction it needs.
        try {
          return upToDate(beginQuery(), look);
        } finally {
          discardTransaction();
        }
      }
      if (begun) {
        return upToDate(transaction(), look);
      }
      EngineTransaction own =
          engine.beginQuery(database, TransactionMode.LOOK, temporary, services::patience);
      try {
        return upToDate(own, look);
      } finally {
        own.end();
      }
    });
  }

  /// Runs a catalog lookup. If it fails, retries with the newest catalog, because the cached one
  /// may lack a recent change.
  private <T> T upToDate(EngineTransaction within, Function<EngineTransaction, T> look) {
    try {
      return look.apply(within);
    } catch (SqlError e) {
      if (within.readsAnew()) {
        open.settle();
      }
      if (!within.seeNewestCatalog()) {
        throw e;
      }
      return look.apply(within);
    }
  }

  private PreparedStatement prepare(
      Statement statement, List<SqlType> declared, SessionContext above, EngineTransaction within) {
    return preparation(declared, above, within).of(statement);
  }

  private Preparation preparation(
      List<SqlType> declared, SessionContext above, EngineTransaction within) {
    List<SqlType> types = declared.stream().map(within.snapshot()::current).toList();
    return new Preparation(types, served(above, within), within);
  }

  /// Returns a session's context with this engine's services.
  SessionContext served(SessionContext above, EngineTransaction within) {
    return services.serve(above, within, () -> blank = false);
  }

  /// Restores a statement's context and privileges when it resumes after other statements have run.
  void resumes(SessionContext above) {
    EngineTransaction now = transaction;
    if (now != null && !services.serves(above)) {
      var _ = served(above, now);
    }
  }

  @Override
  public Rows execute(Prepared prepared, @Nullable Object[] parameters, SessionContext above) {
    return execute((CachedStatement) prepared, parameters, 1, above);
  }

  @Override
  public List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext above) {
    CachedStatement cached = (CachedStatement) prepared;
    BoundChange change = UpdateSeries.changeOf(cached.latest());
    if (change != null) {
      return guarded(() -> {
        try (MemoryBudget budget = memory()) {
          UpdateSeries.prefetch(
              change, parameters, transaction(), served(above, transaction()), budget);
        }
        return List.of();
      });
    }
    return new InsertSeries(this, cached.latest(), parameters)
        .run(mode.isolation(), all -> execute(cached, all, parameters.size(), above));
  }

  /// @param parameters the values of all executions, concatenated
  private Rows execute(
      CachedStatement cached, @Nullable Object[] parameters, int runs, SessionContext above) {
    return guarded(() -> {
      services.requireNotCancelled();
      Oversight oversight = above.services().oversight();
      EngineTransaction under = transaction;
      boolean nested = under != null && under.callers().inFunction();
      alone &= !nested;
      for (int i = 0; !nested && i < runs; i++) {
        oversight.begins();
      }
      services.locks().requireHeld();
      PreparedStatement given = cached.latest();
      beginAnewIfBlank();
      if (endsWithNext) {
        endsWithNext = false;
        beginIfPureQuery(cached, above);
      }
      // Under READ COMMITTED each statement needs a new snapshot.
      if (transaction == null
          && mode.readOnly()
          && mode.readAt() == null
          && mode.isolation() != TransactionMode.Isolation.READ_COMMITTED) {
        var _ = beginStale(above, false);
      }
      // DDL validates its reads at any isolation level, and only a serializable transaction can
      // bulk-load rows.
      EngineTransaction now =
          transaction(implicit && given.changesSchema() ? mode.serializable() : mode);
      now.callers().admit(given);
      if (now.readsAnew() || !given.onlyReads()) {
        open.settle();
      }
      now.statementBegins();
      if (given.meaning() instanceof PreparedStatement.OfSchema(var change)) {
        services.reserves().giveBack();
        new SchemaRunner(engine, now, change).makeRoom(above);
      } else if (!nested) {
        losses.takePrecedence(now, above);
      }
      PreparedStatement statement = claimed(cached, now, above);
      SessionContext context = served(above, now);
      statement.requireParameters(parameters);
      if (alone && !losses.again()) {
        presumptions.begins(statement, now);
      }
      for (int i = 0; i < runs; i++) {
        statement
            .uses()
            .forEach(use -> oversight.used(use.privilege().name(), use.relation(), true));
      }
      boolean tableless = statement.isAlone();
      blank &= tableless;
      MemoryBudget budget = memory();
      StatementRun run = new StatementRun(engine, this, now, context, implicit && !nested, alone);
      PreparedStatement all = runs == 1 ? statement : InsertSeries.repeated(statement, runs);
      return open.open(budget, !tableless, () -> run.run(all, parameters, budget, above));
    });
  }

  /// Gives an autocommit query a transaction that cannot write, which costs less. The statement
  /// then runs like any other.
  private void beginIfPureQuery(CachedStatement cached, SessionContext above) {
    if (transaction != null
        || mode.readAt() != null
        || temporary.changeAtCommit()
        || !cached.isPureQuery()) {
      return;
    }
    EngineTransaction now =
        Objects.requireNonNullElseGet(beginStale(above, true), this::beginQuery);
    // A view or a policy may have changed, and may now call a function.
    var _ = bound(cached, now, above);
    if (!cached.isPureQuery()) {
      discardTransaction();
    }
  }

  /// All isolation levels are equivalent for a single query. SERIALIZABLE keeps the catalog that it
  /// was bound against.
  private EngineTransaction beginQuery() {
    TransactionMode ofQuery = mode.serializable();
    return adopt(engine.beginQuery(database, ofQuery, temporary, services::patience));
  }

  /// Begins a bounded-staleness transaction. Returns null, and begins nothing, if the transaction
  /// must read current data.
  private @Nullable EngineTransaction beginStale(SessionContext above, boolean oneQuery) {
    String bound = above.services().setting(SettingValues.MAX_STALENESS);
    if (bound == null || bound.equals("0")) {
      return null;
    }
    TransactionMode used = oneQuery ? mode.serializable() : mode;
    EngineTransaction stale =
        engine.beginStale(
            database,
            used,
            temporary,
            services::patience,
            SettingValues.millis(SettingValues.MAX_STALENESS, bound),
            oneQuery);
    return stale == null ? null : adopt(stale);
  }

  private void discardTransaction() {
    EngineTransaction now = transaction;
    transaction = null;
    if (now != null) {
      now.end();
    }
  }

  /// Binds a statement and takes its shared metadata locks, rebinding if the catalog changes
  /// meanwhile.
  private PreparedStatement claimed(
      CachedStatement cached, EngineTransaction now, SessionContext above) {
    while (true) {
      PreparedStatement statement = bound(cached, now, above);
      // A read-only statement in an implicit transaction needs no protection from DDL.
      if ((implicit && statement.onlyReads())
          || now.claim(statement.tables(), statement.written(), statement.nowait())) {
        return statement;
      }
    }
  }

  /// Restarts a transaction that has read nothing, so that the next statement takes a new snapshot.
  /// A transaction that first waits for an advisory lock thus sees the previous holder's writes.
  private void beginAnewIfBlank() {
    if (blank) {
      discardTransaction();
    }
  }

  @Override
  public boolean isCurrent(Prepared prepared, SessionContext context) {
    return guarded(() -> ((CachedStatement) prepared).isCurrent(transaction().snapshot(), context));
  }

  @Override
  public RowSink insertInto(List<String> table, List<String> columns, SessionContext above) {
    return guarded(() -> {
      EngineTransaction now = transaction();
      blank = false;
      open.settle();
      now.statementBegins();
      resumes(above);
      while (now.view(above).find(table) instanceof TableDescriptor target
          && !now.claimToWrite(target)) {
        // The catalog changed, so the name may now resolve to another table.
      }
      SessionContext context = served(above, now);
      Callers.Caller copy =
          new Callers.Caller(true, Reach.WRITES, above, new OvertakenScans(MemoryBudget.alone(0)));
      RowSink sink = now.callers().run(copy, () -> TableSink.open(now, table, columns, context));
      return new GuardedSink(this, now.callers(), copy, sink);
    });
  }

  @Override
  public void begin(TransactionMode newMode, boolean isImplicit) {
    if (hasRead() && !newMode.readsAs(mode)) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "the transaction's read timestamp must be set before any query");
    }
    beginAnewIfBlank();
    EngineTransaction now = transaction;
    if (now != null) {
      now.readOnly(newMode.readOnly());
    }
    mode = newMode;
    implicit = isImplicit;
    begun = true;
  }

  @Override
  public boolean hasRead() {
    return transaction != null && !blank;
  }

  @Override
  public void standsAlone() {
    alone = true;
  }

  @Override
  public void endsWithNext() {
    endsWithNext = true;
  }

  @Override
  public void runsAgain() {
    losses.runsAgain();
  }

  @Override
  public void markLocks() {
    services.locks().mark();
  }

  @Override
  public boolean revertLocks() {
    return services.locks().revert();
  }

  boolean isCancelled() {
    return cancelled;
  }

  private EngineTransaction transaction() {
    return transaction(mode);
  }

  private EngineTransaction transaction(TransactionMode ifNew) {
    EngineTransaction now = transaction;
    if (now == null) {
      now = adopt(engine.begin(database, ifNew, temporary, services::patience));
      now.storage().lockTimeout(() -> services.patience().lockTimeoutMillis());
      now.ofOneStatement(implicit, losses.again());
    }
    return now;
  }

  private EngineTransaction adopt(EngineTransaction now) {
    losses.begins();
    now.tables().counts().countIn(counters);
    transaction = now;
    blank = true;
    if (cancelled) {
      now.storage().cancel();
    }
    return now;
  }

  @Override
  public void detach(Rows rows) {
    open.detach((OpenRows) rows);
  }

  @Override
  public void commit(Supplier<SessionContext> above) {
    EngineTransaction now = transaction;
    try {
      guarded(() -> {
        if (now != null && now.anyDeferred()) {
          checks(now, above.get()).committing();
        }
        open.committing();
        if (now == null) {
          notifications().committing(null, mode.readOnly());
          notifications().committed(0);
          open.committed();
          return true;
        }
        temporary.committing(now);
        notifications().committing(now.storage(), now.mode().readOnly());
        long at = services.locks().commit(now);
        temporary.committed(now);
        notifications().committed(at);
        open.committed();
        engine.upkeep().changed(now.changedRows());
        now.tables().counts().committed();
        return true;
      });
    } finally {
      // Only cleans up if the transaction has committed.
      rollback();
    }
    if (now != null) {
      now.applyTablespaces().forEach(warning -> above.get().services().notice(warning));
    }
  }

  private void over() {
    EngineTransaction now = transaction;
    transaction = null;
    services.ended();
    begun = false;
    alone = false;
    endsWithNext = false;
    losses.ended();
    open.ended();
    try {
      if (now != null) {
        now.end();
      }
    } finally {
      notifications().ended();
      services.locks().transactionEnded();
    }
  }

  String changeSchema(Statement statement, EngineTransaction now, SessionContext context) {
    SchemaRunner runner = new SchemaRunner(engine, now, statement);
    CatalogSnapshot before = now.snapshot();
    Schema.Changed changed =
        runner.change(context, implicit, () -> StorageNumbers.ofPosition(engine.storage()));
    TablespaceMove move = TablespaceMove.of(statement, before, now.snapshot(), changed);
    if (move != null && alone) {
      transaction = null;
      now.end();
      move.run(engine.jobs(), statement, context, this::isCancelled);
      return changed.tag();
    }
    if (move != null) {
      move.requireTransactional();
    }
    RowWork work = changed.work();
    // A router of an earlier release could not resume a job in such a zone.
    boolean resumable =
        !PosixZone.is(context.zone()) || engine.storage().level() >= CatalogLevel.POSIX_ZONES;
    if (alone && resumable && work != null && runner.isOnline(work)) {
      // The job has transactions of its own.
      transaction = null;
      now.end();
      engine.jobs().run(statement, work, Job.Asker.of(context, database), this::isCancelled);
    } else {
      runner.complete(before, changed, null, context);
    }
    return changed.tag();
  }

  @Override
  public void rollback() {
    guarded(() -> {
      over();
      return true;
    });
  }

  @Override
  public MemoryBudget memory() {
    return engine.memory().statement(this::isCancelled);
  }

  @Override
  public void dropTemporary() {
    temporary.clear();
  }

  @Override
  public void setConstraints(List<List<String>> names, boolean deferred, SessionContext above) {
    guarded(() -> {
      checks(transaction(), above).set(names, deferred);
      return true;
    });
  }

  private ConstraintChecks checks(EngineTransaction now, SessionContext above) {
    blank = false;
    if (now.changes().deferrals().any()) {
      open.settle();
    }
    return new ConstraintChecks(now, above, served(above, now));
  }

  @Override
  public void savepoint(String name) {
    guarded(() -> {
      EngineTransaction now = transaction();
      blank = false;
      now.savepoint(name);
      notifications().savepoint(name);
      open.savepoint(name);
      services.locks().savepoint(name);
      return true;
    });
  }

  @Override
  public void rollbackTo(String name) {
    guarded(() -> {
      transaction().rollbackTo(name);
      notifications().rollbackTo(name);
      open.rollbackTo(name);
      services.locks().rollbackTo(name);
      return true;
    });
  }

  @Override
  public void abort() {
    String savepoint = open.innermostSavepoint();
    try {
      if (savepoint == null) {
        rollback();
      } else {
        rollbackTo(savepoint);
      }
    } catch (SqlError e) {
      // The client gets the statement's own error now, and this one when it rolls back.
      log.atDebug()
          .addKeyValue("problem", e.getMessage())
          .log("a failed transaction keeps its locks");
    }
  }

  @Override
  public void release(String name) {
    guarded(() -> {
      transaction().release(name);
      notifications().release(name);
      open.release(name);
      services.locks().release(name);
      return true;
    });
  }

  @Override
  public SessionNotifications notifications() {
    return services.notifications();
  }

  @Override
  public SessionServices names() {
    return services;
  }

  @Override
  public void cancel() {
    cancelled = true;
    EngineTransaction now = transaction;
    if (now != null) {
      now.storage().cancel();
    }
  }

  @Override
  public void resume() {
    cancelled = false;
    EngineTransaction now = transaction;
    if (now != null) {
      now.storage().resume();
    }
  }

  @Override
  public <T> T asOne(Supplier<T> work) {
    depth++;
    try {
      return work.get();
    } finally {
      if (--depth == 0 && cancelled) {
        services.reserves().forget();
      } else if (depth == 0) {
        services.reserves().giveBack();
      }
    }
  }

  /// Runs `work`, and translates storage failures to SQL errors.
  <T> T guarded(Supplier<T> work) {
    try {
      return asOne(work);
    } catch (HalcyonException e) {
      // A client that gets 57014 assumes that nothing was committed.
      if (cancelled && !(e.failure() instanceof Failure.Ambiguous)) {
        throw SqlError.cancelled();
      }
      EngineTransaction now = transaction;
      SqlError failed = Failed.of(e, services::describeKey);
      SqlError error = now == null ? failed : losses.explained(failed, e, now);
      throw services.discreet(presumptions.first(error, now));
    } catch (SqlError e) {
      throw services.discreet(presumptions.first(e, transaction));
    }
  }

  @Override
  public void close() {
    try {
      temporary.clear();
      over();
    } finally {
      notifications().close();
      services.locks().close();
    }
  }
}
