package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.privilege.ReplicationRole;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.EntrySource.Manner;
import io.halcyon.sql.type.Carrier;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Changes of rows in one transaction: every one, whatever statement or foreign key makes it, goes
/// through here. Owned by the session's thread.
public final class Changes {
  private final StorageTransaction transaction;
  private final Supplier<CatalogSnapshot> catalog;
  private final LongFunction<TableLayout> layouts;
  private final StoredTables tables;
  private final Isolation isolation;
  private final HeldWrites writes;
  private final Prefetches prefetches;
  private final Deferrals deferrals;
  private final DisplacedEntries displaced;
  private final ForeignKeys foreignKeys = new ForeignKeys(this);
  private final Exclusions exclusions;
  private final MovedRows moved;
  private final Triggers triggers = new Triggers(this);
  // The statements that wait for a function to return, the innermost first.
  private final Deque<StatementChanges> interrupted = new ArrayDeque<>();
  private final Map<Integer, TableWriter> writers = new HashMap<>();
  // How many rows of each table were inserted, changed or removed.
  private final Map<Integer, Long> touched = new TreeMap<>();
  private final Set<Integer> outdated = new HashSet<>();
  private StatementChanges now = new StatementChanges();
  private boolean block;
  private @Nullable EvaluationContext context;

  /// @param catalog as the transaction sees it at the moment
  /// @param layouts of the tables of that catalog
  /// @param rowVersion that the transaction writes rows with
  public Changes(
      StorageTransaction transaction,
      Supplier<CatalogSnapshot> catalog,
      LongFunction<TableLayout> layouts,
      StoredTables tables,
      Isolation isolation,
      Deferrals deferrals,
      IntSupplier rowVersion) {
    this.transaction = transaction;
    this.prefetches = new Prefetches(transaction, tables.locks(), isolation);
    this.writes = new HeldWrites(transaction, tables, prefetches, rowVersion);
    this.exclusions = new Exclusions(this, writes);
    this.moved = new MovedRows(transaction);
    this.catalog = catalog;
    this.layouts = layouts;
    this.tables = tables;
    this.isolation = isolation;
    this.deferrals = deferrals;
    this.displaced = new DisplacedEntries(writes, this::displaced, this::moving);
    tables.locks().changedRows(() -> now.rows);
  }

  private void displaced(Deferrals.Due check) {
    retained().inMemory(Deferrals.DUE_BYTES + check.bytes());
    now.displaced.add(check);
  }

  RetainedRows retained() {
    if (now.retained == null) {
      now.retained = new RetainedRows(transaction, deferrals);
    }
    return now.retained;
  }

  /// Keeps rows of a table, with or without their stored values, until the statement has ended.
  Supplier<Batch> retain(TableDescriptor table, Batch rows) {
    return retained()
        .retain(
            rows,
            () ->
                Lists.map(
                    stored(table).outputs().subList(0, rows.columns().size()), OutputColumn::type));
  }

  /// Returns an empty set for keys of any number of rows, until the statement has ended.
  public SpillingMap keySet() {
    now.keySets.add(new SpillingMap(transaction));
    return now.keySets.getLast();
  }

  /// Fails if so many keys are more than a transaction may write.
  public void requireWritable(long keys) {
    transaction.requireWritable(keys);
  }

  /// Says whether the transaction may have more statements than one.
  public void ofBlock(boolean several) {
    block = several;
  }

  /// Returns whether parents are locked only at the commit, for want of `KEY SHARE`. Under snapshot
  /// isolation a parent that is locked late is a conflict if it has changed at all.
  boolean holdsParentsLate() {
    return block && isolation != Isolation.SNAPSHOT && !transaction.hasLockModes();
  }

  /// A statement begins.
  public void statement(EvaluationContext newContext) {
    context = newContext;
    writers.clear();
    writes.forget();
    now.release();
    now = new StatementChanges();
    foreignKeys.forgetStatement();
  }

  /// As {@link #statement}, of one of several parts: none of them sees what the others change, only
  /// what may not be there twice is looked for among all. What foreign keys do comes at the end.
  ///
  /// @return the ids of the tables whose writes are held back, at any time
  public Set<Integer> statementOfParts(EvaluationContext newContext) {
    statement(newContext);
    writes.hold(newContext.room());
    return now.held;
  }

  /// Returns whether a row was changed by another part of the statement under way.
  ///
  /// @param primaryKey of the row as the statement sees it
  public boolean changedByStatement(byte[] primaryKey) {
    return writes.has(primaryKey);
  }

  /// Returns whether the statement under way is one of several parts.
  public boolean ofParts() {
    return writes.holding();
  }

  /// A statement has made its changes.
  public void statementEnded() {
    statementEnded(() -> {});
  }

  /// @param settled is run when nothing is left of it but to fire triggers
  public void statementEnded(Runnable settled) {
    writes.release();
    now.held.clear();
    for (Runnable due = now.consequences.poll(); due != null; due = now.consequences.poll()) {
      seeLatest();
      due.run();
    }
    now.displaced.forEach(deferrals::runOrKeep);
    now.displaced.clear();
    exclusions.statementEnded();
    foreignKeys.statementEnded();
    if (interrupted.isEmpty()) {
      prefetches.statementEnded();
    }
    settled.run();
    StatementChanges.drain(now.afterRows);
    StatementChanges.drain(now.afterStatement);
    now.release();
  }

  /// Has statements make their changes in the midst of the one under way, as those of a function
  /// do.
  ///
  /// @param beforeWrite is told each table before they write to it; may refuse
  public <R extends @Nullable Object> R interrupt(IntConsumer beforeWrite, Supplier<R> statements) {
    // A function may want to catch the error.
    presumed().forbid();
    StatementChanges outer = now;
    EvaluationContext outerContext = context;
    Runnable held = writes.setAside();
    Runnable checks = foreignKeys.setAside();
    outer.beforeWrite = beforeWrite;
    interrupted.push(outer);
    now = new StatementChanges();
    try {
      return statements.get();
    } finally {
      now.release();
      now = interrupted.pop();
      context = outerContext;
      writers.clear();
      held.run();
      checks.run();
    }
  }

  /// Rows are about to be written.
  ///
  /// @param before as the statement has read them, with their stored values; null for new ones
  /// @throws SqlError 27000 if a function has changed them since: its change would be lost
  private void writing(TableDescriptor table, @Nullable Batch before) {
    if (writes.holding()) {
      catalog.get().partitions().withAncestors(table).forEach(each -> now.held.add(each.id()));
    }
    if (interrupted.isEmpty() && now.overtaken == null) {
      return;
    }
    List<Bytes> keys = new ArrayList<>();
    if (before != null) {
      for (byte[] key : keys(table, IndexDescriptor.PRIMARY, before)) {
        keys.add(new Bytes(Objects.requireNonNull(key)));
      }
    }
    for (int row = 0; before != null && row < keys.size(); row++) {
      if (now.overtaken != null && now.overtaken.contains(keys.get(row).array())) {
        byte[] stored = writes.get(List.of(keys.get(row).array())).getFirst();
        if (stored == null || !RowVersions.sameColumns(stored, TableWriter.stored(before, row))) {
          throw new SqlError(
                  SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                  "tuple to be changed was already modified by an operation triggered by the current command")
              .withHint(
                  "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.");
        }
      }
    }
    for (StatementChanges outer : List.copyOf(interrupted)) {
      if (outer.held.contains(table.id())) {
        throw SqlError.unsupported(
                ("a function that modifies \"%s\" while a MERGE or multi-part statement modifies "
                        + "it")
                    .formatted(table.name()))
            .withHint("Use an AFTER trigger instead.");
      }
      catalog
          .get()
          .partitions()
          .withAncestors(table)
          .forEach(each -> outer.beforeWrite.accept(each.id()));
      for (Bytes key : keys) {
        if (outer.overtaken == null) {
          outer.overtaken = new SpillingMap(transaction);
          outer.keySets.add(outer.overtaken);
        }
        var _ = outer.overtaken.add(key.array());
      }
    }
  }

  private void moving(int table) {
    writing(catalog.get().table(table), null);
    seeLatest();
  }

  /// Returns rows that were just written, with the column from which `RETURNING` reads their
  /// versions.
  ///
  /// @param conflicted whether `ON CONFLICT` has updated them
  public Batch withVersions(Batch rows, boolean conflicted) {
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.add(
        Vector.repeat(
            Carrier.OBJECT, RowVersions.written(writes.rowVersion(), conflicted), rows.size()));
    return new Batch(rows.size(), columns);
  }

  /// Returns what makes the changes that statements ask for.
  public Triggers triggered() {
    return triggers;
  }

  public Exclusions exclusions() {
    return exclusions;
  }

  public Prefetches prefetches() {
    return prefetches;
  }

  public Presumed presumed() {
    return writes.presumed();
  }

  StatementChanges now() {
    return now;
  }

  public Deferrals deferrals() {
    return deferrals;
  }

  /// Says which constraints wait for the commit, and checks what does not any more.
  ///
  /// @param constraints their ids; null for all
  public void setConstraints(
      @Nullable Collection<Integer> constraints, boolean deferred, EvaluationContext newContext) {
    deferrals.set(constraints, deferred);
    if (!deferred) {
      statement(newContext);
      deferrals.run(false);
      foreignKeys.modesChanged();
    }
  }

  /// Returns the tables whose rows were changed so far.
  public Set<Integer> touched() {
    return touched.keySet();
  }

  /// Returns of how many rows of each table that is so far.
  public Map<Integer, Long> counts() {
    if (outdated.isEmpty()) {
      return Map.copyOf(touched);
    }
    Map<Integer, Long> counts = new HashMap<>(touched);
    outdated.forEach(table -> counts.put(table, (long) Integer.MAX_VALUE));
    return counts;
  }

  /// Makes a table {@linkplain #counts count} as changed all over.
  public void outdate(int table) {
    outdated.add(table);
  }

  private void count(TableDescriptor table, Counter kind, Batch rows) {
    tables.counts().wrote(table, kind, rows.size());
    now.rows += rows.size();
    loaded(table, rows.size());
  }

  /// Rows of a table were written beside the transaction.
  public void loaded(TableDescriptor table, long rows) {
    catalog
        .get()
        .partitions()
        .withAncestors(table)
        .forEach(each -> touched.merge(each.id(), rows, Long::sum));
  }

  /// Sees to it that rows which are loaded meet the table's foreign keys.
  ///
  /// @return how many checks must be remembered until the statement or the transaction ends
  public int checkForeignKeys(TableDescriptor table, Batch rows) {
    return foreignKeys.childrenLoaded(table, rows);
  }

  /// Returns whether anything waits for the commit.
  public boolean anyDeferred() {
    return deferrals.any() || foreignKeys.anyDeferred();
  }

  /// The transaction is about to commit: does all that waits for it.
  public void committing(EvaluationContext newContext) {
    statement(newContext);
    deferrals.run(true);
    foreignKeys.committing();
  }

  /// Inserts rows, as wide as the table; no trigger fires.
  public void insert(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      tables.router().requireAccepted(table, rows, context());
      writing(table, null);
      prefetches.withParents(
          () -> foreignKeys.parentRows(table, rows), () -> writer(table).insert(rows));
      count(table, Counter.INSERTED, rows);
      exclusions.rowsCame(table, null, rows);
      foreignKeys.childrenCame(table, null, rows);
    }
  }

  /// Makes an update or a deletion of one row that is {@linkplain Presumed presumed} to be there.
  ///
  /// @return false if its rows have to be read; nothing was done then
  public boolean unread(BoundChange change, TableDescriptor table) {
    boolean done =
        !table.partitioned()
            && table.partition() == null
            && presumed().row(change, layouts.apply(table.id()), catalog.get(), context());
    if (done) {
      touched.merge(table.id(), 1L, Long::sum);
      tables.counts().lookedUp(table, IndexDescriptor.PRIMARY, 1, 1);
      tables
          .counts()
          .wrote(
              table, change instanceof BoundChange.Delete ? Counter.DELETED : Counter.UPDATED, 1);
    }
    return done;
  }

  /// Makes the entries of one index for rows that are there.
  public void fillIndex(TableDescriptor table, int index, Batch rows, EvaluationContext with) {
    new TableWriter(writes, layouts.apply(table.id()), schemaOf(table), with).fill(index, rows);
  }

  /// Requires that rows have values where they must, and meet the table's conditions.
  public void requireValid(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      writer(table).check(rows);
      tables.router().requireAccepted(table, rows, context());
    }
  }

  /// Writes rows of a table that has become another one, under keys that nothing is under yet. Its
  /// conditions and foreign keys are left alone.
  public void rewrite(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      writer(table).rewrite(rows);
    }
  }

  /// Notes that rows must meet a foreign key when the statement ends.
  void checkForeignKey(TableDescriptor table, ForeignKeyDescriptor key, Batch rows) {
    foreignKeys.validate(table, key, rows);
  }

  /// Replaces rows.
  ///
  /// @param before with their stored values
  void update(TableDescriptor table, Batch before, Batch after) {
    if (before.size() > 0) {
      tables.router().requireAccepted(table, after, context());
      writing(table, before);
      writer(table).update(before, after, () -> changingKeys(table, before, after));
      count(table, Counter.UPDATED, before);
      exclusions.rowsCame(table, before, after);
      foreignKeys.childrenCame(table, before, after);
      parentsWent(table, before, after);
    }
  }

  /// Rows whose key columns change need the strongest lock, and may move to another primary key.
  private void changingKeys(TableDescriptor table, Batch before, Batch after) {
    TableLayout layout = layout(table.id());
    int[] rows =
        IntStream.range(0, before.size())
            .filter(row -> layout.changesKey(before, after, row))
            .toArray();
    if (rows.length > 0) {

      List<byte[]> keys = layout.primaryKeys(before.select(rows, rows.length));
      transaction.upgradeLocks(keys);
      moved.record(table, keys, layout.primaryKeys(after.select(rows, rows.length)));
    }
  }

  private void parentsWent(TableDescriptor table, Batch before, @Nullable Batch after) {
    referencedChanged(table, before, after);
    for (TableDescriptor ancestor : catalog.get().partitions().ancestors(table)) {
      ColumnMapping mapping = new ColumnMapping(ancestor, table);
      referencedChanged(
          ancestor, mapping.toTable(before), after == null ? null : mapping.toTable(after));
    }
  }

  /// Schedules the checks and actions of the foreign keys that name a table.
  ///
  /// @param after null if the rows are gone
  void referencedChanged(TableDescriptor table, Batch before, @Nullable Batch after) {
    if (catalog.get().referring(table.id()).isEmpty() || asReplica()) {
      return;
    }
    // Not at once: the statement may have read rows that this changes, and be yet to write them.
    Supplier<Batch> old = retain(table, before);
    Supplier<Batch> changed = after == null ? null : retain(table, after);
    now.consequences.add(() ->
        now.cascade(() ->
            foreignKeys.parentsWent(table, old.get(), changed == null ? null : changed.get())));
  }

  /// Removes rows.
  ///
  /// @param rows with their stored values
  void delete(TableDescriptor table, Batch rows) {
    if (rows.size() > 0) {
      remove(table, rows);
      parentsWent(table, rows, null);
    }
  }

  /// Removes rows that move to another partition. Foreign keys to them are left to the caller.
  void moveOut(TableDescriptor table, Batch rows) {
    remove(table, rows);
    moved.record(
        table, layout(table.id()).primaryKeys(rows), Collections.nCopies(rows.size(), new byte[0]));
  }

  private void remove(TableDescriptor table, Batch rows) {
    writing(table, rows);
    transaction.upgradeLocks(layout(table.id()).primaryKeys(rows));
    writer(table).delete(rows);
    count(table, Counter.DELETED, rows);
  }

  /// Has a foreign key change rows as their table's owner, whose code its defaults, checks and
  /// trigger conditions are. A table without a recorded owner lends its expressions no privileges.
  void asOwnerOf(TableDescriptor table, Runnable change) {
    EvaluationContext own = context();
    SessionContext session = own.session();
    RoleDescriptor owner = catalog.get().owner(table.id());
    boolean recorded = table.temporary() || owner.owns().contains(table.id());
    if (!recorded || owner.name().equals(session.user())) {
      change.run();
      return;
    }
    try {
      var _ =
          session
              .services()
              .runAs(
                  owner.name(),
                  session,
                  ofOwner -> {
                    context = own.in(ofOwner);
                    writers.clear();
                    change.run();
                    return true;
                  });
    } finally {
      context = own;
      writers.clear();
    }
  }

  /// Sets columns of rows to constants.
  void update(TableDescriptor table, Batch before, Map<Integer, @Nullable Object> set) {
    List<Vector> columns = new ArrayList<>(before.columns().subList(0, table.columns().size()));
    set.forEach((ordinal, value) ->
        columns.set(
            ordinal,
            Vector.repeat(table.columns().get(ordinal).sqlType().carrier(), value, before.size())));
    triggers.statement(table, Event.UPDATE, set.keySet());
    var _ =
        triggers.update(table, before, new Batch(before.size(), columns), set.keySet(), _ -> {});
  }

  @Nullable Object defaultOf(TableDescriptor table, int ordinal) {
    BoundExpression value = layouts.apply(table.id()).defaults().get(ordinal);
    if (value == null) {
      return null;
    }
    return CompiledExpression.value(value, context());
  }

  /// Returns the keys of an index for rows; null where a row has no entry.
  public List<byte @Nullable []> keys(TableDescriptor table, int index, Batch rows) {
    return table.partitioned() && index == IndexDescriptor.PRIMARY
        ? new PartitionedWrites(this, table).primaryKeys(rows)
        : writer(table).keys(index, rows);
  }

  /// The same of a unique index, null also where NULLs keep a row from conflicting with any.
  public List<byte @Nullable []> uniqueKeys(TableDescriptor table, int index, Batch rows) {
    return writer(table).uniqueKeys(index, rows);
  }

  /// Returns the values of entries as they are by now; null for what is absent.
  public List<byte @Nullable []> entries(List<byte[]> keys) {
    return writes.get(keys);
  }

  /// Returns the rows of entries that are there, in their order, with their stored values.
  ///
  /// @param keys of entries of a unique index
  public Batch rowsAt(TableDescriptor table, int index, List<byte[]> keys, EvaluationContext with) {
    TableLayout layout = layouts.apply(table.id());
    RelationDescriptor relation = stored(table);
    TableAccess access = TableAccess.whole(relation, List.of(), Long.MAX_VALUE);
    List<KeyRange> points = KeyRange.points(keys);
    tables.counts().lookedUp(table, index, 0, keys.size());
    EntrySource entries =
        new EntrySource(transaction, points, Manner.ALL, tables.locks().ofKeys(keys.size()));
    RowSource rows =
        tables.locking(
            layout.indexNumbered(index).entries(),
            entries,
            access.locking(TableAccess.RowLock.CHANGE),
            with);
    return Batches.concat(Gathered.from(rows, Long.MAX_VALUE, with.room()), relation.outputs());
  }

  /// Returns the statement's writer of a table, another one if the table has changed since.
  private TableWriter writer(TableDescriptor table) {
    TableLayout layout = layouts.apply(table.id());
    touched.putIfAbsent(table.id(), 0L);
    return Objects.requireNonNull(
        writers.compute(
            table.id(),
            (_, known) ->
                known != null && known.layout().equals(layout)
                    ? known
                    : new TableWriter(writes, displaced, layout, schemaOf(table), context())));
  }

  /// Returns a table with the stored values of its rows as one column more.
  public RelationDescriptor stored(TableDescriptor table) {
    return table.relation(schemaOf(table)).withStoredValues();
  }

  CatalogSnapshot catalog() {
    return catalog.get();
  }

  String schemaOf(TableDescriptor table) {
    return catalog.get().schemaName(table.schema());
  }

  TableLayout layout(int table) {
    return layouts.apply(table);
  }

  StorageTransaction transaction() {
    return transaction;
  }

  StoredTables tables() {
    return tables;
  }

  /// Returns whether the statement under way pays no heed to foreign keys and triggers.
  public boolean asReplica() {
    return ReplicationRole.isReplica(context().session());
  }

  Isolation isolation() {
    return isolation;
  }

  /// Under READ COMMITTED what is read from here on is what is committed by now: also the children
  /// of those for whose parent the statement has waited. Nothing that was read before may still be
  /// written, for a write is checked against the snapshot of its time.
  void seeLatest() {
    if (isolation == Isolation.READ_COMMITTED) {
      transaction.newSnapshot();
    }
  }

  EvaluationContext context() {
    return Objects.requireNonNull(context, "no statement is under way");
  }
}
