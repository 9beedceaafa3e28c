package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.evaluate.ExecutorState;
import java.util.function.BooleanSupplier;

/// A yes-or-no property of a bound statement, or of a part of it, that takes a walk of its trees to
/// derive. A prepared statement keeps the result for its catalog. Immutable.
public final class StatementProperty {
  private record Derived(CatalogSnapshot catalog, boolean holds) {}

  private final ExecutorState.Kind<Object, Derived> kind = new ExecutorState.Kind<>(_ -> 0);

  /// Returns whether the property holds.
  ///
  /// @param subject compared by identity
  /// @param derive must depend on nothing but the subject and the catalog
  public boolean holds(
      Object subject, CatalogSnapshot catalog, ExecutorState state, BooleanSupplier derive) {
    Derived kept = state.find(kind, subject, _ -> new Derived(catalog, derive.getAsBoolean()));
    return (kept != null && kept.catalog.equals(catalog)) ? kept.holds : derive.getAsBoolean();
  }
}
