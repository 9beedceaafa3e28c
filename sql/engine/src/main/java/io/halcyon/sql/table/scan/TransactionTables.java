package io.halcyon.sql.table.scan;

import io.halcyon.core.command.Command;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the readers and writers of tables need of their transaction. The defaults are those of a
/// job's transaction, which has no session and reads all tables from the shards.
@FunctionalInterface
public interface TransactionTables {
  /// Returns the transaction itself, for its snapshot and for keys of no table.
  StorageTransaction storage();

  /// Returns where the transaction finds a table's rows: in its session, the cache or the shards.
  default TableStorage storageOf(TableDescriptor table) {
    return storage();
  }

  /// Returns whether other transactions can see a table's storage.
  default boolean isStorageShared(TableDescriptor table) {
    return false;
  }

  /// Returns whether the transaction is known to write nothing.
  default boolean writesNothing() {
    return false;
  }

  /// Returns what begins the separate snapshot of a {@link
  /// io.halcyon.sql.execute.SkipLockedSearch}; null unless a new snapshot shows the table as this
  /// transaction would see it now.
  default @Nullable Supplier<StorageTransaction> sideSnapshots(int table) {
    return null;
  }

  /// Is called before a query locks rows, and may throw an `SqlError`.
  default void onLockingClause(LockStrength strength) {}

  /// Returns the command with which the running statement began.
  default long statementCommand() {
    return Command.LATEST;
  }

  /// Runs part of the running statement as a command of its own, which sees the earlier parts.
  default void runAsNewCommand(Runnable work) {
    work.run();
  }

  /// Returns whether a table counts against a limit on stored bytes.
  default boolean isMetered(TableDescriptor table) {
    return false;
  }

  /// Is told by how many bytes a write changes the size of such a table, and may throw an
  /// `SqlError`.
  default void onGrowth(TableDescriptor table, long bytes) {}

  /// Returns the number of rows that the current statement has modified.
  default long rowsModifiedByStatement() {
    return 0;
  }

  /// Returns whether the current statement has several parts.
  default boolean isInMultiPartStatement() {
    return false;
  }
}
