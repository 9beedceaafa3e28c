package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.lock.MetadataLocks;
import io.halcyon.sql.storage.Savepoints;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Ends the locks of `LOCK TABLE` and of cached tables' writes with their savepoint
/// (docs/internals/catalog-and-ddl.md#metadata-locks). Owned by the session's thread.
final class TableLockSavepoints {
  private final EngineTransaction transaction;
  private final ExclusiveMetadataLocks exclusiveLocks;
  private final Savepoints<State> savepoints = new Savepoints<>();

  private record State(
      int ddlStatements,
      int tableLockCount,
      int exclusionCount,
      int exclusiveMark,
      Set<Integer> sharedLocks,
      Set<Integer> written,
      Set<Integer> cachedWrites) {}

  TableLockSavepoints(EngineTransaction transaction, ExclusiveMetadataLocks exclusiveLocks) {
    this.transaction = transaction;
    this.exclusiveLocks = exclusiveLocks;
  }

  void savepoint(String name) {
    if (!name.equals(DdlSerializer.SAVEPOINT)) {
      savepoints.add(
          name,
          new State(
              transaction.catalog().ddlStatements(),
              transaction.explicitLocks().tableLockCount(),
              transaction.explicitLocks().exclusionCount(),
              exclusiveLocks.mark(),
              transaction.schemaBound().sharedLocks().needed(),
              transaction.schemaBound().dependencies().written(),
              transaction.cachedWrites().written()));
    }
  }

  void release(String name) {
    if (!name.equals(DdlSerializer.SAVEPOINT)) {
      savepoints.release(name);
    }
  }

  /// Must precede the rollback of the {@link DdlSerializer}, whose locks keep other DDL from taking
  /// a table between its exclusive and its shared lock.
  void rollbackTo(String name) {
    if (name.equals(DdlSerializer.SAVEPOINT)) {
      return;
    }
    State saved = savepoints.backTo(name);
    transaction.cachedWrites().rollbackTo(saved.cachedWrites());
    boolean locked =
        saved.exclusiveMark() != exclusiveLocks.mark()
            || saved.tableLockCount() != transaction.explicitLocks().tableLockCount();
    // The commit still validates what DDL has read, so the writers of its tables must go on
    // waiting.
    if (locked && saved.ddlStatements() == transaction.catalog().ddlStatements()) {
      releaseSince(saved);
    }
  }

  private void releaseSince(State saved) {
    SchemaBoundTransaction schema = transaction.schemaBound();
    UsedTables dependencies = schema.dependencies();
    CatalogSnapshot catalog = transaction.catalog().stored();
    transaction.explicitLocks().dropExclusionsAfter(saved.exclusionCount());
    // A trigger's write of a cached table waits without the serializer. It could get in between,
    // and
    // invalidate the foreign key checks that were made in the cache.
    List<Integer> released =
        exclusiveLocks.releaseSince(
            saved.exclusiveMark(),
            lockId ->
                saved.written().contains(MetadataLocks.table(lockId))
                    && catalog.find(MetadataLocks.table(lockId)) instanceof TableDescriptor table
                    && table.cached());
    Set<Integer> shared = new HashSet<>(saved.sharedLocks());
    for (int table : MetadataLocks.tables(released)) {
      if (!saved.written().contains(table)) {
        dependencies.forgetWrites(table);
      }
      if (dependencies.isUsed(table)) {
        shared.add(table);
      }
    }
    // What statements have used stays locked, because the commit validates it.
    for (int lockId : schema.sharedLocks().needed()) {
      int table = MetadataLocks.table(lockId);
      if (!(catalog.find(table) instanceof TableDescriptor)
          || (MetadataLocks.isWriterLock(lockId)
              ? dependencies.isWritten(table)
              : dependencies.isUsed(table))) {
        shared.add(lockId);
      }
    }
    shared.removeIf(lockId -> exclusiveLocks.holds(List.of(lockId)));
    schema.sharedLocks().replace(shared, !schema.hasValidLease());
  }
}
