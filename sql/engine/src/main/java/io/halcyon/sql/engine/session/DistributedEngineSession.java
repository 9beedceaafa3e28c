package io.halcyon.sql.engine.session;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.audit.SessionAudit;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.engine.dml.BatchedInserts;
import io.halcyon.sql.engine.dml.BatchedUpdates;
import io.halcyon.sql.engine.dml.BlindWritePlanner;
import io.halcyon.sql.engine.dml.TableSink;
import io.halcyon.sql.engine.maintenance.AnalyzeRunner;
import io.halcyon.sql.engine.prepare.BatchedQuery;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.SimpleExpression;
import io.halcyon.sql.engine.schemachange.Backfills;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.schemachange.Jobs;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.subscription.Sources;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.StatementFrame;
import io.halcyon.sql.engine.transaction.TemporaryTables;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.statement.CommitActions;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.SessionLimits;
import io.halcyon.sql.statement.StatementOptions;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The engine's side of one connection: binds its statements and runs them on the cluster. {@link
/// DistributedTransactionControl} ends its transactions.
public final class DistributedEngineSession implements EngineSession {
  private final Storage storage;
  private final DistributedSessionServices services;
  private final TemporaryTables temporary;
  private final CurrentTransaction current;
  private final BlindWritePlanner blindWrites;
  private final StatementScope scope;
  private final OpenStatements openStatements = new OpenStatements();
  private final BooleanSupplier cursors = this::materializeCursors;
  private final StatementBinding binding;
  private final DdlRunner ddl;
  private final StatementDispatcher dispatcher;
  private final DistributedTransactionControl control;
  private final RetryControl retries;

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
    var cancelled = new AtomicBoolean();
    this.storage = storage;
    this.services = openServices.apply(cancelled::get);
    this.temporary = new TemporaryTables(memory);
    this.current =
        new CurrentTransaction(
            database,
            transactions,
            temporary,
            services,
            statistics.database(database),
            cancelled,
            clock);
    this.blindWrites = new BlindWritePlanner(storage);
    this.scope =
        new StatementScope(current, services, new FailureHandler(current, services, blindWrites));
    this.binding = new StatementBinding(current, scope);
    this.ddl = new DdlRunner(backfills, jobs, sources, database, current);
    this.dispatcher =
        new StatementDispatcher(
            scope, ddl, analyzer, jobControl, transactions, statistics, clock, cancelled::get);
    this.control =
        new DistributedTransactionControl(
            current, scope, services, openStatements, temporary, modifications);
    this.retries = new DistributedRetryControl(current, scope, services, memory);
  }

  @Override
  public TransactionControl transactions() {
    return control;
  }

  @Override
  public CommitActions commitActions() {
    return control;
  }

  @Override
  public RetryControl retries() {
    return retries;
  }

  @Override
  public SessionAudit audit() {
    return services.audit();
  }

  public StatementScope scope() {
    return scope;
  }

  @Override
  public Prepared prepare(Statement statement, List<SqlType> declared, SessionContext context) {
    return audit().within(statement, () -> bindToDescribe(statement, declared, context));
  }

  private Prepared bindToDescribe(
      Statement statement, List<SqlType> declared, SessionContext context) {
    CachedStatement prepared =
        new CachedStatement(
            binding.withCatalog(
                transaction -> binding.prepare(statement, declared, context, transaction)));
    // The description sent to the client must still be valid at execution, so take the metadata
    // locks now.
    return current.hasBegun() && current.hasRead()
        ? new CachedStatement(
            scope.call(() -> binding.bindToDescribe(prepared, current.getOrBegin(), context)))
        : prepared;
  }

  @Override
  public List<SqlType> parametersOf(
      Statement statement, List<SqlType> declared, SessionContext context) {
    return binding.withCatalog(
        transaction -> binding.preparer(declared, context, transaction).parametersOf(statement));
  }

  @Override
  public void revalidate(Prepared prepared, SessionContext context) {
    if (prepared.asOf() != null) {
      // Today's catalog says nothing about it. It is bound again when it runs.
      return;
    }
    var _ =
        binding.withCatalog(
            transaction -> binding.bind((CachedStatement) prepared, transaction, context));
  }

  @Override
  public boolean isCurrent(Prepared prepared, SessionContext context) {
    return scope.call(
        () -> ((CachedStatement) prepared).isCurrent(current.getOrBegin().snapshot(), context));
  }

  @Override
  public <T> T lookUp(SessionContext context, Function<SessionContext, T> lookup) {
    return binding.withCatalog(
        transaction -> lookup.apply(scope.withServices(context, transaction)));
  }

  /// One request to execute a statement.
  ///
  /// @param parameters the values of all executions, concatenated
  /// @param context as the SQL session supplied it
  private record Request(
      CachedStatement statement,
      @Nullable Object[] parameters,
      int executions,
      SessionContext context,
      Kind kind) {
    enum Kind {
      PLAIN,
      /// The commit follows.
      LAST,
      IN_ROUTINE
    }
  }

  @Override
  public Rows execute(Prepared prepared, @Nullable Object[] parameters, SessionContext context) {
    return execute(
        new Request((CachedStatement) prepared, parameters, 1, context, Request.Kind.PLAIN));
  }

  @Override
  public Rows executeLast(
      Prepared prepared, @Nullable Object[] parameters, SessionContext context) {
    return execute(
        new Request((CachedStatement) prepared, parameters, 1, context, Request.Kind.LAST));
  }

  @Override
  public Rows executeInRoutine(
      Prepared prepared, @Nullable Object[] parameters, SessionContext context) {
    return execute(
        new Request((CachedStatement) prepared, parameters, 1, context, Request.Kind.IN_ROUTINE));
  }

  @Override
  public @Nullable TypedValue evaluate(
      Prepared prepared,
      @Nullable Object[] parameters,
      SessionContext context,
      MemoryBudget memory) {
    return withoutStatement(
        (CachedStatement) prepared,
        context,
        (simple, attached) ->
            new TypedValue(simple.type(), simple.evaluate(attached, parameters, memory).get(0)));
  }

  @Override
  public @Nullable Vector evaluateAll(
      Prepared prepared, Batch parameters, SessionContext context, MemoryBudget memory) {
    CachedStatement cached = (CachedStatement) prepared;
    PreparedStatement batched = BatchedQuery.of(cached.latest(), parameters);
    return batched != null
        ? queryAll(new CachedStatement(batched), parameters, context, memory)
        : withoutStatement(
            cached,
            context,
            (simple, attached) -> simple.evaluateAll(attached, parameters, memory));
  }

  /// Returns the values of a {@link BatchedQuery}; null after an error that single calls may avoid,
  /// or must raise for the right row.
  private @Nullable Vector queryAll(
      CachedStatement query, Batch parameters, SessionContext context, MemoryBudget memory) {
    List<Batch> values = new ArrayList<>();
    try (Rows rows = execute(query, parameters.row(0), context)) {
      // A newer catalog has bound the single query again.
      if (!query.hasOriginalBinding()) {
        return null;
      }
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        memory.reserve(batch);
        values.add(batch);
      }
    } catch (SqlError e) {
      if (BatchedQuery.mayBeAvoidable(e)) {
        return null;
      }
      throw e;
    }
    return Batches.concat(values, query.columns()).columns().getFirst();
  }

  /// Evaluates a current binding that needs no snapshot, no locks and no newer catalog. Returns
  /// null for any other.
  private <T> @Nullable T withoutStatement(
      CachedStatement cached,
      SessionContext context,
      BiFunction<SimpleExpression, SessionContext, @Nullable T> evaluation) {
    SimpleExpression simple = cached.simpleExpression();
    EngineTransaction transaction = current.attempt();
    if (simple == null
        || !simple.isSelfContained()
        || !cached.hasOriginalBinding()
        || transaction == null
        || !transaction.keepsCatalog()
        || !cached.latest().catalog().equals(transaction.snapshot())) {
      return null;
    }
    return scope
        .call(() -> {
          var _ = admit(context, 1);
          return Optional.ofNullable(
              evaluation.apply(simple, scope.withServices(context, transaction)));
        })
        .orElse(null);
  }

  @Override
  public List<Rows> executeEach(
      Prepared prepared, List<@Nullable Object[]> parameters, SessionContext context) {
    if (audit().isRequested()) {
      // A batch that fails runs again one by one, and would be recorded twice.
      return List.of();
    }
    CachedStatement cached = (CachedStatement) prepared;
    BoundDml dml = BatchedUpdates.changeOf(cached.latest());
    if (dml != null) {
      scope.run(() -> {
        try (MemoryBudget budget = memory()) {
          EngineTransaction transaction = current.getOrBegin();
          BatchedUpdates.prefetch(
              dml, parameters, transaction, scope.withServices(context, transaction), budget);
        }
      });
      return List.of();
    }
    return new BatchedInserts(control, cached.latest(), parameters)
        .run(
            current.options().mode().isolation(),
            all ->
                execute(new Request(cached, all, parameters.size(), context, Request.Kind.PLAIN)));
  }

  private Rows execute(Request request) {
    return audit().within(request.statement().latest().statement(), () -> start(request));
  }

  private Rows start(Request request) {
    SessionContext context = request.context();
    return scope.call(() -> {
      boolean nested = admit(context, request.executions());
      PreparedStatement given = request.statement().latest();
      EngineTransaction transaction = chooseAttempt(request, given);
      if (!given.isQueryOrDml()) {
        audit().begin(transaction.view(context), given.isDdl());
      }
      beginStatement(given, transaction, context);
      lockBeforeBinding(given, transaction, context, nested);
      PreparedStatement bound = binding.bindToExecute(request.statement(), transaction, context);
      if (nested) {
        transaction
            .statementStack()
            .requireUnaltered(bound.tables(), bound.written(), bound.catalog());
      }
      try {
        return open(request, bound, transaction, new StatementOptions(current.options(), nested));
      } finally {
        if (current.attempt() == null) {
          audit().onJob();
        }
      }
    });
  }

  /// Checks that the session may start a statement, and returns whether a function runs it.
  private boolean admit(SessionContext context, int executions) {
    services.requireNotCancelled();
    boolean nested = current.startStatement();
    for (int i = 0; !nested && i < executions; i++) {
      context.services().identity().auditHook().beforeStatement();
    }
    services.locks().requireHeld();
    return nested;
  }

  /// Returns the attempt in which a statement runs. Unless the transaction has read, that is a new
  /// one, of the cheapest kind that serves the statement.
  private EngineTransaction chooseAttempt(Request request, PreparedStatement given) {
    current.discardIfUnused();
    CachedStatement cached = request.statement();
    if (request.kind() == Request.Kind.LAST
        && current.mayBeginQuery()
        && !temporary.hasOnCommitActions()
        && cached.isPureQuery()) {
      EngineTransaction query = current.beginQueryAllowingStale(request.context());
      // A view or a policy may have changed, and may now call a function.
      var _ = binding.bind(cached, query, request.context());
      if (!cached.isPureQuery()) {
        current.discard();
      }
    }
    current.beginStaleIfAllowed(request.context());
    // DDL validates its reads at any isolation level, and only a serializable transaction can
    // bulk-load rows.
    TransactionOptions options = current.options();
    return current.getOrBegin(
        options.isImplicit() && given.isDdl()
            ? options.withMode(options.mode().serializable())
            : options);
  }

  /// Gives a statement its snapshot and catalog.
  private void beginStatement(
      PreparedStatement given, EngineTransaction transaction, SessionContext context) {
    given.requireAllowedIn(transaction.statementStack());
    if (!given.isQuery() && !given.modifiesRows()) {
      var _ = openStatements.materializeAll();
      transaction.pendingInserts().flush();
    }
    if (!given.onlyReads()) {
      context.services().inputs().onWrite();
    }
    transaction.beginStatement();
  }

  /// Takes the exclusive metadata locks of DDL or of an escalated retry. Waiting for them may
  /// change the catalog.
  private void lockBeforeBinding(
      PreparedStatement given,
      EngineTransaction transaction,
      SessionContext context,
      boolean nested) {
    if (given.isDdl()) {
      ddl.lockObjectsUpFront(given.statement(), transaction, context);
    }
    if (given.bound() instanceof PreparedStatement.OfDdl(var change)) {
      services.reservations().returnUnused();
      ddl.lockTablesUpFront(change, transaction, context);
    } else if (!nested
        && current.options().retry()
        && current.mayBlockWriters()
        && !given.isTableless()) {
      current.contended().blockWritersIfDue(transaction, context);
    }
  }

  /// Starts a statement that is bound and holds its metadata locks, and returns its rows.
  private Rows open(
      Request request,
      PreparedStatement statement,
      EngineTransaction transaction,
      StatementOptions options) {
    SessionContext context = scope.withServices(request.context(), transaction);
    statement.requireParameters(request.parameters());
    boolean blind = blindWrites.admits(statement, options);
    countAccesses(request, statement);
    if (statement.writesSchedules()) {
      audit().onWriteOfSchedules();
    }
    if (audit().isRequested()) {
      boolean ofClient = request.kind() != Request.Kind.IN_ROUTINE && statement.isQueryOrDml();
      audit()
          .onAccesses(statement.catalog(), statement.accesses(), statement.returnsRows(), ofClient);
    }
    if (!statement.isTableless()) {
      transaction.markUsed();
    }
    services
        .sequenceState()
        .order()
        .startTimes()
        .onStatement(isBareQuery(request, options) ? storage.latestTimestamp() : 0);
    MemoryBudget budget = memory();
    SimpleExpression simple =
        request.kind() == Request.Kind.IN_ROUTINE ? request.statement().simpleExpression() : null;
    var execution = new StatementDispatcher.Execution(transaction, context, options, blind, simple);
    PreparedStatement all =
        request.executions() == 1
            ? statement
            : BatchedInserts.combined(statement, request.executions());
    transaction.setCursors(cursors);
    return openStatements.open(
        budget,
        !statement.isTableless(),
        UnchangedTables.ofWriter(statement, transaction),
        () -> dispatcher.run(execution, all, request.parameters(), budget, request.context()));
  }

  /// See {@link EngineTransaction#materializeCursors}. The running statement keeps its services.
  private boolean materializeCursors() {
    return !openStatements.isEmpty() && services.keepingAttachment(openStatements::materializeAll);
  }

  /// Returns whether a client's autocommit query only computes values, like `SELECT now()`.
  private boolean isBareQuery(Request request, StatementOptions options) {
    return request.kind() != Request.Kind.IN_ROUTINE
        && options.isImplicit()
        && !current.hasRead()
        && request.statement().latest().isTableless()
        && request.statement().hasNoEffects();
  }

  private static void countAccesses(Request request, PreparedStatement statement) {
    AuditAndQuotaHook hook = request.context().services().identity().auditHook();
    for (int i = 0; i < request.executions(); i++) {
      statement.uses().forEach(use -> hook.onAccess(use.privilege().name(), use.relation(), true));
    }
  }

  /// Returns the current transaction to a job that reads and writes rows without statements.
  ///
  /// @param lockingAs decides which rows the transaction locks
  public EngineTransaction transactionForJob(SessionContext sessionContext, Scope lockingAs) {
    return scope.call(() -> {
      EngineTransaction transaction = current.getOrBegin(current.options().withScope(lockingAs));
      transaction.markUsed();
      transaction.actAs(sessionContext);
      return transaction;
    });
  }

  @Override
  public RowSink insertInto(
      List<String> table, List<String> columns, SessionContext sessionContext) {
    return scope.call(() -> {
      EngineTransaction transaction = current.getOrBegin();
      transaction.markUsed();
      transaction.beginStatement();
      transaction.lockRowsEagerly();
      scope.restoreContext(sessionContext);
      transaction.actAs(sessionContext);
      while (transaction.view(sessionContext).find(table) instanceof TableDescriptor target
          && !transaction.dmlLocks().lockForWrite(target)) {
        // The catalog changed, so the name may now resolve to another table.
      }
      SessionContext context = scope.withServices(sessionContext, transaction);
      StatementFrame copy = new StatementFrame(sessionContext);
      transaction.statementStack().open(copy);
      RowSink sink =
          transaction
              .statementStack()
              .resume(copy, () -> TableSink.open(transaction, table, columns, context));
      return new ScopedSink(scope, transaction.statementStack(), copy, sink);
    });
  }

  @Override
  public void flushInserts() {
    scope.flushInserts();
  }

  @Override
  public MemoryBudget memory() {
    return services.memory();
  }

  @Override
  public SessionServices lastStatementServices() {
    return services;
  }

  @Override
  public void fenceCommits(LongSupplier notAfter) {
    current.fence(notAfter);
  }

  @Override
  public void dropTemporary() {
    if (!current.hasBegun()) {
      temporary.clear();
    } else if (current.attempt() != null || !temporary.isEmpty()) {
      scope.run(() -> {
        EngineTransaction transaction = current.getOrBegin();
        // The next statement would otherwise replace the attempt, and so undo this.
        transaction.markUsed();
        var _ = openStatements.materializeAll();
        TemporaryTables.dropAll(transaction);
      });
    }
  }

  @Override
  public SessionLimits limits() {
    return current.limits();
  }

  @Override
  public void cancel() {
    current.cancel();
  }

  @Override
  public void resume() {
    current.resume();
  }

  @Override
  public void close() {
    try {
      temporary.clear();
      control.end();
    } finally {
      services.notifications().close();
      services.locks().close();
    }
  }
}
