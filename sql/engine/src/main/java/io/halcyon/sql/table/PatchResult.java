package io.halcyon.sql.table;

import io.halcyon.sql.value.Batch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The result of {@link TableModifier#patchRow}.
public sealed interface PatchResult {
  /// The transaction holds the patch. Its commit fails unless the row exists.
  ///
  /// @param returningRow supplies the `RETURNING` row after the commit; null without that clause
  record Patched(Supplier<@Nullable Batch> returningRow) implements PatchResult {}

  /// Nothing was written, because no patch expresses the change. The caller must read the rows.
  enum NeedsRead implements PatchResult {
    INSTANCE
  }
}
