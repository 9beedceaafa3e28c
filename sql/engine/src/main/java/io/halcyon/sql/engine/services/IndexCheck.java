package io.halcyon.sql.engine.services;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.table.backfill.IndexEntries;
import java.util.function.BiFunction;

/// Runs `bt_index_check`: compares an index with its table in a current snapshot of committed data.
record IndexCheck(
    TransactionFactory transactions,
    int database,
    DisplayNames names,
    BiFunction<CatalogSnapshot, TableDescriptor, SessionContext> sandboxes,
    Runnable checkCancelled) {
  /// @throws SqlError if they differ, or the user does not own the table
  void run(long oid, PrivilegeChecker privilegeChecker) {
    EngineTransaction reader = transactions.beginReadOnlyWithoutLease(database);
    try {
      CatalogSnapshot committed = reader.snapshot();
      TableDescriptor table = DdlDeparser.tableOfIndex(oid, committed);
      if (table == null) {
        throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "\"%s\" is not a committed index".formatted(names.relationName(oid)));
      }
      privilegeChecker.requireOwner(table.id());
      int index = Lists.filter(table.indexes(), each -> each.id() == oid).getFirst().number();
      SessionContext sealed = sandboxes.apply(committed, table);
      new IndexEntries(
              reader.layout(table.id()),
              index,
              committed.schemaName(table.schema()),
              Executor.contextWithoutTables(sealed))
          .check(reader.storage(), checkCancelled);
    } finally {
      reader.end();
    }
  }
}
