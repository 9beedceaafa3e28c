package io.halcyon.sql.engine.dml;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.table.write.UniqueCheck;
import io.halcyon.sql.value.Batch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How a DML statement writes its rows. {@link BlindWritePlanner} chooses it, and {@link
/// DmlStatementRunner} carries it out.
sealed interface WritePlan {
  WritePlan READ_FIRST = new ReadAndWrite(UniqueCheck.IMMEDIATE);

  /// Reads the statement's source, and writes whole rows.
  record ReadAndWrite(UniqueCheck uniqueCheck) implements WritePlan {}

  /// Updates or deletes one row without reading it. The commit fails unless the row exists.
  ///
  /// @param patch an encoded {@link io.halcyon.sql.encoding.RowPatch}; null deletes the row
  /// @param returningRow supplies the `RETURNING` row after the commit; null without that clause
  record Patch(
      TableDescriptor table,
      byte[] key,
      byte @Nullable [] patch,
      Supplier<@Nullable Batch> returningRow)
      implements WritePlan {}
}
