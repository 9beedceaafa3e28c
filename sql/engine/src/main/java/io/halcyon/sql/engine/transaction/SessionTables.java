package io.halcyon.sql.engine.transaction;

import io.halcyon.core.command.Command;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageCharge;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses for each table whether a session's transaction finds its rows in the session, in the
/// cache or at the shards. Owned by the session's thread.
public final class SessionTables implements DdlTransaction.Storages {
  private final EngineTransaction transaction;
  // Created lazily; a query needs none.
  private @Nullable StorageCharge charge;

  SessionTables(EngineTransaction transaction) {
    this.transaction = transaction;
  }

  /// Returns the growth of stored data by this transaction.
  StorageCharge charge() {
    if (charge == null) {
      TransactionCatalog catalog = transaction.catalog();
      charge =
          new StorageCharge(
              transaction.statistics().meter(),
              catalog::stored,
              catalog::snapshot,
              catalog.edit()::hasChanges);
    }
    return charge;
  }

  /// Runs the commit if the transaction's growth is within the limits, and returns its timestamp.
  long commitWithinLimits(LongSupplier commit) {
    if (charge == null) {
      return commit.getAsLong();
    }
    charge.require();
    long at = commit.getAsLong();
    charge.onCommitted();
    return at;
  }

  /// Called when the transaction has ended.
  void close() {
    if (charge != null) {
      charge.close();
    }
  }

  @Override
  public boolean isMetered(TableDescriptor table) {
    return charge().isLimited(table);
  }

  /// Returns whether a table is known to be below its limits on stored bytes. Never blocks.
  public boolean hasRoom(TableDescriptor table) {
    return charge().hasRoom(table);
  }

  @Override
  public void onGrowth(TableDescriptor table, long bytes) {
    charge().add(table, bytes);
  }

  @Override
  public StorageTransaction storage() {
    return transaction.storage();
  }

  /// Only a serializable transaction needs a separate snapshot, because only it validates its scans
  /// and advances its snapshot to the rows that it locks.
  @Override
  public @Nullable Supplier<StorageTransaction> sideSnapshots(int table) {
    boolean allowed =
        transaction.mode().isolation() == TransactionMode.Isolation.SERIALIZABLE
            && !transaction.catalog().hasBegunDdl()
            && transaction.allowsConcurrentWriters(table);
    return allowed
        ? () -> transaction.engineStorage().beginForClient(TransactionMode.READ_ONLY_SNAPSHOT)
        : null;
  }

  @Override
  public TableStorage storageOf(TableDescriptor table) {
    if (table.temporary()) {
      return temporaryRows();
    }
    // Without `cached` or in new storage, the transaction's own DDL raises the table's version.
    return table.cached() && transaction.catalog().hasCommittedStorage(table)
        ? new CachedTable(
            table, storage(), transaction.schemaBound(), transaction.cachedWrites()::lock)
        : storage();
  }

  private TemporaryRows temporaryRows() {
    return transaction.temporary().rows().in(storage().commands());
  }

  @Override
  public void drop(TableDescriptor table) {
    if (table.temporary()) {
      temporaryRows().drop(table.storage(), 0);
    } else {
      StorageIdAllocator.drop(storage(), table);
    }
  }

  @Override
  public void drop(TableDescriptor table, IndexDescriptor index) {
    if (table.temporary()) {
      temporaryRows().drop(table.storage(), index.number());
    } else {
      StorageIdAllocator.drop(storage(), table, index);
    }
  }

  @Override
  public boolean isStorageShared(TableDescriptor table) {
    return !table.temporary() && transaction.catalog().hasCommittedStorage(table);
  }

  @Override
  public boolean writesNothing() {
    return transaction.mode().readOnly() || transaction.statementStack().isImplicitQuery();
  }

  @Override
  public long statementCommand() {
    StatementStack stack = transaction.statementStack();
    return stack.isEmpty() ? Command.LATEST : stack.innermost().firstCommand;
  }

  @Override
  public void runAsNewCommand(Runnable work) {
    if (transaction.statementStack().isEmpty()) {
      work.run();
    } else {
      transaction.statementStack().runAsNewCommand(work);
    }
  }

  @Override
  public long rowsModifiedByStatement() {
    return transaction.tableModifier().rowsModifiedByStatement();
  }

  @Override
  public boolean isInMultiPartStatement() {
    return transaction.tableModifier().isMultiPart();
  }

  @Override
  public void onLockingClause(LockStrength strength) {
    transaction.explicitLocks().onLockingClause(strength);
  }
}
