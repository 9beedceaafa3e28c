package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.settings.FixedSettings;
import java.util.function.Supplier;

/// Opens the contexts that {@link io.halcyon.sql.context.FunctionCalls#sandboxFor} returns.
@FunctionalInterface
public interface SandboxFactory {
  /// @param memory opens memory budgets, which also report cancellation
  SessionContext open(
      CatalogSnapshot catalog,
      TableDescriptor table,
      FixedSettings settings,
      Supplier<MemoryBudget> memory);
}
