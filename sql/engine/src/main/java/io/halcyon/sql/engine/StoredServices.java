package io.halcyon.sql.engine;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.AdvisoryLockListing;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.context.Acting;
import io.halcyon.sql.context.AdvisoryLock;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.Firing;
import io.halcyon.sql.context.Oversight;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionServices.SequencePosition;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.privilege.KeyDescriber;
import io.halcyon.sql.privilege.ReplicationRole;
import io.halcyon.sql.privilege.SessionRights;
import io.halcyon.sql.privilege.SetRole;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Bytes;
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
final class StoredServices extends CatalogServices implements JobListing, AdvisoryLockListing {
  private static final long PAUSE_MILLIS_MAX = 50;

  private final StoredEngine engine;
  private final int database;
  private final SessionSequences sequences;
  private final BooleanSupplier cancelled;
  private final AdvisoryLocks locks;
  private final SessionNotifications notifications;
  private SessionServices above = SessionServices.NONE;
  private Supplier<@Nullable CatalogView> catalog = () -> null;
  private Runnable confirm = () -> {};
  private LongSupplier snapshot = SessionServices.NONE::snapshot;
  private @Nullable Authority authority;
  // The transaction of the session's last statement; null for a job.
  private @Nullable EngineTransaction transaction;
  private boolean readsPast;
  private Runnable onSnapshot = () -> {};

  /// @param database the id of the session's database
  /// @param cancelled polled during waits
  StoredServices(StoredEngine engine, int database, BooleanSupplier cancelled) {
    this.engine = engine;
    this.database = database;
    this.cancelled = cancelled;
    this.sequences =
        new SessionSequences(
            engine,
            () -> "on".equals(above.setting("transaction_read_only")),
            this::requireNotCancelled);
    this.locks = new AdvisoryLocks(engine.storage(), database, engine.clock());
    this.notifications =
        new SessionNotifications(
            engine.storage(),
            engine.notifications(),
            database,
            engine.config().statementBytesMax());
  }

  @Override
  public SessionContext sealed(TableDescriptor table) {
    return SealedCalls.of(Objects.requireNonNull(seen()).snapshot(), table, this::memory);
  }

  MemoryBudget memory() {
    return engine.memory().statement(cancelled);
  }

  Patience patience() {
    return Patience.of(above, engine.clock(), cancelled);
  }

  AdvisoryLocks locks() {
    return locks;
  }

  SequenceReserves reserves() {
    return sequences.reserves();
  }

  SessionNotifications notifications() {
    return notifications;
  }

  @Override
  public boolean lock(AdvisoryLock lock, boolean wait) {
    reserves().giveBack();
    long timeout = TimeUnit.MILLISECONDS.toNanos(patience().lockTimeoutMillis());
    long begun = engine.clock().monotonicNanos();
    return locks.lock(
        lock,
        this,
        () -> {
          requireNotCancelled();
          if (timeout > 0 && engine.clock().monotonicNanos() - begun > timeout) {
            throw new SqlError(
                SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
          }
          return !wait;
        });
  }

  @Override
  public void sleep(double seconds) {
    long begun = engine.clock().monotonicNanos();
    while (engine.clock().monotonicNanos() - begun < seconds * 1e9) {
      requireNotCancelled();
      locks.pause(1 + (long) Math.min(PAUSE_MILLIS_MAX, seconds * 1_000));
    }
  }

  @Override
  public long nowMicros() {
    return Calendar.ofUnixMillis(engine.clock().wallMillis());
  }

  @Override
  public @Nullable TableStatistics statistics(long table) {
    return readsPast ? null : engine.statistics().of(table);
  }

  @Override
  public @Nullable Long bytesOf(long relation, Measured what) {
    return new RelationSizes(engine.storage(), view().snapshot()).of(relation, what);
  }

  @Override
  public @Nullable Long databaseBytes(Object which) {
    CatalogSnapshot catalog = view().snapshot();
    Descriptor found =
        which instanceof Long oid
            ? catalog.find(oid.intValue())
            : catalog.requireDatabase(which.toString());
    if (!(found instanceof DatabaseDescriptor)) {
      if (superuser()) {
        return null;
      }
      throw new SqlError(
          SqlState.INVALID_CATALOG_NAME, "database with OID %s does not exist".formatted(which));
    }
    Objects.requireNonNull(authority).require(Privilege.CONNECT, found.id());
    return new RelationSizes(engine.storage(), catalog.in(found.id())).ofAll();
  }

  @Override
  public void checkIndex(long oid) {
    requirePresent("to check an index");
    new IndexCheck(engine, database, this).run(oid, Objects.requireNonNull(authority));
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
  public void notifyChannel(String channel, String payload) {
    notifications.tell(processId(), channel, payload);
  }

  @Override
  public List<AdvisoryLockStore.Granted> advisoryLocks(
      Predicate<AdvisoryLockStore.Granted> wanted) {
    return engine.storage().look(snapshot -> AdvisoryLockStore.granted(snapshot, wanted));
  }

  @Override
  public List<JobReport> jobs(String user) {
    requirePresent("access to jobs");
    return engine.jobs().reports(Objects.requireNonNull(authority), user);
  }

  @Override
  public Sessions sessions() {
    requirePresent("access to sessions");
    return above.sessions();
  }

  @Override
  public void notice(SqlError notice) {
    above.notice(notice);
  }

  @Override
  public void requireSignal(int processId, String owner, SessionContext session) {
    new SessionRights(view().snapshot(), session).requireSignal(processId, owner);
  }

  @Override
  public List<Integer> blockers(int processId) {
    return above.blockers(processId);
  }

  @Override
  public ClusterLocks clusterLocks() {
    requirePresent("access to sessions");
    return above.clusterLocks();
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
    return locks.unlock(lock);
  }

  @Override
  public void unlockAll() {
    locks.unlockAll();
  }

  /// Attaches these services to a statement, and returns its context with them.
  ///
  /// @param looked runs when the statement comes to depend on its snapshot
  SessionContext serve(SessionContext session, EngineTransaction within, Runnable looked) {
    if (session.services() == this) {
      return session;
    }
    transaction = within;
    readsPast = within.mode().readAt() != null;
    onSnapshot = looked;
    within(
        session.services(),
        () -> within.view(session),
        Authority.of(within.snapshot(), session),
        within.confirmation()::unlessRead,
        () -> {
          looked.run();
          return within.readTimestamp();
        });
    return session.with(this);
  }

  /// Returns whether a context is that of the statement last passed to {@link #serve}.
  boolean serves(SessionContext session) {
    return session.services().equals(above) || session.services() == this;
  }

  @Override
  public @Nullable Object call(
      int function, List<SqlType> types, @Nullable Object[] arguments, @Nullable Firing firing) {
    EngineTransaction now = transaction;
    if (now == null) {
      return super.call(function, types, arguments, firing);
    }
    Routine routine = now.snapshot().routines().of(function).taking(types);
    if (firing == null) {
      Objects.requireNonNull(authority).require(Privilege.EXECUTE, function);
    }
    // The function's statements must not restart the transaction.
    onSnapshot.run();
    return now.callers()
        .<@Nullable Object>call(
            routine,
            caller -> {
              Supplier<@Nullable Object> body =
                  () -> caller.calling().services().run(routine, arguments, firing);
              boolean freely = now.tables().readsFreely();
              try {
                Object result =
                    routine.reach() == Reach.WRITES
                        ? now.changes()
                            .<@Nullable Object>interrupt(
                                table ->
                                    caller
                                        .scans()
                                        .beforeWrite(table, work -> asItself(caller, now, work)),
                                body)
                        : body.get();
                now.confirmation().unlessRead();
                return result;
              } finally {
                now.tables().onlyReads(freely);
                var _ = serve(caller.calling(), now, onSnapshot);
              }
            });
  }

  @Override
  public <R> R runAs(String role, SessionContext own, Function<SessionContext, R> work) {
    EngineTransaction now = Objects.requireNonNull(transaction);
    Callers.Caller caller = now.callers().innermost();
    try {
      return above.runAs(
          role,
          own,
          other -> caller.callingIn(other, () -> work.apply(serve(other, now, onSnapshot))));
    } finally {
      var _ = serve(caller.calling(), now, onSnapshot);
    }
  }

  /// Runs a statement's work with its own privileges while a function that it called is running.
  private void asItself(Callers.Caller statement, EngineTransaction now, Runnable work) {
    SessionContext inner = now.callers().innermost().calling();
    try {
      var _ = serve(statement.context(), now, onSnapshot);
      now.callers().resume(statement, work);
    } finally {
      var _ = serve(inner, now, onSnapshot);
    }
  }

  @Override
  public int triggerDepth() {
    return transaction == null ? 0 : transaction.callers().triggerDepth();
  }

  /// Attaches these services to a statement that is about to be bound or run.
  ///
  /// @param names supplies the catalog, including the statement's changes so far
  /// @param rights the privileges of the session's user
  /// @param confirmation verifies that the catalog is current
  /// @param timestamp see {@link #snapshot}
  void within(
      SessionServices session,
      Supplier<@Nullable CatalogView> names,
      Authority rights,
      Runnable confirmation,
      LongSupplier timestamp) {
    snapshot = timestamp;
    above = session;
    authority = rights;
    catalog = names;
    confirm = confirmation;
  }

  /// Drops the reference to an ended transaction and its writes, because the session may be idle
  /// for days. The catalog is retained to resolve names in rows that are yet to be sent.
  void ended() {
    if (transaction != null) {
      CatalogView names = catalog.get();
      transaction = null;
      catalog = () -> names;
      confirm = () -> {};
      snapshot = SessionServices.NONE::snapshot;
    }
  }

  /// Describes a stored key for an error message. Inside a `SECURITY DEFINER` function it shows no
  /// values, because the error reaches the function's callers.
  @Nullable String describeKey(byte[] key) {
    CatalogView view = catalog.get();
    Acting acting = acting();
    if (view == null || authority == null || acting == null) {
      return null;
    }
    KeyDescriber keys =
        acting.reason() == Acting.Reason.DEFINER
            ? KeyDescriber.withoutValues(view.snapshot())
            : KeyDescriber.of(view.snapshot(), authority);
    return keys.describe(key);
  }

  /// Returns an error without its detail if that may quote rows which the user may not read.
  SqlError discreet(SqlError error) {
    CatalogView view = catalog.get();
    return view != null && authority != null && HiddenRows.mayBeIn(error, view, authority)
        ? error.withDetail(null)
        : error;
  }

  @Override
  public @Nullable CatalogView seen() {
    return catalog.get();
  }

  @Override
  CatalogView view() {
    CatalogView now = catalog.get();
    if (now == null) {
      throw new IllegalStateException("no statement is under way");
    }
    confirm.run();
    return now;
  }

  @Override
  public long[] nextValues(long oid, int count) {
    CatalogSnapshot now = view().snapshot();
    return sequences.next(
        now,
        oid,
        count,
        authority,
        table -> transaction != null && transaction.callers().changes(table),
        transaction == null ? null : transaction.knowledge());
  }

  @Override
  public long currentValue(long oid) {
    return sequences.current(view().snapshot(), oid, authority);
  }

  @Override
  public SequencePosition sequencePosition(long oid) {
    return sequences.position(view().snapshot(), oid);
  }

  @Override
  public void placeSequence(SequenceDescriptor sequence, SequencePosition position) {
    engine.sequences().set(sequence, position.last(), position.called());
  }

  @Override
  public void forgetSequenceValues() {
    sequences.forget();
  }

  @Override
  public long rowVersion(long table, Bytes stored, boolean xmax) {
    if (!xmax && engine.storage().level() < CatalogLevel.ROW_VERSIONS) {
      throw CatalogLevel.tooLow();
    }
    return xmax
        ? RowVersions.xmax(stored)
        : RowVersions.xmin(
            stored, Objects.requireNonNull(transaction).snapshot().table((int) table));
  }

  @Override
  public long lastValue() {
    return sequences.last(view().snapshot(), authority);
  }

  @Override
  public void setValue(long oid, long value, boolean called) {
    sequences.set(view().snapshot(), oid, new SequencePosition(value, called), authority);
  }

  @Override
  public long snapshot() {
    return snapshot.getAsLong();
  }

  @Override
  public String set(String name, @Nullable String value, boolean local) {
    PlpgsqlSettings.requireRight(name, value, this::superuser);
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(superuser());
    }
    if (value != null && SetRole.names(name, value)) {
      SetRole.requireSetting(view().snapshot(), SessionContext.FOR_TEXTS.with(this), name, value);
    }
    return above.set(name, value, local);
  }

  @Override
  public boolean superuser() {
    return Objects.requireNonNull(authority).isSuperuser();
  }

  @Override
  public BoundQuery.@Nullable Given transitionTable(String name) {
    return above.transitionTable(name);
  }

  @Override
  public @Nullable FunctionDescriptor runningFunction() {
    return above.runningFunction();
  }

  @Override
  public @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return above.variable(name, required, at);
  }

  @Override
  public boolean variablesHideColumns() {
    return above.variablesHideColumns();
  }

  @Override
  public List<NamedCursor> cursors() {
    return above.cursors();
  }

  @Override
  public List<NamedStatement> preparedStatements() {
    return above.preparedStatements();
  }

  @Override
  public boolean reloadSettings() {
    requirePresent("pg_reload_conf");
    if (!superuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for function pg_reload_conf");
    }
    return above.reloadSettings();
  }

  @Override
  public List<Setting> settings() {
    return above.settings();
  }

  @Override
  public @Nullable String setting(String name) {
    return above.setting(name);
  }

  @Override
  public @Nullable Acting acting() {
    return above.acting();
  }

  @Override
  public boolean authenticated() {
    return above.authenticated();
  }

  @Override
  public Oversight oversight() {
    return above.oversight();
  }

  @Override
  public int processId() {
    return above.processId();
  }
}
