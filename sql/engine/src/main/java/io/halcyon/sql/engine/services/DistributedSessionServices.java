package io.halcyon.sql.engine.services;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.audit.SessionAudit;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ScheduleReport;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.context.AdvisoryLocking;
import io.halcyon.sql.context.ClusterActivity;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.FunctionCalls;
import io.halcyon.sql.context.NameLookup;
import io.halcyon.sql.context.NoticeSink;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.ObjectDefinitions;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.context.SequenceAccess;
import io.halcyon.sql.context.SessionClock;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionResources;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.StorageInspection;
import io.halcyon.sql.context.TransactionAccess;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.engine.lock.AdvisoryLocks;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.schemachange.JobSession;
import io.halcyon.sql.engine.schemachange.WaitingSession;
import io.halcyon.sql.engine.sequence.SequenceReservations;
import io.halcyon.sql.engine.sequence.Sequences;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.pgcatalog.deparse.DeparsedNames;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.storage.Storage;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Assembles the services that the engine provides to the statements of one session, and attaches
/// them to each statement. Those that need no engine are the SQL session's. Owned by the session's
/// thread.
public final class DistributedSessionServices implements SessionServices, WaitingSession {
  private final AttachedStatement statement;
  private final SessionAudit audit = new SessionAudit();
  private final PhysicalClock physicalClock;
  private final BooleanSupplier cancelled;
  private final Supplier<MemoryBudget> budgets;
  private final SandboxFactory sandboxes;
  private final SessionSequences sequenceState;
  private final AdvisoryLocks locks;
  private final SessionNotifications notifications;
  private long lockWaitMillisMax;

  private final UserPrivileges privileges;
  private final ObjectAccess objectAccess;
  private final RoleSwitch roleSwitch;
  private final SessionSettings settings;
  private final SessionClock clock;
  private final TransactionAccess transaction;
  private final SequenceAccess sequences;
  private final AdvisoryLocking advisoryLocks;
  private final NameLookup nameLookup;
  private final DisplayNames displayNames;
  private final ObjectDefinitions definitions;
  private final StorageInspection inspection;
  private final ClusterActivity activity;
  private final FunctionCalls functions;

  /// @param database the id of the session's database
  /// @param cancelled polled during waits
  public DistributedSessionServices(
      Storage storage,
      TransactionFactory transactions,
      Sequences sequenceStore,
      StatisticsCache statistics,
      JobControl jobs,
      Supplier<List<ScheduleReport>> schedules,
      ProcessMemory memory,
      PhysicalClock physicalClock,
      SessionNotifications notifications,
      SandboxFactory sandboxes,
      int database,
      BooleanSupplier cancelled) {
    this.statement = new AttachedStatement(cancelled);
    this.physicalClock = physicalClock;
    this.cancelled = cancelled;
    this.budgets =
        memory.session(
            CpuYield.yielding(cancelled),
            () ->
                Limit.TEMPORARY_BYTES.parse(
                    Objects.requireNonNullElse(
                        statement.session().settings().find("temp_file_limit"), "-1")));
    this.sandboxes = sandboxes;
    this.sequenceState =
        new SessionSequences(
            sequenceStore,
            () -> "on".equals(statement.session().settings().find("transaction_read_only")),
            statement::requireNotCancelled,
            physicalClock);
    this.locks = new AdvisoryLocks(storage, database, physicalClock);
    this.notifications = notifications;

    this.privileges = new DistributedPrivileges(statement);
    this.objectAccess = new CatalogObjectAccess(statement::view);
    this.roleSwitch = new DistributedRoleSwitch(statement, this);
    this.settings = new DistributedSettings(statement, this);
    this.clock = new DistributedClock(statement, physicalClock, sequenceState, locks);
    this.transaction = new DistributedTransactionAccess(statement, sequenceState, physicalClock);
    this.sequences = new DistributedSequences(statement, sequenceState, sequenceStore);
    this.advisoryLocks = new DistributedAdvisoryLocking(statement, this, locks, physicalClock);
    this.nameLookup = new CatalogNameLookup(statement::view);
    this.displayNames = new DeparsedNames(statement::lastView);
    this.definitions = new CatalogDefinitions(statement::view);
    this.inspection =
        new DistributedInspection(
            statement,
            storage,
            statistics,
            jobs,
            schedules,
            new IndexCheck(
                transactions,
                database,
                displayNames,
                (catalog, table) -> openSandbox(catalog, table, FixedSettings.DEFAULTS),
                statement::requireNotCancelled),
            clock);
    this.activity = new DistributedActivity(statement);
    this.functions = new DistributedFunctionCalls(statement, this);
  }

  /// Attaches these services to a statement, and returns its context with them.
  ///
  /// @param onSnapshot runs when the statement comes to depend on its snapshot
  public SessionContext attachTo(
      SessionContext session, EngineTransaction transaction, Runnable onSnapshot) {
    if (session.services() == this) {
      return session;
    }
    statement.attach(session, transaction, onSnapshot);
    return session.with(this);
  }

  /// Like {@link #attachTo}, for another context within the running statement.
  SessionContext reattachTo(SessionContext session, EngineTransaction transaction) {
    return attachTo(session, transaction, statement.onSnapshot());
  }

  /// Runs other statements in the middle of the attached one.
  public boolean keepingAttachment(BooleanSupplier others) {
    Runnable reattach = statement.saved();
    try {
      return others.getAsBoolean();
    } finally {
      reattach.run();
    }
  }

  /// Attaches these services to a job, which has no session of its own.
  ///
  /// @param jobCatalog supplies the catalog in which names are resolved
  public JobSession attachToJob(SessionContext submitter, Supplier<CatalogSnapshot> jobCatalog) {
    statement.attachJob(submitter, jobCatalog);
    return new JobSession(
        submitter.with(this), () -> sequenceState.drawn(jobCatalog.get()), locks::close);
  }

  @Override
  public boolean holdsAdvisoryLocks() {
    return locks.holdsAny();
  }

  @Override
  public void onDrawn(int sequence, long value) {
    sequenceState.onDrawn(sequence, value);
  }

  /// Returns whether a context is that of the statement last passed to {@link #attachTo}.
  public boolean isAttachedTo(SessionContext session) {
    return session.services().equals(statement.session()) || session.services() == this;
  }

  /// Releases the ended transaction, but keeps its catalog for the rows that are yet to be sent.
  public void onTransactionEnd() {
    statement.onTransactionEnd();
  }

  @Override
  public SessionAudit audit() {
    return audit;
  }

  public void requireNotCancelled() {
    statement.requireNotCancelled();
  }

  public MemoryBudget memory() {
    return budgets.get();
  }

  SessionContext openSandbox(CatalogSnapshot catalog, TableDescriptor table, FixedSettings fixed) {
    return sandboxes.open(catalog, table, fixed, budgets);
  }

  public LockWaitTimeout timeout() {
    LockWaitTimeout own = LockWaitTimeout.of(statement.session(), physicalClock, cancelled);
    long millis = own.lockTimeoutMillis();
    return lockWaitMillisMax == 0 || (millis != 0 && millis <= lockWaitMillisMax)
        ? own
        : new LockWaitTimeout(physicalClock, cancelled, lockWaitMillisMax, statement.session());
  }

  /// Caps `lock_timeout`; 0 lifts the cap.
  public void limitLockWaits(long millis) {
    lockWaitMillisMax = millis;
  }

  public AdvisoryLocks locks() {
    return locks;
  }

  public SessionSequences sequenceState() {
    return sequenceState;
  }

  public SequenceReservations reservations() {
    return sequenceState.reservations();
  }

  /// Describes a stored key for an error message, as far as the user may see it.
  public @Nullable String describeKey(byte[] key) {
    return ErrorRedaction.describeKey(key, statement);
  }

  /// Returns an error without its detail if that may quote rows which the user may not read.
  public SqlError redact(SqlError error) {
    return statement.lastView() == null ? error : redact(error, statement.privileges());
  }

  private SqlError redact(SqlError error, PrivilegeChecker user) {
    CatalogView view = Objects.requireNonNull(statement.lastView());
    return ErrorRedaction.mayRevealHiddenRow(error, view, user) ? error.withDetail(null) : error;
  }

  /// Returns what gives a later error the context and the redaction of the attached statement; null
  /// if a handler or a timeout could tell that the error is late.
  public @Nullable UnaryOperator<SqlError> attribution() {
    String context = routineScope().unhandledErrorContext();
    if (context == null || timeout().lockTimeoutMillis() != 0) {
      return null;
    }
    PrivilegeChecker user = statement.privileges();
    return error -> redact(error, user).withContext(context);
  }

  @Override
  public SessionIdentity identity() {
    return statement.session().identity();
  }

  @Override
  public UserPrivileges privileges() {
    return privileges;
  }

  @Override
  public ObjectAccess objectAccess() {
    return objectAccess;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return roleSwitch;
  }

  @Override
  public SessionSettings settings() {
    return settings;
  }

  @Override
  public NoticeSink notices() {
    statement.flushInserts();
    return statement.session().notices();
  }

  @Override
  public SessionClock clock() {
    return clock;
  }

  @Override
  public TransactionAccess transaction() {
    return transaction;
  }

  @Override
  public SequenceAccess sequences() {
    return sequences;
  }

  @Override
  public AdvisoryLocking advisoryLocks() {
    statement.flushInserts();
    return advisoryLocks;
  }

  @Override
  public SessionNotifications notifications() {
    return notifications;
  }

  @Override
  public NameLookup nameLookup() {
    return nameLookup;
  }

  @Override
  public DisplayNames displayNames() {
    return displayNames;
  }

  @Override
  public ObjectDefinitions definitions() {
    return definitions;
  }

  @Override
  public StorageInspection inspection() {
    return inspection;
  }

  @Override
  public ClusterActivity activity() {
    statement.flushInserts();
    return activity;
  }

  @Override
  public SessionResources resources() {
    return statement.session().resources();
  }

  @Override
  public RoutineScope routineScope() {
    return statement.session().routineScope();
  }

  @Override
  public FunctionCalls functions() {
    return functions;
  }

  @Override
  public RecordedInputs inputs() {
    return statement.inputs();
  }

  @Override
  public @Nullable CatalogView lastCatalogView() {
    return statement.lastView();
  }
}
