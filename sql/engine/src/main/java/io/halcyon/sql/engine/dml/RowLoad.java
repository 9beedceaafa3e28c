package io.halcyon.sql.engine.dml;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.backfill.IndexLoad;
import io.halcyon.sql.table.backfill.StorageCopy;
import io.halcyon.sql.table.write.TableLoad;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes rows to storage that no committed catalog references: a table that the transaction has
/// created or truncated, an index that it is building, or the replacement of an empty table. A few
/// rows are written in the transaction as usual. Many rows are bulk-loaded outside it under a new
/// storage id, which becomes visible when the transaction commits its catalog change
/// (docs/adr/0025). New rows that outgrow a colocated table continue in spread storage. Owned by
/// the session's thread.
public final class RowLoad implements AutoCloseable {
  /// With fewer rows, a bulk load is not worth its two round trips.
  public static final int ROWS_MIN = 5_000;

  /// The same for an inverted index, in which a row has many entries.
  private static final int INVERTED_ROWS_MIN = ROWS_MIN / 10;

  /// Replacing an empty table is DDL, which may abort other transactions. It is therefore used only
  /// for loads that would hardly fit into a transaction.
  private static final int ROWS_MIN_TO_REPLACE = 100_000;

  /// This many bytes start a bulk load, however few the rows are.
  public static final long BUFFERED_BYTES_MAX = 16 << 20;

  /// The memory needed to remember a row's foreign key and look up its parent at the end.
  private static final int CHECK_BYTES = 256;

  private record BufferedBatch(Batch rows, UnaryOperator<SqlError> explain) {}

  private enum Purpose {
    INSERT,
    REPLACE,
    REWRITE,
    MATERIALIZE,
    FILL_INDEX
  }

  private final EngineTransaction transaction;
  private final Storage storage;
  private final int table;
  private final int index;
  private final EvaluationContext context;
  private final Purpose purpose;

  private boolean mayLoad;
  // The rows buffered until there are enough for a bulk load.
  private List<BufferedBatch> buffered = new ArrayList<>();
  private int count;
  private long bytes;
  // At most one is set, once the bulk load has begun.
  private @Nullable TableLoad inserts;
  private @Nullable IndexLoad indexes;
  private boolean hasWrittenRun;
  private long chargedBytes;

  /// Whether the load may leave its colocation group.
  private boolean maySpread;

  private RowLoad(
      EngineTransaction transaction,
      Storage storage,
      int table,
      int index,
      EvaluationContext context,
      Purpose purpose) {
    this.transaction = transaction;
    this.storage = storage;
    this.table = table;
    this.index = index;
    this.context = context;
    this.purpose = purpose;
    this.mayLoad = mayLoad(transaction, transaction.snapshot().table(table));
  }

  /// A transaction sees its loaded rows and the shadow storage record only if its snapshot can
  /// advance.
  static boolean mayLoad(EngineTransaction transaction, TableDescriptor table) {
    return !table.temporary()
        && transaction.mode().isolation() == TransactionMode.Isolation.SERIALIZABLE;
  }

  /// Returns whether a number of rows or bytes is worth a bulk load.
  static boolean isWorthLoading(long rows, long bytes) {
    return rows >= ROWS_MIN || bytes >= BUFFERED_BYTES_MAX;
  }

  /// Returns a load that inserts rows into an empty table.
  public static RowLoad inserting(
      EngineTransaction transaction, Storage storage, int table, EvaluationContext context) {
    return new RowLoad(
        transaction, storage, table, IndexDescriptor.PRIMARY, context, Purpose.INSERT);
  }

  /// Returns a load that inserts rows into a table, or null. The table must be new or appear empty,
  /// no function may run between its rows, and it must have no deferred unique constraint and no
  /// exclusion constraint.
  static @Nullable RowLoad ifEmpty(
      EngineTransaction transaction, TableDescriptor table, EvaluationContext context) {
    RowLoad load = candidate(transaction, table, context);
    // A load gives the table new storage, and a cursor's function may write to the table.
    return load != null && transaction.materializeCursors()
        ? candidate(transaction, table, context)
        : load;
  }

  private static @Nullable RowLoad candidate(
      EngineTransaction transaction, TableDescriptor table, EvaluationContext context) {
    Routines routines = transaction.snapshot().routines();
    if (table.partitioned()
        || (Lists.any(table.triggers(), TriggerDescriptor::enabled)
            && !transaction.tableModifier().isReplicaRole(context.session()))
        || Lists.any(table.indexes(), transaction.tableModifier().deferredConstraints()::isDeferred)
        || Lists.any(table.indexes(), IndexDescriptor::excludes)
        || routines.dependOnOrder(UserCalls.in(transaction.layout(table.id()).defaults()))
        || routines.dependOnOrder(routines.ofRowExpressions(table))
        || transaction.statementStack().isSnapshotPinned()) {
      return null;
    }
    Storage storage = transaction.engineStorage();
    if (transaction.isFresh(table)) {
      return inserting(transaction, storage, table.id(), context);
    }
    // Read outside the transaction, so that concurrent small loads do not conflict on this scan.
    boolean empty =
        !table.temporary()
            && !transaction.tableModifier().modifiedTables().contains(table.id())
            && storage.readSnapshot(snapshot -> isEmpty(table, snapshot));
    return empty
        ? new RowLoad(
            transaction, storage, table.id(), IndexDescriptor.PRIMARY, context, Purpose.REPLACE)
        : null;
  }

  /// Returns whether a table that is not partitioned has no rows.
  public static boolean isEmpty(TableDescriptor table, StorageReads reader) {
    byte[] start = new KeyEncoder().tablePrefix(table.storage(), IndexDescriptor.PRIMARY).toBytes();
    byte[] end = Objects.requireNonNull(StoredKey.prefixEnd(start));
    StorageReads.ScanPage page =
        reader.scan(new StorageReads.ScanRequest(start, end, null, 1, false));
    return page.keys().isEmpty() && !page.more();
  }

  /// Returns a load that fills the new, empty storage of a rewritten table. It checks neither
  /// constraints nor foreign keys.
  public static RowLoad rewriting(
      EngineTransaction transaction, Storage storage, int table, EvaluationContext context) {
    return new RowLoad(
        transaction, storage, table, IndexDescriptor.PRIMARY, context, Purpose.REWRITE);
  }

  /// Like {@link #rewriting}, for the rows of a query. They are published as inserts.
  static RowLoad materializing(
      EngineTransaction transaction, Storage storage, int table, EvaluationContext context) {
    return new RowLoad(
        transaction, storage, table, IndexDescriptor.PRIMARY, context, Purpose.MATERIALIZE);
  }

  /// Returns a load that writes the entries of an empty index.
  public static RowLoad filling(
      EngineTransaction transaction,
      Storage storage,
      int table,
      int index,
      EvaluationContext context) {
    return new RowLoad(transaction, storage, table, index, context, Purpose.FILL_INDEX);
  }

  /// Adds rows that have all of the table's columns.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void add(Batch rows) {
    add(rows, UnaryOperator.identity());
  }

  /// @param explain adds context to the error if these rows cannot be written, in this call or a
  ///   later one
  void add(Batch given, UnaryOperator<SqlError> explain) {
    Batch rows =
        purpose == Purpose.REWRITE || purpose == Purpose.FILL_INDEX
            ? given
            : transaction
                .tableModifier()
                .rows()
                .withOrderedKeys(transaction.snapshot().table(table), given, context.session());
    if (inserts != null || indexes != null || !mayLoad) {
      write(new BufferedBatch(rows, explain));
      return;
    }
    buffered.add(new BufferedBatch(rows, explain));
    count += rows.size();
    bytes += SizeEstimator.of(rows);
    boolean replaces = purpose == Purpose.REPLACE;
    if (count < rowsMin() && bytes < BUFFERED_BYTES_MAX) {
      return;
    }
    if (!replaces || tryDropEmptyStorage()) {
      begin();
    } else {
      mayLoad = false;
      writeBuffered();
    }
  }

  private int rowsMin() {
    return switch (purpose) {
      case REPLACE -> ROWS_MIN_TO_REPLACE;
      case FILL_INDEX ->
          transaction.layout(table).indexNumbered(index).index().inverted()
              ? INVERTED_ROWS_MIN
              : ROWS_MIN;
      case INSERT, REWRITE, MATERIALIZE -> ROWS_MIN;
    };
  }

  /// Drops the table's storage if it is empty, and returns whether it was. The commit validates
  /// that it is still empty.
  private boolean tryDropEmptyStorage() {
    TableDescriptor before = transaction.snapshot().table(table);
    if (!isEmpty(before, transaction.storage())) {
      return false;
    }
    transaction.catalog().beginDdl();
    transaction.edit().put(before.next());
    transaction.storages().drop(before);
    return true;
  }

  private void writeBuffered() {
    List<BufferedBatch> pending = buffered;
    buffered = new ArrayList<>();
    pending.forEach(this::write);
  }

  private void write(BufferedBatch pending) {
    try {
      if (inserts != null) {
        write(pending.rows(), inserts);
        onLoaded(inserts.bytes());
      } else if (indexes != null) {
        write(pending.rows(), indexes);
        onLoaded(indexes.bytes());
      } else {
        write(pending.rows());
      }
    } catch (SqlError e) {
      throw pending.explain().apply(e);
    }
  }

  private void onLoaded(long loadedBytes) {
    long added = loadedBytes - chargedBytes;
    chargedBytes = loadedBytes;
    transaction.storages().onGrowth(transaction.snapshot().table(table), added);
    spreadIfDue(loadedBytes);
  }

  private void write(Batch rows) {
    TableDescriptor current = transaction.snapshot().table(table);
    switch (purpose) {
      case INSERT, REPLACE ->
          transaction.tableModifier().rows().insertWithoutTriggers(current, rows);
      case REWRITE -> transaction.tableModifier().rows().rewrite(current, rows);
      case MATERIALIZE -> {
        transaction.tableModifier().rows().rewrite(current, rows);
        transaction.tableModifier().changes().onRows(transaction.layout(table), null, rows);
      }
      case FILL_INDEX ->
          transaction.tableModifier().rows().fillIndex(current, index, rows, context);
    }
  }

  private void write(Batch rows, TableLoad to) {
    TableDescriptor current = transaction.snapshot().table(table);
    transaction.tables().router().requireAccepted(current, rows, context);
    to.insert(rows);
    checkForeignKeys(current, rows);
    transaction.tables().counts().wrote(current, Counter.INSERTED, rows.size());
    transaction.tableModifier().recordBulkLoad(current, rows.size());
  }

  private void write(Batch rows, IndexLoad to) {
    to.add(rows);
    if (purpose != Purpose.FILL_INDEX) {
      transaction.tableModifier().recordBulkLoad(transaction.snapshot().table(table), rows.size());
    }
    if (to.isFull()) {
      writeRun(to);
    }
  }

  private void writeRun(IndexLoad from) {
    hasWrittenRun =
        storage.readSnapshot(earlier -> {
          earlier.markBulk();
          from.writeRun(
              transaction.storage(),
              hasWrittenRun ? earlier : null,
              transaction.timeout()::requireUncancelled);
          return true;
        });
  }

  private void checkForeignKeys(TableDescriptor current, Batch rows) {
    int left = transaction.tableModifier().checkForeignKeys(current, rows);
    // The pending checks refer to the present storage. The table then spreads after the commit.
    maySpread &= left == 0;
    try {
      transaction.shadowStorage().reserve((long) left * CHECK_BYTES);
    } catch (SqlError e) {
      throw e.withHint(
          ("Too many rows of \"%s\" reference rows that are not loaded yet: add the foreign "
                  + "key after the load.")
              .formatted(current.name()));
    }
  }

  private void begin() {
    transaction.storage().markBulk();
    TableDescriptor before = transaction.snapshot().table(table);
    int number = StorageIdAllocator.allocateShadow(storage, before.location());
    TableDescriptor after =
        index == IndexDescriptor.PRIMARY
            ? purpose == Purpose.REWRITE ? before.rewrittenInto(number) : before.stored(number)
            : before.changingIndex(index, filled -> filled.storedUnder(number));
    maySpread =
        purpose != Purpose.REWRITE
            && purpose != Purpose.FILL_INDEX
            && after.colocated()
            && after.placement().mode() == Placement.Mode.AUTO
            && !Lists.any(after.foreignKeys(), key -> key.table() == table);
    loadInto(after, number);
    writeBuffered();
  }

  /// Copies what was loaded to spread storage, and continues there, once it has reached the limit.
  private void spreadIfDue(long loadedBytes) {
    if (!maySpread || loadedBytes < transaction.colocatedLoadBytesMax()) {
      return;
    }
    maySpread = false;
    if (inserts != null) {
      inserts.finish();
    } else if (indexes != null) {
      writeRun(indexes);
      indexes.close();
    }
    TableDescriptor before = transaction.snapshot().table(table);
    int number = StorageIdAllocator.allocateShadow(storage, StorageLocation.SPREAD);
    transaction.shadowStorage().add(number);
    Runnable heartbeat = transaction.timeout()::requireUncancelled;
    ProcessMemory memory = transaction.shadowStorage().processMemory();
    try (StorageCopy copy =
        new StorageCopy(
            storage, before, number, storage.load(), memory, () -> Long.MAX_VALUE, heartbeat)) {
      copy.copyAll(heartbeat);
    }
    StorageIdAllocator.abandon(storage, before.storage());
    TableMove move =
        new TableMove(
            TableMove.Cause.SIZE,
            "a bulk load passed the size limit",
            transaction.timeout().clock().millis());
    loadInto(before.stored(number).withLastMove(move), number);
  }

  private void loadInto(TableDescriptor after, int number) {
    transaction.shadowStorage().add(number);
    transaction.edit().put(after);
    transaction.catalogChanged();
    TableLayout layout = transaction.layout(table);
    String schema = transaction.snapshot().schemaName(after.schema());
    ProcessMemory memory = transaction.shadowStorage().processMemory();
    if (inserts != null) {
      inserts.continueIn(layout);
    } else if (purpose == Purpose.INSERT || purpose == Purpose.REPLACE) {
      inserts =
          new TableLoad(
              storage, layout, schema, context, memory, transaction.timeout()::requireUncancelled);
    } else {
      List<Integer> numbers =
          purpose != Purpose.FILL_INDEX
              ? Lists.map(after.indexes(), IndexDescriptor::number)
              : List.of(index);
      var loaded = new IndexLoad.Indexes(layout, schema, numbers, Set.of());
      chargedBytes = 0;
      indexes = new IndexLoad(storage, storage.load(), memory, loaded, context);
    }
  }

  /// Writes the remaining rows, and waits until all are stored.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void finish() {
    if (inserts != null) {
      inserts.finish();
    } else if (indexes != null) {
      writeRun(indexes);
    } else {
      writeBuffered();
      return;
    }
    transaction.catalog().advanceSnapshot();
    if (inserts != null || purpose == Purpose.MATERIALIZE) {
      transaction.tableModifier().changes().onLoad(transaction.snapshot().table(table));
    }
  }

  @Override
  public void close() {
    if (inserts != null) {
      inserts.close();
    }
    if (indexes != null) {
      indexes.close();
    }
  }
}
