package io.halcyon.sql.catalog;

import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user's function, as it is in one version of the catalog.
///
/// @param signature as the binder sees it
/// @param parameters all of them, with their names and types
/// @param results its one column or several; those of parameters, if any go out
/// @param reach with that of all that it may call
/// @param definer the role whose rights it runs with; null for its caller's
public record Routine(
    FunctionDescriptor descriptor,
    Function signature,
    List<OutputColumn> parameters,
    List<OutputColumn> results,
    Reach reach,
    @Nullable String definer) {
  /// Returns whether it is one that triggers call.
  public boolean isForTriggers() {
    return descriptor.result() == Types.TRIGGER.oid();
  }
}
