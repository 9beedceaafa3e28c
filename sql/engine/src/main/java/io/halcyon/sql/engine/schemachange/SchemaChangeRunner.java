package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRandom;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.ddl.edit.CatalogOnlyActions;
import io.halcyon.sql.ddl.edit.DdlReadSet;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.dml.RowLoad;
import io.halcyon.sql.engine.transaction.DdlLocks;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.table.backfill.BackfillRowProcessor;
import io.halcyon.sql.table.backfill.SourceScan;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a DDL statement, and processes the table's rows in one of three ways:
///
/// | case | method | |---|---| | few rows, or rows that others see differently from the transaction
/// | in the transaction; others wait | | many rows, in an explicit transaction | by an {@link
/// OnlineBackfill}, within the transaction's lifetime | | many rows, in an autocommit statement |
/// likewise, as a job (see {@link Jobs}) |
///
/// Expressions that {@linkplain SessionUse need the session} rule out a job, and those that use
/// tables also an online backfill. Owned by one thread.
public record SchemaChangeRunner(
    Backfills backfills, EngineTransaction transaction, Statement statement) {

  /// Exclusively locks the tables whose rows the statement depends on. If it may need an online
  /// backfill, locking is postponed as long as possible.
  public void lockTablesUpFront(SessionContext session) {
    if (transaction.mode().readOnly()) {
      return;
    }
    CatalogView view = transaction.view(session);
    List<Integer> tables =
        DdlReadSet.of(statement, view, PrivilegeChecker.of(transaction.snapshot(), session));
    TableDescriptor subject = DdlReadSet.targetTable(statement, view);
    if (subject == null
        || CatalogOnlyActions.areAllOf(statement, subject, view)
        || !mayBackfillOnline(List.of(subject.id()))
        || !hasManyRows(subject)) {
      lockTablesExclusive(tables, () -> {});
      var _ = transaction.catalog().switchToLatest();
    }
  }

  /// Takes the metadata locks that the statement needs; see {@link DdlLocks#lockTables}.
  void lockTablesExclusive(Collection<Integer> tables, Runnable beforeAttempt) {
    boolean onlyWriters = DdlReadSet.allowsReaders(statement);
    transaction.ddlLocks().lockTables(tables, onlyWriters, transaction.timeout(), beforeAttempt);
  }

  /// Only a serializable transaction can advance its snapshot to see rows loaded outside it.
  private boolean mayBackfillOnline(Collection<Integer> tables) {
    return transaction.mode().isolation() == TransactionMode.Isolation.SERIALIZABLE
        && tables.stream().allMatch(transaction::allowsConcurrentWriters);
  }

  private boolean hasManyRows(TableDescriptor table) {
    if (table.partitioned()) {
      return false;
    }
    // Outdated statistics cost at most a needless job, whereas a wrong no would block writers.
    if (backfills.estimatedRows(table) >= RowLoad.ROWS_MIN) {
      return true;
    }
    byte[] prefix =
        new KeyEncoder().tablePrefix(table.storage(), IndexDescriptor.PRIMARY).toBytes();
    Storage storage = transaction.engineStorage();
    return storage.readSnapshot(
            snapshot -> SourceScan.hasRows(snapshot, table, KeyRange.of(prefix), RowLoad.ROWS_MIN))
        || storage.bytesOf(List.of(prefix)) >= RowLoad.BUFFERED_BYTES_MAX;
  }

  /// Applies the statement to the transaction's catalog.
  ///
  /// @param alone whether the transaction has no other statement
  /// @param positions supplies the storage ids of new sequences
  public DdlExecutor.DdlResult applyToCatalog(
      SessionContext session, boolean implicit, boolean alone, IntSupplier positions) {
    WriteAccess.require(transaction, statement);
    transaction.catalog().beginDdl();
    transaction.storage().markBulk();
    CatalogSnapshot before = transaction.snapshot();
    alters(id -> Lists.any(subtree(id), each -> !each.equals(before.find(each.id()))), _ -> true);
    DdlExecutor.DdlResult result =
        new DdlExecutor(transaction, session, transaction.engineStorage(), positions)
            .run(statement, implicit, alone);
    transaction.catalog().releaseIds();
    BackfillPlan plan = result.backfill();
    return new DdlExecutor.DdlResult(
        result.tag(),
        plan == null ? null : distrustingFunctions(copyingIfPossible(plan)),
        Lists.map(result.several(), this::copyingIfPossible));
  }

  private List<TableDescriptor> subtree(int id) {
    CatalogSnapshot catalog = transaction.snapshot();
    return catalog.find(id) instanceof TableDescriptor table
        ? catalog.partitions().subtree(table)
        : List.of();
  }

  /// A function that is declared immutable may still give a row another value the second time.
  private BackfillPlan distrustingFunctions(BackfillPlan plan) {
    BackfillPlan.Rewrite rewrite = plan.rewrite();
    return rewrite == null || backfills.sessionUse(plan).functions().isEmpty()
        ? plan
        : new BackfillPlan(
            plan.before(),
            plan.catalog(),
            new BackfillPlan.Rewrite(rewrite.values(), rewrite.converted(), false, false));
  }

  /// A copy reads committed keys and loads them outside the transaction, so the transaction must
  /// have left the table alone, and must be able to advance its snapshot.
  private BackfillPlan copyingIfPossible(BackfillPlan plan) {
    TableDescriptor table = plan.before().table();
    boolean possible =
        plan.onlyMoves()
            && !table.partitioned()
            && transaction.mode().isolation() != TransactionMode.Isolation.SNAPSHOT
            && table.equals(transaction.edit().base().find(table.id()))
            && !transaction.tableModifier().modifiedTables().contains(table.id());
    return possible
        ? new BackfillPlan(plan.before(), plan.catalog(), BackfillPlan.Rewrite.COPY)
        : plan;
  }

  /// Returns whether a backfill can run while other transactions write.
  public boolean isOnline(@Nullable BackfillPlan backfill) {
    return backfill != null
        && backfill.needsPass()
        && mayBackfillOnline(backfill.tables())
        && !backfills.sessionUse(backfill).usesTables();
  }

  /// Returns whether a backfill has the same outcome in a job as in its session.
  public boolean mayBeJob(BackfillPlan backfill, WaitingSession session, SessionContext context) {
    return isOnline(backfill)
        && !Lists.any(
            backfills.sessionUse(backfill).needs(),
            need ->
                switch (need) {
                  case SESSION -> true;
                  case NAMES -> !transaction.temporary().isEmpty();
                  case SEED ->
                      context.random() instanceof SessionRandom random && random.isSeeded();
                  case TRANSACTION_LOCKS -> session.holdsAdvisoryLocks();
                });
  }

  /// Finishes the statement after its catalog change: backfill, final checks and audit.
  ///
  /// @param before the catalog before the statement
  /// @param pass a backfill that lacks only its last round, with the tables already locked; null if
  ///   there is none
  public void complete(
      CatalogSnapshot before,
      DdlExecutor.DdlResult changed,
      @Nullable OnlineBackfill pass,
      SessionContext session) {
    BackfillPlan backfill = changed.backfill();
    hideFromFunctions(backfill == null ? changed.several() : List.of(backfill));
    if (backfill == null) {
      List<Integer> subject = subject(before, session);
      lockTablesExclusive(subject, () -> {});
      backfillSeveral(changed.several(), subject, session);
    } else {
      if (pass != null) {
        pass.finish(transaction, backfill);
      } else if (isOnline(backfill)) {
        storing(session, () -> backfillOnline(backfill, session));
      } else {
        storing(session, () -> backfillInTransaction(backfill, session));
      }
      finishBackfill(backfill, session);
    }
  }

  /// A table whose new storage is being filled would seem to lack rows, and a row that is written
  /// during the pass could escape it.
  private void hideFromFunctions(List<BackfillPlan> works) {
    Set<Integer> filled = new HashSet<>();
    Set<Integer> involved = new HashSet<>();
    for (BackfillPlan work : works) {
      involved.addAll(work.tables());
      if (!work.indexesToBuild().isEmpty()) {
        filled.add(work.after().id());
      }
    }
    alters(
        id -> Lists.any(subtree(id), each -> filled.contains(each.id())),
        id -> Lists.any(subtree(id), each -> involved.contains(each.id())));
  }

  /// The triggers of `TRUNCATE` see consistent tables, and no other statement calls functions that
  /// use any.
  private void alters(IntPredicate unreadable, IntPredicate unwritable) {
    if (statement instanceof TableStatement.AlterTable) {
      transaction.statementStack().alters(unreadable, unwritable);
    }
  }

  private static void storing(SessionContext session, Runnable work) {
    var _ =
        session
            .services()
            .routineScope()
            .storing(() -> {
              work.run();
              return true;
            });
  }

  /// Backfills a table that the statement does not name, and only reaches through a type. Its
  /// functions run as its owner, who could otherwise act as the role that changes it.
  private void backfillAsOwner(BackfillPlan work, SessionContext session) {
    if (backfills.sessionUse(work).functions().isEmpty()) {
      backfillInTransaction(work, session);
      return;
    }
    String role = transaction.snapshot().routines().callerOfRowExpressions(work.after()).name();
    RoleSwitch roles = session.services().roleSwitch();
    var _ =
        roles.confinedTo(
            role,
            session,
            confined ->
                roles.runAs(
                    role,
                    confined,
                    other -> {
                      backfillInTransaction(work, other);
                      return true;
                    }));
  }

  private void finishBackfill(BackfillPlan backfill, SessionContext session) {
    if (backfill.rewrite() != null) {
      transaction.storages().drop(backfill.before().table());
    }
    if (!backfill.foreignKeysCheckedLast().isEmpty() || !backfill.exclusions().isEmpty()) {
      TableDescriptor stored = transaction.snapshot().table(backfill.after().id());
      backfills.processor(backfill, stored, session).checkFinalConstraints(transaction.storages());
    }
  }

  /// Backfills several tables in the transaction. Foreign keys may link them, so the keys are
  /// checked when all rows are in place.
  private void backfillSeveral(
      List<BackfillPlan> works, List<Integer> subject, SessionContext session) {
    lockTablesExclusive(
        works.stream().flatMap(backfill -> backfill.tables().stream()).toList(), () -> {});
    List<Integer> named =
        subject.stream().flatMap(id -> subtree(id).stream()).map(TableDescriptor::id).toList();
    for (BackfillPlan work : works) {
      storing(
          session,
          () -> {
            if (named.contains(work.after().id())) {
              backfillInTransaction(current(work), session);
            } else {
              backfillAsOwner(current(work), session);
            }
          });
    }
    works.forEach(backfill -> finishBackfill(current(backfill), session));
  }

  /// Returns the plan for the current catalog, because a bulk load gives its table a new storage
  /// id.
  private BackfillPlan current(BackfillPlan backfill) {
    return new BackfillPlan(backfill.before(), transaction.snapshot(), backfill.rewrite());
  }

  /// Returns the altered table, to be locked so that the transaction's later statements do not
  /// conflict with its writers.
  private List<Integer> subject(CatalogSnapshot before, SessionContext session) {
    TableDescriptor table =
        DdlReadSet.targetTable(
            statement,
            new CatalogView(before, PrivilegeChecker.searchPath(before, session), Map.of()));
    return table == null ? List.of() : List.of(table.id());
  }

  private void backfillOnline(BackfillPlan work, SessionContext session) {
    Runnable checkCancelled = transaction.timeout()::requireUncancelled;
    try (OnlineBackfill backfill =
        backfills.startOnline(work, session, null, 0, () -> Long.MAX_VALUE, checkCancelled)) {
      backfill.attachTo(transaction);
      while (backfill.hasMoreRuns()) {
        backfill.backfillNextRun(OnlineBackfill.Owner.NONE);
      }
      lockTablesExclusive(work.tables(), backfill::catchUp);
      backfill.finish(transaction, work);
    }
  }

  private void backfillInTransaction(BackfillPlan backfill, SessionContext session) {
    lockTablesExclusive(backfill.tables(), () -> {});
    if (!backfill.needsPass()) {
      return;
    }
    if (backfill.copies()) {
      // Feeds would show keys that the transaction itself writes as new rows.
      backfillOnline(backfill, session);
      return;
    }
    int table = backfill.after().id();
    EvaluationContext context = Executor.contextWithoutTables(session);
    BackfillRowProcessor processor = backfills.processor(backfill, backfill.after(), session);
    transaction.tableModifier().beginStatement(context);
    List<RowLoad> loads =
        backfill.rewrite() != null
            ? List.of(RowLoad.rewriting(transaction, transaction.engineStorage(), table, context))
            : backfill.indexesToBuild().stream()
                .map(index ->
                    RowLoad.filling(
                        transaction, transaction.engineStorage(), table, index, context))
                .toList();
    try {
      processor.processAll(transaction.storages(), rows -> loads.forEach(load -> load.add(rows)));
      loads.forEach(RowLoad::finish);
    } finally {
      loads.forEach(RowLoad::close);
    }
    transaction.tableModifier().endStatement();
  }
}
