package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.scan.TransactionTables;
import io.halcyon.sql.table.write.BlindWrites;
import io.halcyon.sql.table.write.ChangeRecorder;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.table.write.DeferredUniqueEntries;
import io.halcyon.sql.table.write.PendingInserts;
import io.halcyon.sql.table.write.Prefetches;
import io.halcyon.sql.table.write.RetainedRows;
import io.halcyon.sql.table.write.StatementWrites;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.table.write.UniqueCheck;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The DML of one transaction. It begins and ends the statements, runs their checks and triggers
/// when they are due, and holds what they share. Its {@link RowWriter} writes the rows. Owned by
/// the session's thread.
public final class TableModifier {
  private final TransactionTables storage;
  private final StorageTransaction transaction;
  private final Supplier<CatalogSnapshot> catalog;
  private final LongFunction<TableLayout> layouts;
  private final TableReader tables;
  private final Isolation isolation;
  private final StatementWrites writes;
  private final Prefetches prefetches;
  private final DeferredConstraints deferredConstraints;
  private final DeferredUniqueEntries deferredUnique;
  private final ForeignKeys foreignKeys;
  private final ReferentialActions referentialActions;
  private final ExclusionConstraints exclusions;

  private final ChangeRecorder changes;
  private final Triggers triggers;
  private final RowWriter rowWriter;
  private final SuspendedStatements suspended;
  private final Map<Integer, TableWriter> writers = new HashMap<>();
  private final ModifiedRows modified = new ModifiedRows();
  private DmlStatementState currentStatement = new DmlStatementState();
  private boolean subscribed;
  private boolean committing;
  private long rowsWritten;
  private @Nullable EvaluationContext context;

  /// @param catalog supplies the transaction's current view of the catalog
  /// @param layouts returns the layout of a table in that catalog by its id
  /// @param rowVersion supplies the version that the transaction writes into rows
  public TableModifier(
      TransactionTables storage,
      Supplier<CatalogSnapshot> catalog,
      LongFunction<TableLayout> layouts,
      TableReader tables,
      TransactionOptions options,
      DeferredConstraints deferredConstraints,
      IntSupplier rowVersion,
      ChangeRecorder changes) {
    this.changes = changes;
    this.storage = storage;
    this.transaction = storage.storage();
    this.isolation = options.mode().isolation();
    this.prefetches = new Prefetches(transaction, tables.locks(), isolation);
    this.writes = new StatementWrites(storage, tables, prefetches, rowVersion);
    this.exclusions = new ExclusionConstraints(this, writes);
    this.suspended = new SuspendedStatements(this, storage);
    this.triggers = new Triggers(this);
    var childFinder = new ReferencingRowFinder(this);
    this.foreignKeys = new ForeignKeys(this, childFinder);
    this.referentialActions = new ReferentialActions(this, foreignKeys, childFinder);
    this.rowWriter =
        new RowWriter(
            this,
            writes,
            triggers,
            foreignKeys,
            referentialActions,
            new HiddenKeys(transaction, layouts));
    this.catalog = catalog;
    this.layouts = layouts;
    this.tables = tables;
    this.deferredConstraints = deferredConstraints;
    this.deferredUnique =
        new DeferredUniqueEntries(writes, this::addUniqueCheck, this::beforeEntriesMove);
  }

  private void addUniqueCheck(DeferredConstraints.PendingAction check) {
    retained().accountMemory(DeferredConstraints.ACTION_BYTES + check.bytes());
    currentStatement.uniqueChecks.add(check);
  }

  RetainedRows retained() {
    if (currentStatement.retained == null) {
      currentStatement.retained = new RetainedRows(transaction, deferredConstraints);
    }
    return currentStatement.retained;
  }

  /// Retains rows of a table, with or without their stored values, until the statement ends.
  Supplier<Batch> retain(TableDescriptor table, Batch rows) {
    return retained()
        .retain(
            rows,
            () ->
                Lists.map(
                    relationWithStoredValues(table).outputs().subList(0, rows.columns().size()),
                    OutputColumn::type));
  }

  /// Returns an empty set of keys that can spill to disk. The set is valid until the statement
  /// ends.
  public SpillingMap newKeySet() {
    currentStatement.keySets.add(new SpillingMap(transaction));
    return currentStatement.keySets.getLast();
  }

  /// Fails if `keys` exceeds the number of keys that a transaction may write.
  public void requireWritable(long keys) {
    transaction.requireWritable(keys);
  }

  /// Returns whether constraint checks leave their searches unvalidated, and repeat them just
  /// before the commit. Under `READ COMMITTED`, a validated search would fail the commit after any
  /// change to the rows that it has passed, for as long as the transaction lasts.
  boolean repeatsChecksAtCommit() {
    return isolation == Isolation.READ_COMMITTED && !committing && tables.locks().locksKeys();
  }

  /// Returns how many rows the transaction has inserted, updated or deleted, including those that
  /// were rolled back.
  public long rowsWritten() {
    return rowsWritten;
  }

  /// Begins a statement that checks its unique keys immediately.
  public void beginStatement(EvaluationContext newContext) {
    beginStatement(newContext, UniqueCheck.IMMEDIATE);
  }

  /// Begins a statement.
  public void beginStatement(EvaluationContext newContext, UniqueCheck uniqueCheck) {
    context = newContext;
    writers.clear();
    writes.beginStatement(uniqueCheck);
    currentStatement.release();
    currentStatement = new DmlStatementState();
    foreignKeys.discardStatement();
  }

  /// As {@link #beginStatement}, for a multi-part statement. No part sees the writes of another,
  /// except in uniqueness and exclusion checks. Foreign key actions run at the end.
  public void beginMultiPartStatement(EvaluationContext newContext, UniqueCheck uniqueCheck) {
    beginStatement(newContext, uniqueCheck);
    currentStatement.multiPart = true;
  }

  /// Lets the current statement, which only inserts, leave its checks of keys to the pending
  /// inserts.
  public void checkLater(PendingInserts pending) {
    // A transaction's first read takes the snapshot and confirms the catalog lease.
    if (!isMultiPart() && transaction.readTimestamp() != 0) {
      writes.checkLater(pending.open());
    }
  }

  /// Returns whether another part of the current statement, or a function that it has called, may
  /// have written to a table.
  public boolean mayHaveWritten(TableDescriptor table) {
    return isMultiPart() || currentStatement.writtenByFunctions.contains(table.id());
  }

  /// Returns who has last written each of a table's keys.
  public List<RowAuthor> authors(TableDescriptor table, List<byte[]> keys) {
    long statement = storage.statementCommand();
    return mayHaveWritten(table) && transaction.commands().hasWrittenSince(statement)
        ? Arrays.stream(storageOf(table).commandsOf(keys))
            .mapToObj(each -> RowAuthor.of(each, statement))
            .toList()
        : Collections.nCopies(keys.size(), RowAuthor.EARLIER);
  }

  /// Returns the primary keys of rows, which may have further columns.
  public List<byte[]> primaryKeys(TableDescriptor table, Batch rows) {
    List<byte[]> keys = new ArrayList<>(rows.size());
    for (byte[] key : keys(table, IndexDescriptor.PRIMARY, TableWriter.narrowed(table, rows))) {
      keys.add(Objects.requireNonNull(key));
    }
    return keys;
  }

  /// Returns whether the current statement is a multi-part statement.
  public boolean isMultiPart() {
    return currentStatement.multiPart;
  }

  /// Ends a statement: runs foreign key actions and constraint checks, and fires `AFTER` triggers.
  public void endStatement() {
    endStatement(() -> {});
  }

  /// @param beforeTriggers runs after the constraint checks and before the `AFTER` triggers
  public void endStatement(Runnable beforeTriggers) {
    currentStatement.multiPart = false;
    for (Runnable action = currentStatement.referentialActions.poll();
        action != null;
        action = currentStatement.referentialActions.poll()) {
      action.run();
    }
    currentStatement.uniqueChecks.forEach(deferredConstraints::runOrDefer);
    currentStatement.uniqueChecks.clear();
    exclusions.endStatement();
    foreignKeys.endStatement(writes.lateChecks());
    if (suspended.isEmpty()) {
      prefetches.endStatement();
    }
    beforeTriggers.run();
    currentStatement.fireAfterTriggers();
    currentStatement.release();
  }

  /// Runs a foreign key action, which sees the rows that it may have waited for.
  void runAction(Runnable action) {
    refreshSnapshot();
    currentStatement.actionsOfLastRows = 0;
    currentStatement.cascade(action);
  }

  /// See {@link TransactionTables#runAsNewCommand}.
  void runAsNewCommand(Runnable work) {
    storage.runAsNewCommand(work);
  }

  /// Suspends the current statement and runs nested statements, such as those of a function.
  public <R extends @Nullable Object> R runNested(Supplier<R> statements) {
    DmlStatementState outer = currentStatement;
    EvaluationContext outerContext = context;
    // A blind write would report its error only at commit, where a function could not catch it.
    writes.beginStatement(UniqueCheck.IMMEDIATE);
    Runnable restoreChecks = foreignKeys.suspend();
    suspended.push(outer);
    currentStatement = new DmlStatementState();
    try {
      return statements.get();
    } finally {
      currentStatement.release();
      currentStatement = suspended.pop();
      context = outerContext;
      writers.clear();
      writes.checkLater(null);
      restoreChecks.run();
    }
  }

  /// Checks and records rows that are about to be written.
  ///
  /// @param before the rows as the statement read them, with their stored values; null for new rows
  void beforeWrite(TableDescriptor table, @Nullable Batch before) {
    suspended.beforeWrite(table, before);
  }

  private void beforeEntriesMove(int table) {
    beforeWrite(catalog.get().table(table), null);
    refreshSnapshot();
  }

  public RowWriter rows() {
    return rowWriter;
  }

  public Triggers triggers() {
    return triggers;
  }

  ReferentialActions referentialActions() {
    return referentialActions;
  }

  public ExclusionConstraints exclusions() {
    return exclusions;
  }

  public Prefetches prefetches() {
    return prefetches;
  }

  public ChangeRecorder changes() {
    return changes;
  }

  public BlindWrites blindWrites() {
    return writes.blindWrites();
  }

  DmlStatementState currentStatement() {
    return currentStatement;
  }

  public DeferredConstraints deferredConstraints() {
    return deferredConstraints;
  }

  /// Implements `SET CONSTRAINTS`: sets the mode, and runs the checks that are no longer deferred.
  ///
  /// @param constraints the constraint ids; null for all constraints
  public void setConstraints(
      @Nullable Collection<Integer> constraints, boolean deferred, EvaluationContext newContext) {
    deferredConstraints.setMode(constraints, deferred);
    if (!deferred) {
      beginStatement(newContext);
      deferredConstraints.runPending(false);
      foreignKeys.runNewlyImmediateChecks();
    }
  }

  /// Returns the ids of the tables that the transaction has modified so far.
  public Set<Integer> modifiedTables() {
    return modified.tables();
  }

  public ModifiedRows modifiedRows() {
    return modified;
  }

  /// Counts rows that the current statement has inserted, updated or deleted.
  void onRowsWritten(TableDescriptor table, int rows) {
    currentStatement.modifiedRows += rows;
    rowsWritten += rows;
    recordBulkLoad(table, rows);
  }

  /// Records that rows were bulk-loaded into a table, outside the transaction.
  public void recordBulkLoad(TableDescriptor table, long rows) {
    catalog.get().partitions().withAncestors(table).forEach(each -> modified.add(each.id(), rows));
  }

  /// Checks bulk-loaded rows against the table's foreign keys.
  ///
  /// @return the number of checks that remain pending until the statement or the transaction ends
  public int checkForeignKeys(TableDescriptor table, Batch rows) {
    return foreignKeys.onChildrenLoaded(table, rows);
  }

  /// Returns whether any check or trigger is deferred until commit.
  public boolean hasDeferredWork() {
    return deferredConstraints.hasPending()
        || foreignKeys.hasDeferredChecks()
        || exclusions.hasChecksToRepeat();
  }

  /// Runs all deferred checks and triggers. Called just before the commit.
  public void beforeCommit(EvaluationContext newContext) {
    beginStatement(newContext);
    deferredConstraints.runPending(true);
    committing = true;
    foreignKeys.beforeCommit();
    exclusions.repeatChecks();
  }

  /// Fails if the table's updates or deletes are published, but subscribers could not identify the
  /// rows. A statement checks the table that it names at once, and a partition with its first row.
  void requireReplicaIdentity(TableDescriptor table, boolean deletes) {
    catalog
        .get()
        .publications()
        .requireIdentity(
            table,
            deletes
                ? PublicationDescriptor.Operation.DELETE
                : PublicationDescriptor.Operation.UPDATE);
  }

  /// Declares that the statement writes to a table, even if it then matches no row. The commit
  /// fails if the table's definition has changed.
  public void registerWrite(TableDescriptor table) {
    var _ = layouts.apply(table.id());
  }

  /// Schedules a foreign key check of rows for the end of the statement.
  public void scheduleForeignKeyCheck(TableDescriptor table, ForeignKeyDescriptor key, Batch rows) {
    foreignKeys.validate(table, key, rows);
  }

  /// Runs part of the current statement in another context.
  void runIn(EvaluationContext other, Runnable change) {
    EvaluationContext own = context;
    context = other;
    writers.clear();
    try {
      change.run();
    } finally {
      context = own;
      writers.clear();
    }
  }

  /// Returns each row's key in an index; null for a row that has no entry.
  public List<byte @Nullable []> keys(TableDescriptor table, int index, Batch rows) {
    return table.partitioned() && index == IndexDescriptor.PRIMARY
        ? new PartitionedWrites(this, table).primaryKeys(rows)
        : writer(table).keys(index, rows);
  }

  /// As {@link #keys}, for a unique index. A key is also null if NULLs prevent its row from
  /// conflicting with others.
  public List<byte @Nullable []> uniqueKeys(TableDescriptor table, int index, Batch rows) {
    return writer(table).uniqueKeys(index, rows);
  }

  public UniqueKeyLookup lookup(TableDescriptor table, EvaluationContext evaluation) {
    return new UniqueKeyLookup(this, writes, table, evaluation);
  }

  /// Returns the statement's writer for a table. A new writer is created if the table's layout has
  /// changed.
  TableWriter writer(TableDescriptor table) {
    TableLayout layout = layouts.apply(table.id());
    modified.add(table.id(), 0);
    return Objects.requireNonNull(
        writers.compute(
            table.id(),
            (_, known) ->
                known != null && known.layout().equals(layout)
                    ? known
                    : new TableWriter(
                        writes.to(layout.table()),
                        deferredUnique,
                        layout,
                        schemaOf(table),
                        context())));
  }

  /// Returns the table as a relation with one extra column, which holds each row's stored value.
  public RelationDescriptor relationWithStoredValues(TableDescriptor table) {
    return table.relation(schemaOf(table)).withStoredValues();
  }

  public CatalogSnapshot catalog() {
    return catalog.get();
  }

  String schemaOf(TableDescriptor table) {
    return catalog.get().schemaName(table.schema());
  }

  TableLayout layout(int table) {
    return layouts.apply(table);
  }

  TableStorage storageOf(TableDescriptor table) {
    return storage.storageOf(table);
  }

  /// Returns the number of rows that the current statement has modified.
  public long rowsModifiedByStatement() {
    return currentStatement.modifiedRows;
  }

  /// Returns the transaction itself. A table's keys are reached through {@link #storageOf}.
  StorageTransaction transaction() {
    return transaction;
  }

  public TableReader tables() {
    return tables;
  }

  /// Returns whether the session's replication role is `replica`, which disables foreign keys and
  /// triggers.
  public boolean isReplicaRole() {
    return isReplicaRole(context().session());
  }

  public boolean isReplicaRole(SessionContext session) {
    return (subscribed && suspended.isEmpty()) || ReplicationRole.isReplica(session);
  }

  /// Lets a subscription write as a replica under any role. Functions that it calls do not.
  public void markSubscribed() {
    subscribed = true;
  }

  Isolation isolation() {
    return isolation;
  }

  /// Takes a new snapshot under `READ COMMITTED`. Later reads then also see child rows of the
  /// transactions that the statement waited for on a parent's lock. The caller must not write
  /// anything that it read earlier, because a write is validated against the snapshot that is
  /// current when it is made.
  void refreshSnapshot() {
    if (isolation == Isolation.READ_COMMITTED) {
      transaction.newSnapshot();
    }
  }

  EvaluationContext context() {
    return Objects.requireNonNull(context, "no statement is under way");
  }
}
