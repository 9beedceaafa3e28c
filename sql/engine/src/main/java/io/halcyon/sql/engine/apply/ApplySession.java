package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.subscription.TargetTables;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementFrame;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.SuperuserStatus;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The session in which a subscription writes: its owner's, with `session_replication_role =
/// replica`. Owned by the job's thread, except {@link #cancel}.
final class ApplySession implements AutoCloseable {
  /// Settings of the database or the role do not apply: a plain role may have chosen them.
  private static final Map<String, String> SETTINGS =
      Map.of(ReplicationRole.SETTING, "replica", "search_path", "pg_catalog");

  private static final String SAVEPOINT = "apply";

  private final DistributedEngineSession engine;
  private final SqlSession session;
  private final SubscriptionDescriptor subscription;
  private final String owner;
  private @Nullable EngineTransaction transaction;
  private boolean usesPinnedTable;

  /// How a transaction is isolated from local ones.
  enum Isolation {
    /// Validates all reads, as a bulk load requires.
    SERIALIZABLE("SERIALIZABLE"),
    /// Takes no row locks, and fails only if another transaction writes one of its rows.
    OPTIMISTIC("REPEATABLE READ"),
    /// Locks its rows, and so waits for their writers.
    LOCKING("READ COMMITTED");

    private final String level;

    Isolation(String level) {
      this.level = level;
    }
  }

  /// @param catalog the subscription's database
  ApplySession(
      DistributedEngineSession engine,
      CatalogSnapshot catalog,
      SubscriptionDescriptor subscription,
      PhysicalClock clock) {
    this.engine = engine;
    this.subscription = subscription;
    this.owner = catalog.owner(subscription.id()).name();
    this.session =
        new SqlSession(
            engine,
            new Settings(owner, SETTINGS),
            new Identity(
                owner,
                catalog.database().name(),
                subscription.database(),
                0,
                true,
                AuditAndQuotaHook.NONE),
            () -> Calendar.ofUnixMicros(clock.wallMicros()),
            Timeouts.NEVER,
            Sessions.NONE,
            PreparedMemory.ofHeap());
    SuperuserStatus.follow(session, catalog);
  }

  /// @throws SqlError 42501 unless a subscription's owner is a superuser
  static void requireSuperuser(CatalogSnapshot catalog, SubscriptionDescriptor subscription) {
    if (!PrivilegeChecker.of(catalog, catalog.owner(subscription.id()).name()).isSuperuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "the owner of subscription \"%s\" is not a superuser".formatted(subscription.name()))
          .withHint("Choose another with ALTER SUBSCRIPTION ... OWNER TO.");
    }
  }

  void begin(Isolation isolation) {
    // The policy of an implicit transaction takes no locks.
    EngineTransaction begun =
        open(isolation, isolation == Isolation.LOCKING ? Scope.EXPLICIT : Scope.IMPLICIT);
    begun.tableModifier().markSubscribed();
    if (!begun.snapshot().owner(subscription.id()).name().equals(owner)) {
      throw new CommitFence.Outdated();
    }
    requireSuperuser(begun.snapshot(), subscription);
  }

  private EngineTransaction open(Isolation isolation, Scope scope) {
    usesPinnedTable = false;
    run("BEGIN ISOLATION LEVEL " + isolation.level);
    session.context().services().inputs().preventReplay("it belongs to a subscription");
    transaction = engine.transactionForJob(session.context(), scope);
    return transaction;
  }

  /// Disables the subscription in a transaction of its own, which its owner may always do.
  ///
  /// @param fence as for {@link #commit}
  void disable(Consumer<StorageTransaction> fence) {
    var _ = open(Isolation.SERIALIZABLE, Scope.EXPLICIT);
    run("ALTER SUBSCRIPTION " + QuotedName.of(subscription.name()) + " DISABLE");
    commit(fence);
  }

  EngineTransaction transaction() {
    return Objects.requireNonNull(transaction, "no transaction");
  }

  /// Commits.
  ///
  /// @param last adds the fence and the subscription's state to the transaction
  void commit(Consumer<StorageTransaction> last) {
    engine.scope().run(() -> last.accept(transaction().storage()));
    checkingDeferred(() -> run("COMMIT"));
    transaction = null;
  }

  void rollback() {
    transaction = null;
    run("ROLLBACK");
  }

  void run(String sql) {
    session.query(sql, SilentClient.INSTANCE);
  }

  /// Sets whether deferrable constraints wait for the commit. Those that no longer do are checked.
  void deferConstraints(boolean deferred) {
    checkingDeferred(
        () -> engine.commitActions().setConstraints(List.of(), deferred, session.context()));
  }

  /// The error of a deferred constraint may quote a row of any table of the transaction.
  private void checkingDeferred(Runnable work) {
    try {
      work.run();
    } catch (SqlError e) {
      throw ApplyFailure.of(e).pinnedIf(usesPinnedTable);
    }
  }

  /// Runs work, and undoes its writes if it fails for a reason other than a temporary one.
  long atomically(LongSupplier work) {
    engine.transactions().savepoint(SAVEPOINT);
    try {
      long result = work.getAsLong();
      engine.transactions().release(SAVEPOINT);
      return result;
    } catch (SqlError e) {
      if (!ApplyFailure.of(e).isTemporary()) {
        engine.transactions().rollbackTo(SAVEPOINT);
        engine.transactions().release(SAVEPOINT);
      }
      throw e;
    }
  }

  /// Begins a statement, and returns the local table for a published one. DDL on it waits for the
  /// transaction from now on.
  TableDescriptor lock(String schema, String name) {
    return engine
        .scope()
        .call(() -> {
          transaction().beginStatement();
          while (true) {
            TableDescriptor table = find(schema, name);
            if (transaction()
                .dmlLocks()
                .lockTables(List.of(table.id()), List.of(table.id()), true, false)) {
              usesPinnedTable |= isPinned(table);
              return table;
            }
          }
        });
  }

  private TableDescriptor find(String schema, String name) {
    try {
      return TargetTables.require(transaction().snapshot(), schema, name);
    } catch (SqlError e) {
      if (!transaction().catalog().refresh()) {
        throw e;
      }
      return TargetTables.require(transaction().snapshot(), schema, name);
    }
  }

  /// Returns whether a table's values may be stored only in its tablespace.
  boolean isPinned(TableDescriptor table) {
    return Lists.any(
        transaction().snapshot().partitions().subtree(table), each -> each.group() != 0);
  }

  /// Runs work as a statement on a table, and as the table's owner. Defaults, checks and generated
  /// columns are that role's code, which must not get a superuser's privileges or change this
  /// session's settings.
  <R> R writing(TableDescriptor table, Function<EvaluationContext, R> work) {
    return engine
        .scope()
        .call(() -> {
          SessionContext own = session.context();
          try (MemoryBudget budget = engine.memory()) {
            var frame = new StatementFrame(own);
            frame.targets(id -> id == table.id());
            EvaluationContext context =
                new Executor(transaction().tables(), budget)
                    .context(engine.scope().withServices(own, transaction()), List.of());
            return transaction().statementStack().run(frame, () -> asOwnerOf(table, context, work));
          }
        });
  }

  private <R> R asOwnerOf(
      TableDescriptor table, EvaluationContext context, Function<EvaluationContext, R> work) {
    String role = transaction().snapshot().routines().callerOfRowExpressions(table).name();
    if (role.equals(owner)) {
      return work.apply(context);
    }
    SessionContext own = context.session();
    return session
        .settings()
        .runAndRestore(() ->
            own.services().roleSwitch().runAs(role, own, other -> work.apply(context.in(other))));
  }

  /// Makes the current call and all later ones fail. Any thread may call it.
  void cancel() {
    engine.cancel();
  }

  @Override
  public void close() {
    session.close();
  }
}
