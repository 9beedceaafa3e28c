package io.halcyon.sql.engine.session;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.auth.privilege.KeyDescriber;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.AdvisoryLockListing;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.ColocationListing;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.SubscriptionReport;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.context.AdvisoryLock;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionServices.SequencePosition;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.context.TransactionId;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.engine.lock.AdvisoryLocks;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.schemachange.JobSession;
import io.halcyon.sql.engine.sequence.SequenceReservations;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session services that the engine provides to functions: sequences, advisory locks,
/// privileges. All other calls are delegated to the SQL session's services. Owned by the session's
/// thread.
public final class DistributedSessionServices extends CatalogServices
    implements JobListing, ColocationListing, SubscriptionReport.Listing, AdvisoryLockListing {
  private static final long PAUSE_MILLIS_MAX = 50;
  private static final String SESSION_LOCKS = "it has changed session-level advisory locks";

  private final Storage storage;
  private final TransactionFactory transactions;
  private final Sequences sequenceStore;
  private final StatisticsCache statistics;
  private final JobControl jobs;
  private final ProcessMemory memory;
  private final PhysicalClock clock;
  private final int database;
  private final SessionSequences sequences;
  private final BooleanSupplier cancelled;
  private final AdvisoryLocks locks;
  private final SessionNotifications notifications;
  private SessionServices sessionServices = SessionServices.NONE;
  private Supplier<@Nullable CatalogView> catalog = () -> null;
  private Runnable confirm = () -> {};
  private LongSupplier snapshot = SessionServices.NONE::snapshot;
  private final PrivilegeCheckerCache checkers = new PrivilegeCheckerCache();
  private @Nullable PrivilegeChecker privilegeChecker;
  // The transaction of the session's last statement; null for a job.
  private @Nullable EngineTransaction currentTransaction;
  private boolean readsPast;
  private long lockWaitMillisMax;
  private Runnable onSnapshot = () -> {};

  /// @param database the id of the session's database
  /// @param cancelled polled during waits
  public DistributedSessionServices(
      Storage storage,
      TransactionFactory transactions,
      Sequences sequenceStore,
      StatisticsCache statistics,
      JobControl jobs,
      ProcessMemory memory,
      PhysicalClock clock,
      SessionNotifications notifications,
      int database,
      BooleanSupplier cancelled) {
    this.storage = storage;
    this.transactions = transactions;
    this.sequenceStore = sequenceStore;
    this.statistics = statistics;
    this.jobs = jobs;
    this.memory = memory;
    this.clock = clock;
    this.notifications = notifications;
    this.database = database;
    this.cancelled = cancelled;
    this.sequences =
        new SessionSequences(
            sequenceStore,
            () -> "on".equals(sessionServices.setting("transaction_read_only")),
            this::requireNotCancelled);
    this.locks = new AdvisoryLocks(storage, database, clock);
  }

  @Override
  public SessionContext sealed(TableDescriptor table) {
    return SandboxedFunctionCalls.of(
        Objects.requireNonNull(lastCatalogView()).snapshot(), table, this::memory);
  }

  MemoryBudget memory() {
    return memory.statement(cancelled);
  }

  LockWaitTimeout timeout() {
    LockWaitTimeout own = LockWaitTimeout.of(sessionServices, clock, cancelled);
    long millis = own.lockTimeoutMillis();
    return lockWaitMillisMax == 0 || (millis != 0 && millis <= lockWaitMillisMax)
        ? own
        : new LockWaitTimeout(clock, cancelled, lockWaitMillisMax, sessionServices);
  }

  /// Caps `lock_timeout`; 0 lifts the cap.
  void limitLockWaits(long millis) {
    lockWaitMillisMax = millis;
  }

  AdvisoryLocks locks() {
    return locks;
  }

  SessionSequences sequences() {
    return sequences;
  }

  SequenceReservations reservations() {
    return sequences.reservations();
  }

  SessionNotifications notifications() {
    return notifications;
  }

  @Override
  public boolean lock(AdvisoryLock lock, boolean wait) {
    if (!lock.ofTransaction()) {
      inputs().preventReplay(SESSION_LOCKS);
    }
    reservations().returnUnused();
    long timeout = TimeUnit.MILLISECONDS.toNanos(timeout().lockTimeoutMillis());
    long begun = clock.monotonicNanos();
    return locks.lock(
        lock,
        this,
        () -> {
          requireNotCancelled();
          if (timeout > 0 && clock.monotonicNanos() - begun > timeout) {
            throw new SqlError(
                SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
          }
          return !wait;
        });
  }

  @Override
  public void sleep(double seconds) {
    // A replay need not wait again.
    var _ =
        inputs()
            .next(
                RecordedInputs.Source.SLEEP,
                () -> {
                  pause(seconds);
                  return 0;
                });
  }

  private void pause(double seconds) {
    long begun = clock.monotonicNanos();
    while (clock.monotonicNanos() - begun < seconds * 1e9) {
      requireNotCancelled();
      locks.pause(1 + (long) Math.min(PAUSE_MILLIS_MAX, seconds * 1_000));
    }
  }

  @Override
  public long nowMicros() {
    return inputs()
        .next(RecordedInputs.Source.CLOCK, () -> Calendar.ofUnixMillis(clock.wallMillis()));
  }

  @Override
  public long clockTimestamp() {
    sequences.order().beforeClockReading();
    return Calendar.ofUnixMillis(clock.wallMillis());
  }

  @Override
  public RecordedInputs inputs() {
    return sessionServices.inputs();
  }

  @Override
  public @Nullable TableStatistics statistics(long table) {
    return readsPast ? null : statistics.awaitOf(table);
  }

  @Override
  public @Nullable Long bytesOf(long relation, Measured what) {
    return new RelationSizes(storage, view().snapshot()).of(relation, what);
  }

  @Override
  public @Nullable Long databaseBytes(Object which) {
    CatalogSnapshot catalog = view().snapshot();
    Descriptor found =
        which instanceof Long oid
            ? catalog.find(oid.intValue())
            : catalog.requireDatabase(which.toString());
    PrivilegeChecker user = Objects.requireNonNull(privilegeChecker);
    boolean monitors = user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS);
    if (!(found instanceof DatabaseDescriptor)) {
      if (monitors) {
        return null;
      }
      throw new SqlError(
          SqlState.INVALID_CATALOG_NAME, "database with OID %s does not exist".formatted(which));
    }
    if (!monitors) {
      user.require(Privilege.CONNECT, found.id());
    }
    return new RelationSizes(storage, catalog.in(found.id())).ofAll();
  }

  @Override
  public void checkIndex(long oid) {
    requirePresent("to check an index");
    new IndexCheck(transactions, database, this, this::memory, this::requireNotCancelled)
        .run(oid, Objects.requireNonNull(privilegeChecker));
  }

  /// Past privileges must not grant access to data that exists only in its current state.
  private void requirePresent(String what) {
    if (readsPast) {
      throw SqlError.unsupported(what + " as of an earlier time");
    }
  }

  void requireNotCancelled() {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
  }

  @Override
  public Lsn emitMessage(boolean transactional, String prefix, Bytes content) {
    if (currentTransaction == null) {
      return super.emitMessage(transactional, prefix, content);
    }
    var messages = new LogicalMessages(currentTransaction, inputs());
    var message = new ChangeRecords.Message(transactional, prefix, content);
    return transactional ? messages.emitInTransaction(message) : messages.emitNow(message);
  }

  @Override
  public void notifyChannel(String channel, String payload) {
    notifications.addNotification(processId(), channel, payload);
  }

  @Override
  public List<AdvisoryLockStore.Granted> advisoryLocks(
      Predicate<AdvisoryLockStore.Granted> wanted) {
    return storage.readSnapshot(snapshot -> AdvisoryLockStore.granted(snapshot, wanted));
  }

  @Override
  public List<SubscriptionReport> subscriptions() {
    return SubscriptionReport.all(storage, view().snapshot(), superuser() && !readsPast);
  }

  @Override
  public void resetSubscriptionStatistics(@Nullable Long oid) {
    requirePresent("pg_stat_reset_subscription_stats");
    SubscriptionStore.resetErrorCounts(storage, view().snapshot(), oid, nowMicros());
  }

  @Override
  public List<JobReport> jobs(String user) {
    requirePresent("access to jobs");
    return jobs.reports(Objects.requireNonNull(privilegeChecker), user);
  }

  @Override
  public List<Integer> colocationShards() {
    return storage.placement().colocationShards();
  }

  /// It needs no privilege, so a transaction that reads the past may ask too.
  @Override
  public Lsn currentLsn() {
    return sessionServices.currentLsn();
  }

  @Override
  public Sessions sessions() {
    requirePresent("access to sessions");
    return sessionServices.sessions();
  }

  @Override
  public void notice(SqlError notice) {
    sessionServices.notice(notice);
  }

  @Override
  public void info(String message) {
    sessionServices.info(message);
  }

  @Override
  public void requireClusterVersion(int version) {
    if (storage.clusterVersion() < version) {
      throw CatalogVersionGate.versionTooLow();
    }
  }

  @Override
  public @Nullable Long transactionId(boolean always) {
    TransactionId id = sessionServices.transactionIdHolder();
    if (!always && !id.isAssigned() && !hasWritten()) {
      return null;
    }
    requireClusterVersion(CatalogVersionGate.LOGICAL_REPLICATION);
    return sequences.transactionId(id, Calendar.ofUnixMillis(clock.wallMillis()));
  }

  private boolean hasWritten() {
    EngineTransaction transaction = currentTransaction;
    return transaction != null
        && (transaction.storage().writeCount() > 0
            || transaction.edit().hasChanges()
            || !transaction.tableModifier().modifiedTables().isEmpty());
  }

  @Override
  public void requireSignal(int processId, String owner, SessionContext session) {
    new SessionPrivileges(view().snapshot(), session).requireSignal(processId, owner);
    inputs().preventReplay("it has signalled a session");
  }

  @Override
  public List<Integer> blockers(int processId) {
    return sessionServices.blockers(processId);
  }

  @Override
  public ClusterLocks clusterLocks() {
    requirePresent("access to sessions");
    return sessionServices.clusterLocks();
  }

  @Override
  public List<String> listeningChannels() {
    return notifications.channels();
  }

  @Override
  public double notificationQueueUsage() {
    return notifications.usage();
  }

  @Override
  public boolean unlock(AdvisoryLock lock) {
    inputs().preventReplay(SESSION_LOCKS);
    return locks.unlock(lock);
  }

  @Override
  public void unlockAll() {
    inputs().preventReplay(SESSION_LOCKS);
    locks.unlockAll();
  }

  /// Attaches these services to a statement, and returns its context with them.
  ///
  /// @param snapshotCallback runs when the statement comes to depend on its snapshot
  SessionContext attachTo(
      SessionContext session, EngineTransaction transaction, Runnable snapshotCallback) {
    if (session.services() == this) {
      return session;
    }
    currentTransaction = transaction;
    readsPast = transaction.mode().readAt() != null;
    onSnapshot = snapshotCallback;
    transaction.actAs(session);
    attach(
        session.services(),
        () -> transaction.view(session),
        checkers.in(transaction.snapshot(), session),
        transaction.catalogCheck()::verifyIfUnconfirmed,
        () -> {
          snapshotCallback.run();
          return transaction.readTimestamp();
        });
    return session.with(this);
  }

  /// Attaches these services to a job, which has no session of its own.
  ///
  /// @param jobCatalog supplies the catalog in which names are resolved
  public JobSession attachToJob(SessionContext submitter, Supplier<CatalogSnapshot> jobCatalog) {
    attach(
        submitter.services(),
        () -> new CatalogView(jobCatalog.get(), submitter.searchPath(), SystemTables.byName()),
        PrivilegeChecker.of(jobCatalog.get(), submitter),
        () -> {},
        SessionServices.NONE::snapshot);
    return new JobSession(submitter.with(this), locks::close);
  }

  /// Returns whether a context is that of the statement last passed to {@link #attachTo}.
  boolean isAttachedTo(SessionContext session) {
    return session.services().equals(sessionServices) || session.services() == this;
  }

  @Override
  public @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    EngineTransaction transaction = currentTransaction;
    if (transaction == null) {
      return super.call(function, types, arguments, triggerContext);
    }
    Routine routine = transaction.snapshot().routines().of(function).taking(types);
    if (triggerContext == null) {
      Objects.requireNonNull(privilegeChecker).require(Privilege.EXECUTE, function);
    }
    // The function's statements must not restart the transaction.
    onSnapshot.run();
    return transaction
        .statementStack()
        .<@Nullable Object>call(
            routine,
            frame -> {
              Supplier<@Nullable Object> body =
                  () -> frame.callContext().services().run(routine, arguments, triggerContext);
              boolean readOnly = transaction.tables().readsFreely();
              try {
                Object result =
                    routine.reach() == Reach.WRITES
                        ? transaction
                            .tableModifier()
                            .<@Nullable Object>runNested(
                                table ->
                                    frame
                                        .halloweenProtection()
                                        .beforeWrite(
                                            table,
                                            work -> runInStatement(frame, transaction, work)),
                                body)
                        : body.get();
                transaction.catalogCheck().verifyIfUnconfirmed();
                return result;
              } finally {
                transaction.tables().setReadOnly(readOnly);
                var _ = attachTo(frame.callContext(), transaction, onSnapshot);
              }
            });
  }

  @Override
  public <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work) {
    EngineTransaction transaction = Objects.requireNonNull(currentTransaction);
    StatementStack.StatementFrame frame = transaction.statementStack().innermost();
    try {
      return sessionServices.runAs(
          role,
          context,
          other ->
              frame.withCallContext(
                  other, () -> work.apply(attachTo(other, transaction, onSnapshot))));
    } finally {
      var _ = attachTo(frame.callContext(), transaction, onSnapshot);
    }
  }

  /// Runs a statement's work with its own privileges while a function that it called is running.
  private void runInStatement(
      StatementStack.StatementFrame statement, EngineTransaction transaction, Runnable work) {
    SessionContext inner = transaction.statementStack().innermost().callContext();
    try {
      var _ = attachTo(statement.context(), transaction, onSnapshot);
      transaction.statementStack().resume(statement, work);
    } finally {
      var _ = attachTo(inner, transaction, onSnapshot);
    }
  }

  @Override
  public int triggerDepth() {
    return currentTransaction == null ? 0 : currentTransaction.statementStack().triggerDepth();
  }

  /// Attaches these services to a statement that is about to be bound or run.
  ///
  /// @param names supplies the catalog, including the statement's changes so far
  /// @param privileges the privileges of the session's user
  /// @param confirmation verifies that the catalog is current
  /// @param timestamp see {@link #snapshot}
  private void attach(
      SessionServices session,
      Supplier<@Nullable CatalogView> names,
      PrivilegeChecker privileges,
      Runnable confirmation,
      LongSupplier timestamp) {
    snapshot = timestamp;
    sessionServices = session;
    privilegeChecker = privileges;
    catalog = names;
    confirm = confirmation;
  }

  /// Drops the reference to an ended transaction and its writes, because the session may be idle
  /// for days. The catalog is retained to resolve names in rows that are yet to be sent.
  void onTransactionEnd() {
    if (currentTransaction != null) {
      CatalogView names = catalog.get();
      currentTransaction = null;
      catalog = () -> names;
      confirm = () -> {};
      snapshot = SessionServices.NONE::snapshot;
    }
  }

  /// Describes a stored key for an error message. Inside a `SECURITY DEFINER` function it shows no
  /// values, because the error reaches the function's callers.
  @Nullable String describeKey(byte[] key) {
    CatalogView view = catalog.get();
    SecurityContext securityContext = securityContext();
    if (view == null || privilegeChecker == null || securityContext == null) {
      return null;
    }
    KeyDescriber keys =
        securityContext.reason() == SecurityContext.Reason.DEFINER
            ? KeyDescriber.withoutValues(view.snapshot())
            : KeyDescriber.of(view.snapshot(), privilegeChecker);
    return keys.describe(key);
  }

  /// Returns an error without its detail if that may quote rows which the user may not read.
  SqlError redact(SqlError error) {
    CatalogView view = catalog.get();
    return view != null
            && privilegeChecker != null
            && ErrorRedaction.mayRevealHiddenRow(error, view, privilegeChecker)
        ? error.withDetail(null)
        : error;
  }

  @Override
  public @Nullable CatalogView lastCatalogView() {
    return catalog.get();
  }

  @Override
  CatalogView view() {
    CatalogView current = catalog.get();
    if (current == null) {
      throw new IllegalStateException("no statement is under way");
    }
    confirm.run();
    return current;
  }

  /// Waits for DDL on a sequence, and returns a catalog with its current definition.
  private CatalogSnapshot lockSequence(long oid) {
    CatalogSnapshot seen = view().snapshot();
    return currentTransaction == null ? seen : currentTransaction.lockSequenceShared((int) oid);
  }

  @Override
  public long[] nextValues(long oid, int count) {
    CatalogSnapshot current = lockSequence(oid);
    return sequences.next(
        current,
        oid,
        count,
        privilegeChecker,
        table -> currentTransaction != null && currentTransaction.statementStack().modifies(table),
        currentTransaction == null ? null : currentTransaction.observedState(),
        inputs());
  }

  @Override
  public long currentValue(long oid) {
    return sequences.current(view().snapshot(), oid, privilegeChecker);
  }

  @Override
  public SequencePosition sequencePosition(long oid) {
    return sequences.position(view().snapshot(), oid);
  }

  @Override
  public void placeSequence(SequenceDescriptor sequence, SequencePosition position) {
    sequenceStore.set(sequence, position.last(), position.called());
  }

  @Override
  public void forgetSequenceValues() {
    sequences.forget();
  }

  @Override
  public long rowVersion(long table, Bytes stored, boolean xmax) {
    if (!xmax && storage.clusterVersion() < CatalogVersionGate.ROW_VERSIONS) {
      throw CatalogVersionGate.versionTooLow();
    }
    return xmax
        ? RowVersions.xmax(stored)
        : RowVersions.xmin(
            stored, Objects.requireNonNull(currentTransaction).snapshot().table((int) table));
  }

  @Override
  public long rowDigest(long table, Bytes stored) {
    requireClusterVersion(CatalogVersionGate.ROW_VERSIONS);
    return RowVersions.digest(
        stored, Objects.requireNonNull(lastCatalogView()).snapshot().table((int) table));
  }

  @Override
  public long lastValue() {
    return sequences.last(view().snapshot(), privilegeChecker);
  }

  @Override
  public void setValue(long oid, long value, boolean called) {
    inputs().preventReplay("it has called setval");
    sequences.set(lockSequence(oid), oid, new SequencePosition(value, called), privilegeChecker);
  }

  @Override
  public long snapshot() {
    return snapshot.getAsLong();
  }

  @Override
  public String set(String name, @Nullable String value, boolean local) {
    PlpgsqlSettings.requirePrivilege(name, value, this::superuser);
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(superuser());
    }
    if (value != null && SetRole.namesRole(name, value)) {
      SetRole.requireSetting(view().snapshot(), SessionContext.FOR_TEXTS.with(this), name, value);
    }
    if (value != null && SettingValues.namesUserConfiguration(name, value)) {
      return sessionServices.set(name, SearchObjects.of(view()).settingValue(value), local);
    }
    return sessionServices.set(name, value, local);
  }

  @Override
  public boolean superuser() {
    return Objects.requireNonNull(privilegeChecker).isSuperuser();
  }

  @Override
  public boolean mayExecute(String builtIn) {
    return Objects.requireNonNull(privilegeChecker)
        .hasPrivilege(BuiltInObject.of(Functions.named(builtIn).getFirst()));
  }

  @Override
  public BoundQuery.@Nullable TransitionTable transitionTable(String name) {
    return sessionServices.transitionTable(name);
  }

  @Override
  public @Nullable FunctionDescriptor runningFunction() {
    return sessionServices.runningFunction();
  }

  @Override
  public @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return sessionServices.variable(name, required, at);
  }

  @Override
  public boolean variablesHideColumns() {
    return sessionServices.variablesHideColumns();
  }

  @Override
  public List<NamedCursor> cursors() {
    return sessionServices.cursors();
  }

  @Override
  public List<NamedStatement> preparedStatements() {
    return sessionServices.preparedStatements();
  }

  @Override
  public boolean reloadSettings() {
    requirePresent("pg_reload_conf");
    if (!mayExecute("pg_reload_conf")) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for function pg_reload_conf");
    }
    return sessionServices.reloadSettings();
  }

  @Override
  public List<Setting> settings() {
    return sessionServices.settings();
  }

  @Override
  public @Nullable String setting(String name) {
    return sessionServices.setting(name);
  }

  @Override
  public @Nullable SecurityContext securityContext() {
    return sessionServices.securityContext();
  }

  @Override
  public boolean authenticated() {
    return sessionServices.authenticated();
  }

  @Override
  public AuditAndQuotaHook auditHook() {
    return sessionServices.auditHook();
  }

  @Override
  public int processId() {
    return sessionServices.processId();
  }
}
