package io.halcyon.sql.engine.dml;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.TableDescriptor;

/// How a DML statement writes its rows. {@link BlindWritePolicy} chooses it, and {@link DmlRunner}
/// carries it out (docs/internals/two-phase-commit.md#blind-writes).
public enum WriteStrategy {
  /// Read the rows and the unique keys, then write.
  READ_FIRST,

  /// Send an `UPDATE` or `DELETE` of one row as a patch, without reading the row. Fall back to
  /// {@link #READ_FIRST} if no patch expresses the statement.
  PATCH_ROW,

  /// Like {@link #READ_FIRST}, but the commit checks that the first new unique keys are absent.
  DEFER_UNIQUE_CHECK;

  /// Returns whether a statement's target allows a patch. A shard checks neither a partition's
  /// bounds nor a view's `CHECK OPTION`.
  static boolean mayPatch(BoundDml dml, TableDescriptor table) {
    return !table.partitioned()
        && table.partition() == null
        && (dml instanceof BoundDml.Delete
            || (dml instanceof BoundDml.Update && !dml.target().checksViews()));
  }
}
