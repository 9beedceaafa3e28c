package io.halcyon.sql.engine;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.context.Acting;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.role.Audit;
import io.halcyon.sql.schema.ReadTables;
import io.halcyon.sql.schema.Schema;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.RowWork;
import io.halcyon.sql.table.RowWorker;
import io.halcyon.sql.value.Batch;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a DDL statement, and processes the table's rows in one of three ways:
///
/// | case | method |
/// |---|---|
/// | few rows, or rows that others see differently from the transaction | in the transaction; others wait |
/// | many rows, in an explicit transaction | by an {@link OnlinePass}, within the transaction's lifetime |
/// | many rows, in an autocommit statement | likewise, as a job (see {@link Jobs}) |
///
/// Owned by one thread.
record SchemaRunner(StoredEngine engine, EngineTransaction transaction, Statement statement) {

  /// Exclusively locks the tables whose rows the statement depends on. For a table large enough for
  /// an online backfill, locking is postponed as long as possible.
  void makeRoom(SessionContext session) {
    if (transaction.mode().readOnly()) {
      return;
    }
    CatalogView view = transaction.view(session);
    List<Integer> tables =
        ReadTables.of(statement, view, Authority.of(transaction.snapshot(), session));
    TableDescriptor subject = ReadTables.subject(statement, view);
    if (subject == null || !mayGoBeside(List.of(subject.id())) || !hasManyRows(subject)) {
      keepOthersAway(tables, () -> {});
      var _ = transaction.adopt();
    }
  }

  /// Takes the metadata locks that the statement needs; see {@link
  /// EngineTransaction#keepOthersAway}.
  void keepOthersAway(Collection<Integer> tables, Runnable meanwhile) {
    boolean onlyWriters =
        statement instanceof TableStatement.CreateIndex create && create.concurrently();
    transaction.keepOthersAway(tables, onlyWriters, meanwhile);
  }

  /// Only a serializable transaction can advance its snapshot to see rows loaded outside it.
  private boolean mayGoBeside(Collection<Integer> tables) {
    return transaction.mode().isolation() == TransactionMode.Isolation.SERIALIZABLE
        && tables.stream().allMatch(transaction::leavesToOthers);
  }

  private boolean hasManyRows(TableDescriptor table) {
    KeyRange all =
        KeyRange.of(
            new KeyEncoder().tablePrefix(table.storage(), IndexDescriptor.PRIMARY).toBytes());
    return engine
        .storage()
        .look(snapshot -> {
          long bytes = 0;
          int rows = 0;
          for (KeyRange left = all;
              rows < RowLoad.ROWS_MIN && bytes < RowLoad.GATHERED_BYTES_MAX; ) {
            StorageTransaction.ScanPage page =
                snapshot.scan(
                    new StorageTransaction.ScanRequest(
                        left.start(), left.toBefore(), null, RowLoad.ROWS_MIN - rows, false));
            if (!page.more()) {
              return false;
            }
            rows += page.keys().size();
            bytes += page.values().stream().mapToLong(value -> value.length).sum();
            left = left.behind(page.keys().getLast(), false);
          }
          return true;
        });
  }

  /// Applies the statement to the transaction's catalog.
  ///
  /// @param positions supplies the storage ids of new sequences
  Schema.Changed change(SessionContext session, boolean implicit, IntSupplier positions) {
    WriteAccess.require(transaction, statement);
    transaction.changesSchema();
    return new Schema(transaction, session, engine.storage(), positions).run(statement, implicit);
  }

  /// Returns whether a backfill can run while other transactions write.
  boolean isOnline(@Nullable RowWork work) {
    return work != null && work.isPass() && mayGoBeside(work.tables());
  }

  /// Finishes the statement after its catalog change: backfill, final checks and audit.
  ///
  /// @param before the catalog before the statement
  /// @param pass a backfill that lacks only its last round, with the tables already locked; null if
  ///   there is none
  void complete(
      CatalogSnapshot before,
      Schema.Changed changed,
      @Nullable OnlinePass pass,
      SessionContext session) {
    RowWork work = changed.work();
    if (work == null) {
      keepOthersAway(subject(before, session), () -> {});
      together(changed.several(), session);
    } else {
      if (pass != null) {
        pass.conclude(transaction, work);
      } else if (isOnline(work)) {
        beside(work, session);
      } else {
        within(work, session);
      }
      conclude(work, session);
    }
    Audit.changed(Acting.of(session).described(), changed.tag(), before, transaction.snapshot());
  }

  private void conclude(RowWork work, SessionContext session) {
    if (work.rewrite() != null) {
      StorageNumbers.drop(transaction.storage(), work.before().table());
    }
    if (!work.last().isEmpty() || !work.exclusions().isEmpty()) {
      TableDescriptor stored = transaction.snapshot().table(work.after().id());
      engine.worker(work, stored, session).requireLast(transaction.storage());
    }
  }

  /// Backfills several tables in the transaction. Foreign keys may link them, so the keys are
  /// checked when all rows are in place.
  private void together(List<RowWork> works, SessionContext session) {
    keepOthersAway(works.stream().flatMap(work -> work.tables().stream()).toList(), () -> {});
    works.forEach(work -> within(current(work), session));
    works.forEach(work -> conclude(current(work), session));
  }

  /// Returns the plan for the current catalog, because a bulk load gives its table a new storage
  /// id.
  private RowWork current(RowWork work) {
    return new RowWork(work.before(), transaction.snapshot(), work.rewrite());
  }

  /// Returns the altered table, to be locked so that the transaction's later statements do not
  /// conflict with its writers.
  private List<Integer> subject(CatalogSnapshot before, SessionContext session) {
    TableDescriptor table =
        ReadTables.subject(
            statement, new CatalogView(before, Authority.searchPath(before, session), Map.of()));
    return table == null ? List.of() : List.of(table.id());
  }

  private void beside(RowWork work, SessionContext session) {
    Runnable working = transaction.patience()::requireUncancelled;
    try (OnlinePass pass =
        new OnlinePass(engine, work, session, null, () -> Long.MAX_VALUE, working)) {
      pass.belongTo(transaction);
      while (pass.hasParts()) {
        pass.nextPart();
      }
      keepOthersAway(work.tables(), pass::catchUp);
      pass.conclude(transaction, work);
    }
  }

  private void within(RowWork work, SessionContext session) {
    keepOthersAway(work.tables(), () -> {});
    if (!work.isPass()) {
      return;
    }
    int table = work.after().id();
    EvaluationContext context = Executor.contextWithoutTables(session);
    RowWorker worker = engine.worker(work, work.after(), session);
    transaction.changes().statement(context);
    List<RowLoad> loads =
        work.rewrite() != null
            ? List.of(RowLoad.rewriting(transaction, engine.storage(), table, context))
            : work.built().stream()
                .map(index -> RowLoad.filling(transaction, engine.storage(), table, index, context))
                .toList();
    try {
      worker.read(
          transaction.storage(),
          List.of(worker.rows()),
          rows -> {
            Batch made = worker.checked(rows, transaction.storage());
            loads.forEach(load -> load.add(made));
          });
      loads.forEach(RowLoad::finish);
    } finally {
      loads.forEach(RowLoad::close);
    }
    transaction.changes().statementEnded();
  }
}
