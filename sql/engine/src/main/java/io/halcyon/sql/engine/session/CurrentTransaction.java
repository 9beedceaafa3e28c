package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.transaction.Attempts;
import io.halcyon.sql.engine.transaction.ContendedTables;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.InputOrder;
import io.halcyon.sql.engine.transaction.TemporaryTables;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.statement.SessionLimits;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.table.write.PendingInserts;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A session's transaction at the engine: the options that the SQL session has stated, and the
/// current attempt. The first statement that needs an attempt begins it, so that it can be of the
/// cheapest kind and take its snapshot late. Owned by the session's thread, except {@link #cancel}.
final class CurrentTransaction {
  private final int database;
  private final TransactionFactory transactions;
  private final TemporaryTables temporary;
  private final DistributedSessionServices services;
  private final InputOrder inputOrder;
  private final @Nullable DatabaseCounters counters;
  private final AtomicBoolean cancelled;
  private final ContendedTables contended;
  private final SessionLimits limits;
  private final Attempts attempts = new Attempts();
  // Outside a transaction, those of the previous one. They apply to the statements of a function
  // that is called while a statement is bound.
  private TransactionOptions options =
      TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT);
  private boolean begun;
  private @Nullable LongSupplier fence;
  // Null until a statement needs a storage transaction.
  private volatile @Nullable EngineTransaction attempt;

  CurrentTransaction(
      int database,
      TransactionFactory transactions,
      TemporaryTables temporary,
      DistributedSessionServices services,
      @Nullable DatabaseCounters counters,
      AtomicBoolean cancelled,
      PhysicalClock clock) {
    this.database = database;
    this.transactions = transactions;
    this.temporary = temporary;
    this.services = services;
    this.inputOrder = services.sequenceState().order();
    this.counters = counters;
    this.cancelled = cancelled;
    this.contended = new ContendedTables(clock);
    this.limits = new SessionLimits(transactions::newestCatalog);
  }

  SessionLimits limits() {
    return limits;
  }

  TransactionOptions options() {
    return options;
  }

  /// Returns whether the SQL session has begun a transaction. It may have no attempt yet.
  boolean hasBegun() {
    return begun;
  }

  /// Returns the current attempt; null if none has begun.
  @Nullable EngineTransaction attempt() {
    return attempt;
  }

  Attempts attempts() {
    return attempts;
  }

  ContendedTables contended() {
    return contended;
  }

  /// See {@link io.halcyon.sql.statement.TransactionControl#begin}.
  void begin(TransactionOptions stated) {
    if (hasRead() && !stated.mode().hasSameSnapshotRules(options.mode())) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "the transaction's read timestamp must be set before any query");
    }
    discardIfUnused();
    EngineTransaction current = attempt;
    if (current != null) {
      current.setReadOnly(stated.mode().readOnly());
    }
    options = stated;
    begun = true;
  }

  /// See {@link io.halcyon.sql.statement.TransactionControl#change}.
  void change(TransactionOptions stated) {
    // The SQL session does not see the statements that functions have added.
    begin(options.isAutocommit() ? stated : stated.withSeveralStatements());
  }

  /// Records that a statement starts, and returns whether a function runs it.
  boolean startStatement() {
    EngineTransaction current = attempt;
    boolean nested = current != null && current.statementStack().inFunction();
    if (nested) {
      options = options.withSeveralStatements();
    }
    return nested;
  }

  /// Returns whether the snapshot is fixed.
  boolean hasRead() {
    EngineTransaction current = attempt;
    return current != null && !current.isRestartable();
  }

  /// Fixes the snapshot, if an attempt has begun.
  void markUsed() {
    EngineTransaction current = attempt;
    if (current != null) {
      current.markUsed();
    }
  }

  /// Returns the current attempt, beginning one if there is none.
  EngineTransaction getOrBegin() {
    return getOrBegin(options);
  }

  EngineTransaction getOrBegin(TransactionOptions ifNew) {
    EngineTransaction current = attempt;
    if (current == null) {
      current = attempts.begin(transactions, database, ifNew, temporary, services::timeout);
      install(current);
      PendingInserts pending = current.pendingInserts();
      current.storage().lockTimeout(() -> lockTimeoutMillis(pending));
      // A retry must lock as early as it can, and a new snapshot must follow the earlier waits.
      if (!ifNew.retry() && !current.hasSnapshotPerStatement()) {
        pending.enable(services::attribution);
      }
    }
    return current;
  }

  /// Only statements without a timeout leave pending inserts.
  private long lockTimeoutMillis(PendingInserts pending) {
    if (pending.isFlushing()) {
      return 0;
    }
    return refusesToWait() ? 1 : services.timeout().lockTimeoutMillis();
  }

  /// Returns whether the attempt is a patch that depends on a start time. It does not see the row,
  /// and so cannot tell whether a writer that it has waited for has stored a later time.
  boolean refusesToWait() {
    EngineTransaction current = attempt;
    return current != null
        && inputOrder.usesStartTime()
        && current.tableModifier().blindWrites().assumesRowExists();
  }

  /// Returns whether an autocommit statement that only reads may still use {@link #beginQuery}.
  boolean mayBeginQuery() {
    return options.isAutocommit() && attempt == null && options.mode().readAt() == null;
  }

  /// Begins an attempt that cannot write, which costs less. All isolation levels are equivalent for
  /// a single query. SERIALIZABLE keeps the catalog that it was bound against.
  EngineTransaction beginQuery() {
    TransactionMode mode = options.mode().serializable();
    return install(transactions.beginQuery(database, mode, temporary, services::timeout));
  }

  /// Like {@link #beginQuery}, but at an earlier snapshot if the session allows stale reads.
  EngineTransaction beginQueryAllowingStale(SessionContext context) {
    return Objects.requireNonNullElseGet(
        beginStale(context, options.mode().serializable(), true), this::beginQuery);
  }

  /// Begins a read-only transaction's attempt at an earlier snapshot, if the session allows stale
  /// reads. Under READ COMMITTED each statement needs a new snapshot.
  void beginStaleIfAllowed(SessionContext context) {
    TransactionMode mode = options.mode();
    if (attempt == null
        && mode.readOnly()
        && mode.readAt() == null
        && mode.isolation() != TransactionMode.Isolation.READ_COMMITTED) {
      var _ = beginStale(context, mode, false);
    }
  }

  /// Returns null, and begins nothing, if the transaction must read current data.
  private @Nullable EngineTransaction beginStale(
      SessionContext context, TransactionMode mode, boolean oneQuery) {
    String bound = context.services().settings().find(SettingValues.MAX_STALENESS);
    if (bound == null || bound.equals("0")) {
      return null;
    }
    long millis = SettingValues.millis(SettingValues.MAX_STALENESS, bound);
    EngineTransaction stale =
        transactions.beginStale(database, mode, temporary, services::timeout, millis, oneQuery);
    return stale == null ? null : install(stale);
  }

  /// Begins a read-only transaction that does not become the session's. The caller ends it.
  EngineTransaction beginDetached() {
    return transactions.beginQuery(
        database, TransactionMode.READ_ONLY_SNAPSHOT, temporary, services::timeout);
  }

  private EngineTransaction install(EngineTransaction next) {
    contended.onBegin(options.retry());
    next.tables().counts().countIn(counters);
    attempt = next;
    inputOrder.follow(
        options.mode().isolation() == TransactionMode.Isolation.READ_COMMITTED ? null : next);
    limits.onTransactionBegun();
    if (isCancelled()) {
      next.storage().cancel();
    }
    return next;
  }

  /// Rolls back the current attempt, without ending the session's transaction.
  void discard() {
    EngineTransaction current = uninstall();
    if (current != null) {
      attempts.discard(current);
    }
  }

  /// Discards an attempt that has read nothing, so that the next statement takes a new snapshot. A
  /// transaction that first waits for an advisory lock thus sees the previous holder's writes.
  void discardIfUnused() {
    if (!hasRead()) {
      discard();
    }
  }

  /// Leaves the transaction. Returns its attempt, which the caller must end; null if none has
  /// begun.
  @Nullable EngineTransaction leave() {
    begun = false;
    options = TransactionOptions.of(options.mode(), options.withSeveralStatements().scope());
    return uninstall();
  }

  private @Nullable EngineTransaction uninstall() {
    EngineTransaction current = attempt;
    attempt = null;
    inputOrder.follow(null);
    return current;
  }

  /// Returns whether the transaction may block a table's writers, which it may only if it will not
  /// wait for its client meanwhile.
  boolean mayBlockWriters() {
    return options.isImplicit() || attempts.isCommitting();
  }

  /// See {@link io.halcyon.sql.statement.EngineSession#fenceCommits}.
  void fence(LongSupplier notAfter) {
    fence = notAfter;
  }

  boolean isFenced() {
    return fence != null;
  }

  /// Returns the highest timestamp at which the fence allows a commit.
  long commitDeadline() {
    return fence == null ? Long.MAX_VALUE : fence.getAsLong();
  }

  boolean isCancelled() {
    return cancelled.get();
  }

  /// Any thread may call it.
  void cancel() {
    cancelled.set(true);
    EngineTransaction current = attempt;
    if (current != null) {
      current.storage().cancel();
    }
  }

  void resume() {
    cancelled.set(false);
    EngineTransaction current = attempt;
    if (current != null) {
      current.storage().resume();
    }
  }
}
