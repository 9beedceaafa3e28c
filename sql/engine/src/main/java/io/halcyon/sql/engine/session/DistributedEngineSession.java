package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.engine.dml.BatchedInserts;
import io.halcyon.sql.engine.dml.BatchedUpdates;
import io.halcyon.sql.engine.dml.BlindWritePlanner;
import io.halcyon.sql.engine.dml.ConstraintChecks;
import io.halcyon.sql.engine.dml.TableSink;
import io.halcyon.sql.engine.maintenance.AnalyzeRunner;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.schemachange.Backfills;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.subscription.Sources;
import io.halcyon.sql.engine.transaction.Attempts;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.HalloweenProtection;
import io.halcyon.sql.engine.transaction.InputOrder;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.RetryEscalation;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.engine.transaction.TemporaryTables;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementOptions;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The engine's side of one connection: binds and runs its statements on the cluster, and manages
/// its transaction.
public final class DistributedEngineSession implements EngineSession, StatementScope {
  private static final Logger log = LoggerFactory.getLogger(DistributedEngineSession.class);

  private final int database;
  private final ProcessMemory memory;
  private final TransactionFactory transactions;
  private final ModificationCounts modifications;
  private final @Nullable DatabaseCounters counters;
  private final RetryEscalation retryEscalation;
  private final BlindWritePlanner blindWrites;
  private final DistributedSessionServices services;
  private final InputOrder inputOrder;
  private final TemporaryTables temporary;
  private final DdlRunner ddl;
  private final StatementDispatcher dispatcher;
  private final OpenStatements openStatements = new OpenStatements();
  private final StatementBinding binding = new StatementBinding(this, openStatements);
  private final Attempts attempts = new Attempts();
  private TransactionState state = TransactionState.initial();
  // The mode of the current transaction, or else of the previous one.
  private TransactionMode mode = TransactionMode.DEFAULT;
  // Null until a statement needs a storage transaction.
  private volatile @Nullable EngineTransaction currentTransaction;
  private volatile boolean cancelled;
  private int depth;

  /// @param openServices creates the session's services, given whether the session is cancelled
  public DistributedEngineSession(
      int database,
      Storage storage,
      TransactionFactory transactions,
      Function<BooleanSupplier, DistributedSessionServices> openServices,
      Backfills backfills,
      Jobs jobs,
      Sources sources,
      JobControl jobControl,
      AnalyzeRunner analyzer,
      ModificationCounts modifications,
      LocalStatistics statistics,
      ProcessMemory memory,
      PhysicalClock clock) {
    this.database = database;
    this.memory = memory;
    this.transactions = transactions;
    this.modifications = modifications;
    this.counters = statistics.database(database);
    this.retryEscalation = new RetryEscalation(clock);
    this.blindWrites = new BlindWritePlanner(storage);
    this.temporary = new TemporaryTables(memory);
    this.services = openServices.apply(this::isCancelled);
    this.inputOrder = services.sequenceState().order();
    this.ddl =
        new DdlRunner(
            backfills,
            jobs,
            sources,
            database,
            () -> state,
            this::discardTransaction,
            this::isCancelled);
    this.dispatcher =
        new StatementDispatcher(
            this, ddl, analyzer, jobControl, transactions, statistics, clock, this::isCancelled);
  }

  @Override
  public Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context) {
    CachedStatement prepared =
        new CachedStatement(
            withCatalog(transaction -> binding.prepare(statement, declared, context, transaction)));
    // The description sent to the client must still be valid at execution, so take the metadata
    // locks now.
    return state.hasBegun() && hasRead()
        ? new CachedStatement(
            translatingErrors(
                () -> binding.bindAndLockTables(prepared, currentTransaction(), context, state)))
        : prepared;
  }

  @Override
  public List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return withCatalog(
        transaction -> binding.preparer(declared, context, transaction).parametersOf(statement));
  }

  @Override
  public void revalidate(Prepared prepared, SessionContext context) {
    var _ =
        withCatalog(transaction -> binding.bind((CachedStatement) prepared, transaction, context));
  }

  @Override
  public <T> T lookUp(SessionContext context, Function<SessionContext, T> lookup) {
    return withCatalog(transaction -> lookup.apply(withServices(context, transaction)));
  }

  /// Runs a catalog lookup in the current transaction, or in a temporary one if there is none.
  private <T> T withCatalog(Function<EngineTransaction, T> lookup) {
    return translatingErrors(() -> {
      if (state.isAutocommit() && currentTransaction == null && mode.readAt() == null) {
        // Only the bound statement shows which kind of transaction it needs.
        try {
          return binding.retryWithNewestCatalog(beginQuery(), lookup);
        } finally {
          discardTransaction();
        }
      }
      if (state.hasBegun()) {
        return binding.retryWithNewestCatalog(currentTransaction(), lookup);
      }
      EngineTransaction transaction =
          transactions.beginQuery(
              database, TransactionMode.READ_ONLY_SNAPSHOT, temporary, services::timeout);
      try {
        return binding.retryWithNewestCatalog(transaction, lookup);
      } finally {
        transaction.end();
      }
    });
  }

  @Override
  public SessionContext withServices(SessionContext sessionContext, EngineTransaction transaction) {
    return services.attachTo(sessionContext, transaction, this::markUsed);
  }

  @Override
  public void restoreContext(SessionContext sessionContext) {
    EngineTransaction transaction = currentTransaction;
    if (transaction != null && !services.isAttachedTo(sessionContext)) {
      var _ = withServices(sessionContext, transaction);
    }
  }

  @Override
  public Rows execute(
      Prepared prepared, @Nullable Object[] parameters, SessionContext sessionContext) {
    return execute((CachedStatement) prepared, parameters, 1, sessionContext);
  }

  @Override
  public List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext sessionContext) {
    CachedStatement cached = (CachedStatement) prepared;
    BoundDml dml = BatchedUpdates.changeOf(cached.latest());
    if (dml != null) {
      return translatingErrors(() -> {
        try (MemoryBudget budget = memory()) {
          BatchedUpdates.prefetch(
              dml,
              parameters,
              currentTransaction(),
              withServices(sessionContext, currentTransaction()),
              budget);
        }
        return List.of();
      });
    }
    return new BatchedInserts(this, cached.latest(), parameters)
        .run(mode.isolation(), all -> execute(cached, all, parameters.size(), sessionContext));
  }

  /// @param parameters the values of all executions, concatenated
  private Rows execute(
      CachedStatement cached,
      @Nullable Object[] parameters,
      int executions,
      SessionContext sessionContext) {
    return translatingErrors(() -> {
      services.requireNotCancelled();
      AuditAndQuotaHook auditHook = sessionContext.services().identity().auditHook();
      EngineTransaction enclosingTransaction = currentTransaction;
      boolean nested =
          enclosingTransaction != null && enclosingTransaction.statementStack().inFunction();
      boolean lastStatement = state instanceof TransactionState.Autocommit(boolean due) && due;
      state = state.startStatement(nested);
      for (int i = 0; !nested && i < executions; i++) {
        auditHook.beforeStatement();
      }
      services.locks().requireHeld();
      PreparedStatement given = cached.latest();
      restartIfUnused();
      if (lastStatement) {
        beginIfPureQuery(cached, sessionContext);
      }
      // Under READ COMMITTED each statement needs a new snapshot.
      if (currentTransaction == null
          && mode.readOnly()
          && mode.readAt() == null
          && mode.isolation() != TransactionMode.Isolation.READ_COMMITTED) {
        var _ = beginStale(sessionContext, false);
      }
      // DDL validates its reads at any isolation level, and only a serializable transaction can
      // bulk-load rows.
      EngineTransaction transaction =
          currentTransaction(
              options().withMode(state.isImplicit() && given.isDdl() ? mode.serializable() : mode));
      given.requireAllowedIn(transaction.statementStack());
      if (!given.onlyReads()) {
        sessionContext.services().inputs().onWrite();
      }
      if (transaction.hasSnapshotPerStatement() || !given.onlyReads()) {
        openStatements.materializeAll();
      }
      transaction.beginStatement();
      if (given.isDdl()) {
        ddl.lockObjectsUpFront(given.statement(), transaction, sessionContext);
      }
      if (given.bound() instanceof PreparedStatement.OfDdl(var change)) {
        services.reservations().returnUnused();
        ddl.lockTablesUpFront(change, transaction, sessionContext);
      } else if (!nested && retryEscalation.isRetry() && mayEscalate() && !given.isTableless()) {
        retryEscalation.escalateIfDue(transaction, sessionContext);
      }
      PreparedStatement statement =
          binding.bindToExecute(cached, transaction, sessionContext, state);
      SessionContext context = withServices(sessionContext, transaction);
      statement.requireParameters(parameters);
      boolean blind = blindWrites.admits(statement, new StatementOptions(options(), nested));
      if (state.isAutocommit() && !nested) {
        inputOrder.setMayReadRows(() -> statement.mayWriteWhatItReads(blind));
      }
      for (int i = 0; i < executions; i++) {
        statement
            .uses()
            .forEach(use -> auditHook.onAccess(use.privilege().name(), use.relation(), true));
      }
      boolean tableless = statement.isTableless();
      if (!tableless) {
        transaction.markUsed();
      }
      MemoryBudget budget = memory();
      var execution =
          new StatementDispatcher.Execution(
              transaction, context, state.isImplicit() && !nested, state.isAutocommit(), blind);
      PreparedStatement all =
          executions == 1 ? statement : BatchedInserts.combined(statement, executions);
      return openStatements.open(
          budget,
          !tableless,
          () -> dispatcher.run(execution, all, parameters, budget, sessionContext));
    });
  }

  /// Gives an autocommit query a transaction that cannot write, which costs less. The statement
  /// then runs like any other.
  private void beginIfPureQuery(CachedStatement cached, SessionContext sessionContext) {
    if (currentTransaction != null
        || mode.readAt() != null
        || temporary.hasOnCommitActions()
        || !cached.isPureQuery()) {
      return;
    }
    EngineTransaction transaction =
        Objects.requireNonNullElseGet(beginStale(sessionContext, true), this::beginQuery);
    // A view or a policy may have changed, and may now call a function.
    var _ = binding.bind(cached, transaction, sessionContext);
    if (!cached.isPureQuery()) {
      discardTransaction();
    }
  }

  /// All isolation levels are equivalent for a single query. SERIALIZABLE keeps the catalog that it
  /// was bound against.
  private EngineTransaction beginQuery() {
    TransactionMode ofQuery = mode.serializable();
    return install(transactions.beginQuery(database, ofQuery, temporary, services::timeout));
  }

  /// Begins a bounded-staleness transaction. Returns null, and begins nothing, if the transaction
  /// must read current data.
  private @Nullable EngineTransaction beginStale(SessionContext sessionContext, boolean oneQuery) {
    String bound = sessionContext.services().settings().find(SettingValues.MAX_STALENESS);
    if (bound == null || bound.equals("0")) {
      return null;
    }
    TransactionMode used = oneQuery ? mode.serializable() : mode;
    EngineTransaction stale =
        transactions.beginStale(
            database,
            used,
            temporary,
            services::timeout,
            SettingValues.millis(SettingValues.MAX_STALENESS, bound),
            oneQuery);
    return stale == null ? null : install(stale);
  }

  private void discardTransaction() {
    EngineTransaction transaction = currentTransaction;
    currentTransaction = null;
    inputOrder.follow(null);
    if (transaction != null) {
      attempts.discard(transaction);
    }
  }

  /// Restarts a transaction that has read nothing, so that the next statement takes a new snapshot.
  /// A transaction that first waits for an advisory lock thus sees the previous holder's writes.
  private void restartIfUnused() {
    if (!hasRead()) {
      discardTransaction();
    }
  }

  private void markUsed() {
    EngineTransaction transaction = currentTransaction;
    if (transaction != null) {
      transaction.markUsed();
    }
  }

  @Override
  public boolean isCurrent(Prepared prepared, SessionContext context) {
    return translatingErrors(
        () -> ((CachedStatement) prepared).isCurrent(currentTransaction().snapshot(), context));
  }

  /// Returns the current transaction to a job that reads and writes rows without statements.
  ///
  /// @param scope decides which rows the transaction locks
  public EngineTransaction transactionForJob(SessionContext sessionContext, Scope scope) {
    return translatingErrors(() -> {
      EngineTransaction transaction = currentTransaction(options().withScope(scope));
      transaction.markUsed();
      transaction.actAs(sessionContext);
      return transaction;
    });
  }

  @Override
  public RowSink insertInto(
      List<String> table, List<String> columns, SessionContext sessionContext) {
    return translatingErrors(() -> {
      EngineTransaction transaction = currentTransaction();
      transaction.markUsed();
      openStatements.materializeAll();
      transaction.beginStatement();
      transaction.lockRowsEagerly();
      restoreContext(sessionContext);
      transaction.actAs(sessionContext);
      while (transaction.view(sessionContext).find(table) instanceof TableDescriptor target
          && !transaction.dmlLocks().lockForWrite(target)) {
        // The catalog changed, so the name may now resolve to another table.
      }
      SessionContext context = withServices(sessionContext, transaction);
      StatementStack.StatementFrame copy =
          new StatementStack.StatementFrame(
              true, Reach.WRITES, sessionContext, new HalloweenProtection(MemoryBudget.alone(0)));
      RowSink sink =
          transaction
              .statementStack()
              .run(copy, () -> TableSink.open(transaction, table, columns, context));
      return new ErrorTranslatingSink(this, transaction.statementStack(), copy, sink);
    });
  }

  @Override
  public void begin(TransactionMode newMode, boolean isImplicit) {
    if (hasRead() && !newMode.hasSameSnapshotRules(mode)) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "the transaction's read timestamp must be set before any query");
    }
    restartIfUnused();
    EngineTransaction transaction = currentTransaction;
    if (transaction != null) {
      transaction.setReadOnly(newMode.readOnly());
    }
    mode = newMode;
    state = state.begin(isImplicit);
  }

  @Override
  public boolean hasRead() {
    EngineTransaction transaction = currentTransaction;
    return transaction != null && !transaction.isRestartable();
  }

  @Override
  public void markAutocommit() {
    state = state.markAutocommit();
  }

  @Override
  public void commitAfterNextStatement() {
    state = state.expectLastStatement();
  }

  @Override
  public void markRetry() {
    retryEscalation.markRetry();
  }

  @Override
  public boolean hasLostToContention() {
    return retryEscalation.hasLostToContention();
  }

  @Override
  public long lockWaitMillis() {
    EngineTransaction transaction = currentTransaction;
    boolean refuses =
        transaction != null && !attempts.isCommitting() && transaction.storage().refusesToWait();
    return refuses ? 1 : services.timeout().lockTimeoutMillis();
  }

  @Override
  public <T extends @Nullable Object> T withLockWait(long millis, Supplier<T> work) {
    services.limitLockWaits(millis);
    try {
      return work.get();
    } finally {
      services.limitLockWaits(0);
    }
  }

  @Override
  public MemoryBudget resultMemory() {
    return memory.statement(() -> false);
  }

  @Override
  public void markAdvisoryLocks() {
    services.locks().mark();
  }

  @Override
  public boolean revertAdvisoryLocks() {
    return services.locks().revert();
  }

  private boolean isCancelled() {
    return cancelled;
  }

  private EngineTransaction currentTransaction() {
    return currentTransaction(options());
  }

  private TransactionOptions options() {
    Scope scope =
        state.isAutocommit()
            ? Scope.AUTOCOMMIT
            : state.isImplicit() ? Scope.IMPLICIT : Scope.EXPLICIT;
    return new TransactionOptions(mode, scope, retryEscalation.isRetry());
  }

  private EngineTransaction currentTransaction(TransactionOptions ifNew) {
    EngineTransaction transaction = currentTransaction;
    if (transaction == null) {
      transaction =
          install(attempts.begin(transactions, database, ifNew, temporary, services::timeout));
      transaction.storage().lockTimeout(() -> services.timeout().lockTimeoutMillis());
    }
    return transaction;
  }

  private EngineTransaction install(EngineTransaction transaction) {
    retryEscalation.onBegin();
    transaction.tables().counts().countIn(counters);
    currentTransaction = transaction;
    inputOrder.follow(
        mode.isolation() == TransactionMode.Isolation.READ_COMMITTED ? null : transaction);
    if (cancelled) {
      transaction.storage().cancel();
    }
    return transaction;
  }

  @Override
  public void detach(Rows rows) {
    openStatements.detach((PortalRows) rows);
  }

  @Override
  public void commit(Supplier<SessionContext> sessionContext) {
    EngineTransaction transaction = currentTransaction;
    attempts.onCommit();
    translatingErrors(() -> {
      if (transaction != null && transaction.anyDeferred()) {
        checks(transaction, sessionContext.get()).checkAllDeferred();
      }
      openStatements.beforeCommit();
      if (transaction == null) {
        notifications().beforeCommit(null, mode.readOnly());
        notifications().afterCommit(0);
        openStatements.afterCommit();
        return true;
      }
      temporary.beforeCommit(transaction);
      notifications().beforeCommit(transaction.storage(), transaction.mode().readOnly());
      long at = commitUnderAdvisoryLocks(transaction);
      temporary.afterCommit(transaction);
      notifications().afterCommit(at);
      openStatements.afterCommit();
      modifications.add(transaction.changedRows());
      transaction.tables().counts().committed();
      return true;
    });
    // Only cleans up, since the transaction has committed.
    rollback();
    if (transaction != null) {
      transaction
          .applyTablespaces()
          .forEach(warning -> sessionContext.get().services().notices().send(warning));
    }
  }

  /// Commits at a timestamp at which the session still holds its advisory locks, and returns it.
  private long commitUnderAdvisoryLocks(EngineTransaction transaction) {
    long deadline = services.locks().commitDeadline();
    try {
      return transaction.commit(deadline);
    } catch (HalcyonException e) {
      services.locks().onCommitFailed(deadline, e.failure());
      throw e;
    }
  }

  /// Ends the session's part of an attempt, and returns the attempt; null if it had not begun.
  private @Nullable EngineTransaction leaveAttempt() {
    EngineTransaction transaction = currentTransaction;
    currentTransaction = null;
    inputOrder.follow(null);
    services.onTransactionEnd();
    state = state.end();
    retryEscalation.onEnd();
    openStatements.onTransactionEnd();
    notifications().onTransactionEnd();
    return transaction;
  }

  private void endTransaction() {
    try {
      attempts.end(leaveAttempt());
    } finally {
      services.sequenceState().onTransactionEnd();
      inputOrder.onTransactionEnd();
      services.locks().transactionEnded();
    }
  }

  @Override
  public boolean restart() {
    return translatingErrors(() -> {
      services.sequenceState().onRestart();
      inputOrder.onRestart();
      // No deadlock detector sees a wait for an advisory lock by the holder of row locks.
      boolean keepLocks = services.locks().onRestart();
      boolean escalates = mayEscalate() && retryEscalation.isDue();
      return attempts.restart(leaveAttempt(), keepLocks && !escalates);
    });
  }

  /// A transaction may block a table's writers only if it will not wait for its client meanwhile.
  private boolean mayEscalate() {
    return state.isImplicit() || attempts.isCommitting();
  }

  @Override
  public void rollback() {
    translatingErrors(() -> {
      endTransaction();
      return true;
    });
  }

  @Override
  public MemoryBudget memory() {
    return services.memory();
  }

  @Override
  public void dropTemporary() {
    temporary.clear();
  }

  @Override
  public void setConstraints(
      List<List<String>> names, boolean deferred, SessionContext sessionContext) {
    translatingErrors(() -> {
      checks(currentTransaction(), sessionContext).set(names, deferred);
      return true;
    });
  }

  private ConstraintChecks checks(EngineTransaction transaction, SessionContext sessionContext) {
    transaction.markUsed();
    if (transaction.tableModifier().deferredConstraints().hasPending()) {
      openStatements.materializeAll();
    }
    return new ConstraintChecks(
        transaction, sessionContext, withServices(sessionContext, transaction));
  }

  @Override
  public void savepoint(String name) {
    translatingErrors(() -> {
      EngineTransaction transaction = currentTransaction();
      transaction.markUsed();
      transaction.savepoint(name);
      notifications().savepoint(name);
      openStatements.savepoint(name);
      services.locks().savepoint(name);
      return true;
    });
  }

  @Override
  public void rollbackTo(String name) {
    translatingErrors(() -> {
      currentTransaction().rollbackTo(name);
      notifications().rollbackTo(name);
      openStatements.rollbackTo(name);
      services.locks().rollbackTo(name);
      return true;
    });
  }

  @Override
  public void abort() {
    String savepoint = openStatements.innermostSavepoint();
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
    translatingErrors(() -> {
      currentTransaction().release(name);
      notifications().release(name);
      openStatements.release(name);
      services.locks().release(name);
      return true;
    });
  }

  @Override
  public SessionNotifications notifications() {
    return services.notifications();
  }

  @Override
  public SessionServices lastStatementServices() {
    return services;
  }

  @Override
  public void cancel() {
    cancelled = true;
    EngineTransaction transaction = currentTransaction;
    if (transaction != null) {
      transaction.storage().cancel();
    }
  }

  @Override
  public void resume() {
    cancelled = false;
    EngineTransaction transaction = currentTransaction;
    if (transaction != null) {
      transaction.storage().resume();
    }
  }

  @Override
  public <T> T runAsUnit(Supplier<T> work) {
    depth++;
    try {
      return work.get();
    } finally {
      if (--depth == 0 && cancelled) {
        services.reservations().discard();
      } else if (depth == 0) {
        services.reservations().returnUnused();
      }
    }
  }

  /// Replaces an error by a conflict if the transaction's earlier reads do not hold at the snapshot
  /// on which the error rests.
  private <T> T checkingReadsOnError(Supplier<T> work) {
    try {
      return runAsUnit(work);
    } catch (SqlError e) {
      EngineTransaction transaction = currentTransaction;
      // Class 40 already asks for a retry, or reports an unknown outcome.
      if (transaction != null && !cancelled && !e.sqlState().startsWith("40")) {
        transaction.storage().checkReads(0);
      }
      throw e;
    }
  }

  @Override
  public <T> T translatingErrors(Supplier<T> work) {
    try {
      return checkingReadsOnError(work);
    } catch (HalcyonException e) {
      // A client that gets 57014 assumes that nothing was committed.
      if (cancelled && !(e.failure() instanceof Failure.Ambiguous)) {
        throw SqlError.cancelled();
      }
      EngineTransaction transaction = currentTransaction;
      SqlError failed = SqlFailureTranslator.toSqlError(e, services::describeKey);
      boolean timed = state.isImplicit() || attempts.isReplayingCommit();
      SqlError error =
          transaction == null
              ? failed
              : retryEscalation.recordFailure(failed, e, transaction, timed);
      throw services.redact(blindWrites.errorToReport(error, transaction));
    } catch (SqlError e) {
      throw services.redact(blindWrites.errorToReport(e, currentTransaction));
    }
  }

  @Override
  public void close() {
    try {
      temporary.clear();
      endTransaction();
    } finally {
      notifications().close();
      services.locks().close();
    }
  }
}
